package io.quorate.cli.kv;

import io.quorate.client.NumberOptions;
import io.quorate.client.PutOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for writes that keep the deadline of a key. Filled in by picocli. */
final class DeadlineOptions {
  @Option(
      names = "--keep-deadline",
      description = "A key that exists keeps its lease, or the time at which it ends.")
  private boolean keep;

  @Option(
      names = "--ttl-if-new",
      paramLabel = "TIME",
      description = "Like --keep-deadline, and a new key is deleted after this time.")
  private @Nullable Duration ttlIfNew;

  PutOptions addTo(PutOptions options) {
    if (!keep && ttlIfNew == null) {
      return options;
    }
    if (options.ttlMillis() != 0 || options.lease() != 0) {
      throw new IllegalArgumentException(
          "--keep-deadline and --ttl-if-new cannot be used with --ttl or --lease");
    }
    return ttlIfNew == null ? options.keepingDeadline() : options.withTtlIfNew(ttlIfNew);
  }

  NumberOptions ofNumber() {
    if (ttlIfNew != null) {
      return NumberOptions.DEFAULT.withTtlIfNew(ttlIfNew);
    }
    return keep ? NumberOptions.DEFAULT.keepingDeadline() : NumberOptions.DEFAULT;
  }
}
