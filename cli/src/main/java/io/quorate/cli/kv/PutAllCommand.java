package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.PutOptions;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate put-all}. */
@Command(
    name = "put-all",
    description = "Sets the values of keys, and prints the greatest revision. Not atomic: see txn.")
public final class PutAllCommand implements Callable<Integer> {
  @Parameters(
      arity = "2..*",
      paramLabel = "KEY VALUE",
      description = "Each key followed by its value.")
  private List<String> words = new ArrayList<>();

  @Mixin
  private TtlOption ttl = new TtlOption();

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (words.size() % 2 != 0) {
      throw new IllegalArgumentException("the last key has no value: give pairs of KEY VALUE");
    }
    Map<Bytes, Bytes> values = new HashMap<>();
    for (int i = 0; i < words.size(); i += 2) {
      values.put(cluster.bytes(words.get(i)), cluster.bytes(words.get(i + 1)));
    }
    PutOptions options = ttl.options();
    return cluster.withClient(client -> {
      long revision = client.putAll(values, options).join();
      output.print(Map.of("revision", revision), out -> out.println("OK, revision " + revision));
      return ExitCode.OK;
    });
  }
}
