package io.quorate.soak.command;

import io.quorate.soak.SoakLoop;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.watch.WatchSoakLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate soak-watch}. Blocks the main thread. */
@Command(
    name = "soak-watch",
    sortOptions = false,
    description = {
      "Tests watches with writers, faults and region changes on a local cluster of real processes.",
      "The events of each watch must equal the stored history.",
      "Uses an existing cluster in the directory, and appends a line per round to DIR/soak-watch-results.jsonl.",
      "Exits with 1 at the first difference, and leaves the processes running."
    })
public final class SoakWatchCommand implements Callable<Integer> {
  @Mixin
  private SoakRounds rounds = new SoakRounds();

  @Option(
      names = "--writers",
      paramLabel = "N",
      defaultValue = "8",
      description = "Number of writer threads. Default: ${DEFAULT-VALUE}.")
  private int writers;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "12",
      description =
          "Number of watchers of all keys, of a region's prefix and of a single key. Default: ${DEFAULT-VALUE}.")
  private int watchers;

  @Option(
      names = "--round",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "Duration of the writes in a round. Default: ${DEFAULT-VALUE}.")
  private Duration length = Duration.ZERO;

  @Override
  public Integer call() {
    LoadKeys keys = rounds.keys();
    List<Change> kinds = rounds.changes();
    return rounds.run("soak-watch-results.jsonl", processes -> {
      WatchSoakLoop loop = new WatchSoakLoop(processes, keys);
      return seed -> loop.round(
          seed,
          new WatchSoakLoop.Pace(
              writers,
              watchers,
              length,
              SoakLoop.faults(seed, rounds.faults(), Fault.ofProcesses()),
              rounds.down(),
              kinds,
              rounds.recovery()));
    });
  }
}
