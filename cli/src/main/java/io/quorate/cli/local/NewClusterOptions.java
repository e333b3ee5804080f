package io.quorate.cli.local;

import io.quorate.cli.server.InitialRegionOptions;
import io.quorate.cli.server.InitialRegions;
import io.quorate.cli.server.KeyOptions;
import io.quorate.cli.server.RetentionOptions;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options of commands that start a whole cluster. Filled in by picocli. */
final class NewClusterOptions {
  @Mixin
  private InitialRegionOptions initialRegions = new InitialRegionOptions();

  @Mixin
  private RetentionOptions retention = new RetentionOptions();

  @Mixin
  private KeyOptions key = new KeyOptions();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "90s",
      description = "Maximum time to wait until the cluster is ready. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  InitialRegions initialRegions() {
    return initialRegions.initialRegions();
  }

  RetentionOptions retention() {
    return retention;
  }

  KeyOptions key() {
    return key;
  }

  Duration timeout() {
    return timeout;
  }
}
