package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.soak.RoundReport;
import io.quorate.soak.SoakLoop;
import io.quorate.soak.fault.Fault;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.local.LocalClusterHost;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills and pauses real processes under load, and checks the results of the clients. The tests
 * share one cluster, in which each kind of load has regions of its own.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsProcesses
class ProcessClusterIT {
  private static final LoadKeys KEYS = new LoadKeys(4, 8);
  private static final Duration SERVES_AGAIN = Duration.ofSeconds(60);
  private static final SoakLoop.Pace PACE =
      new SoakLoop.Pace(8, Duration.ofSeconds(5), Duration.ofMillis(2500), SERVES_AGAIN);

  /** The directory with the logs is kept if a test fails. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  static Path directory;

  private final int basePort = FreeBase.port();
  private LocalClusterHost cluster;
  private SoakLoop soak;

  @BeforeAll
  void start() {
    List<String> splitKeys = Stream.of(
            KEYS.splitKeys(), MergeScenario.SPLIT_KEYS, CompactionScenario.SPLIT_KEYS)
        .flatMap(List::stream)
        .distinct()
        .toList();
    cluster = LocalClusterHost.at(directory, 3, 1, basePort, splitKeys, Traffic.EARLY_WAL_BYPASS);
    cluster.start();
    soak = new SoakLoop(cluster, KEYS, PACE, 1);
  }

  @AfterAll
  void stop() {
    cluster.stop();
  }

  private void survives(long seed, Fault... faults) {
    Traffic.evaluate(soak.round(seed, List.of(faults)), faults);
  }

  @Test
  void killedLeaderLosesNoAcknowledgedWriteAndRejoins() {
    survives(1, Fault.KILL_STORE);
  }

  @Test
  void everythingKilledAtOnceLosesNoAcknowledgedWriteAndServesWithinSeconds() {
    survives(2, Fault.KILL_ALL);
  }

  @Test
  void leaderPausedPastAnElectionServesNoStaleRead() throws IOException {
    Fault[] faults = {Fault.PAUSE_STORE, Fault.PAUSE_STORE};
    double bypassedBefore = Traffic.bypassedBytes(basePort, 1);
    RoundReport report = soak.round(3, List.of(faults));
    Traffic.evaluate(report, faults);
    assertThat(report.directReads())
        .as("reads answered by the store that was asked")
        .isGreaterThan(20);
    // Checked in the round without kills, since a restart resets the counter.
    assertThat(Traffic.bypassedBytes(basePort, 1))
        .as("bytes that the load of a round keeps out of the write-ahead log")
        .isGreaterThan(bypassedBefore);
  }

  @Test
  void clientsNoticeNothingOfMergesAndSplitsAndLittleOfKills() throws Exception {
    new MergeScenario(cluster, basePort).run();
  }

  @Test
  void retainedHistoryIsStableAndCompactedHistoryIsRefusedDespiteKills()
      throws InterruptedException {
    try (CompactionScenario scenario = new CompactionScenario(cluster)) {
      scenario.run();
    }
  }
}
