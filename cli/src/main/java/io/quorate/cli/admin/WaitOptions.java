package io.quorate.cli.admin;

import java.time.Duration;
import picocli.CommandLine.Option;

/** Options to wait for operations that continue after the command. Filled in by picocli. */
final class WaitOptions {
  @Option(
      names = "--wait",
      description =
          "Print the progress and return when the change is complete. Exits with 1 if it fails or times out.")
  private boolean wait;

  @Option(
      names = "--wait-timeout",
      paramLabel = "TIME",
      defaultValue = "5m",
      description = "Maximum time to wait. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  boolean wanted() {
    return wait;
  }

  Duration timeout() {
    return timeout;
  }
}
