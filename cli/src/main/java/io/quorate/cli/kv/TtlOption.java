package io.quorate.cli.kv;

import io.quorate.client.PutOptions;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Option for the time to live of written keys. Filled in by picocli. */
final class TtlOption {
  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      description =
          "Delete the key after this time, such as 90s, unless it is written again. Default: never.")
  private @Nullable Duration ttl;

  Optional<Duration> value() {
    return Optional.ofNullable(ttl);
  }

  /** Returns put options with only the time to live. */
  PutOptions options() {
    return value().map(PutOptions.DEFAULT::withTtl).orElse(PutOptions.DEFAULT);
  }
}
