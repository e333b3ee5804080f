package io.quorate.cli.kv;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate get}. */
@Command(
    name = "get",
    description = "Prints the value of a key. Exits with 1 if the key does not exist.")
public final class GetCommand implements Callable<Integer> {
  @Parameters(paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Option(
      names = "--rev",
      paramLabel = "R",
      defaultValue = "0",
      description = "Read at revision R. Default: the newest.")
  private long revision;

  @Option(
      names = {"-n", "--no-newline"},
      description = "Print only the bytes of the value, without a line break after them.")
  private boolean noNewline;

  @Option(
      names = "--ttl",
      description = "Print the remaining time to live in seconds instead of the value, or none.")
  private boolean ttl;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    Bytes wanted = cluster.bytes(key);
    if (ttl && revision != 0) {
      throw new IllegalArgumentException("--ttl and --rev cannot be used together");
    }
    return cluster.withClient(client -> {
      RangeResult result = client
          .range(KeyRange.single(wanted), RangeOptions.DEFAULT.at(revision))
          .join();
      Optional<KeyValue> found = result.kvs().stream().findFirst();
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("revision", result.revision());
      json.put("found", found.isPresent());
      found.ifPresent(kv -> json.putAll(cluster.json(kv)));
      Optional<Duration> left = ttl ? client.blocking().timeToLive(wanted) : Optional.empty();
      left.ifPresent(time -> json.put("ttl_left_ms", time.toMillis()));
      Bytes leftText = Bytes.utf8(
          left.map(time -> BigDecimal.valueOf(time.toMillis(), 3).toString()).orElse("none"));
      output.print(
          json,
          out -> found.ifPresent(kv -> {
            Output.printBytes(out, ttl ? leftText : cluster.raw(kv.value()));
            if (!noNewline) {
              out.println();
            }
          }));
      return found.isPresent() ? ExitCode.OK : ExitCode.NO;
    });
  }
}
