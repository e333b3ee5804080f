package io.quorate.cli.server;

import java.time.Duration;
import picocli.CommandLine.Option;

/** Options of etcd's watches. Filled in by picocli. */
final class WatchOptions {
  @Option(
      names = {"--watch-progress", "--watch-progress-notify-interval"},
      paramLabel = "TIME",
      defaultValue = "10m",
      description =
          "Interval of progress notifications for idle etcd watches that request them. Default: ${DEFAULT-VALUE}, as in etcd.")
  private Duration watchProgress = Duration.ZERO;

  Duration progress() {
    return watchProgress;
  }
}
