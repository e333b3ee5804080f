package io.quorate.cli.datamove;

import io.quorate.cli.text.Quantities;
import picocli.CommandLine.Option;

/** Options that limit the speed of a backup or restore. Filled in by picocli. */
final class TransferOptions {
  @Option(
      names = "--parallel",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "Number of regions read, or files restored, concurrently. Default: ${DEFAULT-VALUE}.")
  private int parallel;

  @Option(
      names = "--rate",
      paramLabel = "SIZE",
      defaultValue = "0",
      converter = Quantities.Size.class,
      description = "Maximum bytes per second, for example 50MiB. Default: no limit.")
  private long rate;

  int parallel() {
    if (parallel < 1 || parallel > 64) {
      throw new IllegalArgumentException("--parallel must be 1 to 64");
    }
    return parallel;
  }

  long rate() {
    return rate;
  }
}
