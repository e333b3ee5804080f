package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.AppendResult;
import io.quorate.model.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate append}. */
@Command(
    name = "append",
    description =
        "Puts a new key that consists of a prefix and the revision of the write, and prints the key.")
public final class AppendCommand implements Callable<Integer> {
  @Parameters(index = "0", paramLabel = "PREFIX", description = "The prefix.")
  private String prefix = "";

  @Parameters(
      index = "1",
      paramLabel = "VALUE",
      description = "The value. - reads the bytes from standard input.")
  private String value = "";

  @Mixin
  private TtlOption ttl = new TtlOption();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    Bytes log = cluster.bytes(prefix);
    Bytes entry = PutCommand.value(cluster, value);
    return cluster.withClient(client -> {
      AppendResult result = ttl.value()
          .map(time -> client.append(log, entry, time))
          .orElseGet(() -> client.append(log, entry))
          .join();
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("revision", result.revision());
      cluster.put(json, "key", result.key());
      output.print(json, out -> out.println(cluster.text(result.key())));
      return ExitCode.OK;
    });
  }
}
