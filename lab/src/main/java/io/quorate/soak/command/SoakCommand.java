package io.quorate.soak.command;

import io.quorate.cli.text.Quantities;
import io.quorate.soak.RoundReport;
import io.quorate.soak.SoakLoop;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.fault.Tolerance;
import io.quorate.soak.load.Change;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.local.LocalClusterHost;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code quorate soak}. Blocks the main thread. */
@Command(
    name = "soak",
    sortOptions = false,
    description = {
      "Loads a local cluster of real processes, kills and pauses them, and checks the results of the clients.",
      "Starts the cluster in the directory, or uses the existing one. Appends a line per round to DIR/soak-results.jsonl.",
      "Exits with 1 at the first violated invariant, and leaves the processes running for analysis."
    })
public final class SoakCommand implements Callable<Integer> {
  /**
   * Reserves a million values for each millisecond since 1970, so that no run reuses the values of
   * an earlier one.
   */
  private static final long VALUES_PER_MILLI = 1_000_000;

  /** Time for the remaining region changes after the last fault of a round. */
  private static final int CHANGES_MINUTES_MAX = 5;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private SoakOptions soak = new SoakOptions();

  @Mixin
  private OperatorOptions operator = new OperatorOptions();

  @Mixin
  private LivenessOptions liveness = new LivenessOptions();

  @Option(
      names = "--faults",
      paramLabel = "N",
      defaultValue = "4",
      description = "Number of faults per round. Default: ${DEFAULT-VALUE}.")
  private int faults;

  @Option(
      names = "--kinds",
      split = ",",
      paramLabel = "FAULT",
      description =
          "Only these faults: ${COMPLETION-CANDIDATES}. Default: all; power cuts and stalls only with --loop-disks, faults of links only with --network.")
  private List<Fault> kinds = List.of();

  @Option(
      names = "--loop-disks",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Gives each process a file system of this size on a loop device, for power cuts and stalled disks. Needs Linux, root, e2fsprogs and xfsprogs.")
  private long loopDisks;

  @Option(
      names = "--network",
      description =
          "Sends all connections through proxies in this process, for cut, one-way, slow and lossy links.")
  private boolean network;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Ends after this number of rounds, even before --minutes.")
  private int rounds = Integer.MAX_VALUE;

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "16",
      description = "Number of threads that load the cluster. Default: ${DEFAULT-VALUE}.")
  private int threads;

  @Option(
      names = "--pause",
      paramLabel = "TIME",
      defaultValue = "0s",
      description =
          "Pause of each load thread between two requests. It leaves CPU time for the transactions. Default: ${DEFAULT-VALUE}.")
  private Duration pause = Duration.ZERO;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "0",
      description = "Pads the values of the load threads to this length. Default: 0, no padding.")
  private int valueBytes;

  @Option(
      names = "--pds",
      paramLabel = "N",
      defaultValue = "3",
      description = "Placement drivers. Default: ${DEFAULT-VALUE}.")
  private int pds;

  @Option(
      names = "--changes",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of splits, leader transfers and replica moves to complete in each round during faults. Then all replicas are compared. It needs more stores than replicas. Default: 0.")
  private int changes;

  @Option(
      names = "--change-kinds",
      split = ",",
      paramLabel = "CHANGE",
      description =
          "Only these changes: ${COMPLETION-CANDIDATES}. A change listed twice is chosen twice as often. Default: SPLIT, and "
              + "TRANSFER and MOVE twice.")
  private List<Change> changeKinds =
      List.of(Change.SPLIT, Change.TRANSFER, Change.TRANSFER, Change.MOVE, Change.MOVE);

  @Option(
      names = "--change-workers",
      paramLabel = "N",
      defaultValue = "8",
      description = "Number of concurrent changes. Default: ${DEFAULT-VALUE}.")
  private int changeWorkers;

  @Option(
      names = "--transactions",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Number of threads that run distributed transactions over the same number of additional regions. One eighth of them use clients that stop at random. The results are checked for strict serializability. Default: 0.")
  private int transactions;

  @Option(
      names = "--base-port",
      paramLabel = "P",
      defaultValue = "28379",
      description = "See 'cluster start'. Default: ${DEFAULT-VALUE}.")
  private int basePort;

  @Option(
      names = "--calm",
      paramLabel = "TIME",
      defaultValue = "2s",
      description =
          "Time without faults before the first fault of a round and after each one. Default: ${DEFAULT-VALUE}.")
  private Duration calm = Duration.ZERO;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    if (operator.isEnabled()) {
      return operator.run(soak, basePort, rounds, out);
    }
    if (threads < soak.regions()) {
      throw new ParameterException(
          spec.commandLine(), "every region needs a thread: --threads must be at least --regions");
    }
    List<Fault> selected = selectedFaults();
    LoadKeys keys = new LoadKeys(soak.regions(), 16, valueBytes);
    SoakLoop.Transactions txns = transactions == 0
        ? SoakLoop.Transactions.NONE
        : new SoakLoop.Transactions(
            Math.max(2, soak.regions()), transactions - transactions / 8, transactions / 8);
    List<String> splitKeys = new ArrayList<>(txns.splitKeys());
    splitKeys.addAll(keys.splitKeys());
    LocalClusterHost cluster = soak.cluster(pds, basePort, splitKeys);
    if (loopDisks > 0) {
      cluster.useLoopDisks(loopDisks);
    }
    if (network) {
      cluster.useFaultyNetwork();
    }
    SoakLoop.Pace pace = new SoakLoop.Pace(threads, pause, calm, soak.down(), soak.recovery());
    if (liveness.isEnabled()) {
      Tolerance tolerance = liveness.prepare(cluster);
      return soak.runner(cluster, "liveness-results.jsonl", rounds, out)
          .run(() -> LivenessOptions.rounds(cluster, tolerance, keys, pace, firstValue()));
    }
    SoakLoop.Changes regionChanges = new SoakLoop.Changes(
        changes, changeKinds, changeWorkers, Duration.ofMinutes(CHANGES_MINUTES_MAX));
    return soak.runner(cluster, "soak-results.jsonl", rounds, out).run(() -> {
      SoakLoop loop = new SoakLoop(cluster, keys, pace, regionChanges, txns, firstValue());
      return seed -> {
        RoundReport report = loop.round(seed, SoakLoop.faults(seed, faults, selected));
        return new SoakRunner.Result(
            "seed " + seed + ": " + report.counts() + " " + report.strikes(),
            report.toJson(),
            report.violations());
      };
    });
  }

  private static long firstValue() {
    return System.currentTimeMillis() * VALUES_PER_MILLI;
  }

  private List<Fault> selectedFaults() {
    List<Fault> possible = Stream.of(Fault.values())
        .filter(fault -> loopDisks > 0 || !fault.needsLoopDisks())
        .filter(fault -> network || fault.ofLink().isEmpty())
        .toList();
    if (!possible.containsAll(kinds)) {
      throw new ParameterException(
          spec.commandLine(),
          "power cuts and stalled disks need --loop-disks SIZE, and faults of links need --network");
    }
    return kinds.isEmpty() ? possible : kinds;
  }
}
