package io.quorate.soak.command;

import io.quorate.soak.SoakLoop;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.lease.LeaseSoakLoop;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.LoadKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate soak-lease}. Blocks the main thread. */
@Command(
    name = "soak-lease",
    sortOptions = false,
    description = {
      "Tests leases with keys in all regions during faults and region changes on a local cluster of real processes.",
      "No key may be deleted before its lease ends, and all must be deleted in time.",
      "Uses an existing cluster in the directory, and appends a line per round to DIR/soak-lease-results.jsonl.",
      "Exits with 1 at the first violation, and leaves the processes running."
    })
public final class SoakLeaseCommand implements Callable<Integer> {
  @Mixin
  private SoakRounds rounds = new SoakRounds();

  @Option(
      names = "--leases",
      paramLabel = "N",
      defaultValue = "60",
      description = "Number of concurrent leases. Default: ${DEFAULT-VALUE}.")
  private int leases;

  @Option(
      names = "--lives",
      paramLabel = "N",
      defaultValue = "3",
      description = "Total number of leases per round. Default: ${DEFAULT-VALUE}.")
  private int lives;

  @Option(
      names = "--changes",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of region changes per round. Default: ${DEFAULT-VALUE}.")
  private int changes;

  @Option(
      names = "--late",
      paramLabel = "TIME",
      defaultValue = "2s",
      description =
          "Maximum time between the end of a lease and the deletion of its last key. Increase it on a busy machine. Default: ${DEFAULT-VALUE}.")
  private Duration late = Duration.ZERO;

  @Override
  public Integer call() {
    LoadKeys keys = rounds.keys();
    List<Change> kinds = rounds.changes();
    return rounds.run("soak-lease-results.jsonl", processes -> {
      LeaseSoakLoop loop = new LeaseSoakLoop(processes, keys);
      return seed -> loop.round(
          seed,
          new LeaseSoakLoop.Pace(
              leases,
              lives,
              SoakLoop.faults(seed, rounds.faults(), Fault.ofProcesses()),
              rounds.down(),
              kinds,
              changes,
              rounds.recovery(),
              late));
    });
  }
}
