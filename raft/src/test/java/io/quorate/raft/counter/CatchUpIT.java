package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.raft.ReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that misses many large entries of several groups. */
class CatchUpIT {
  /** The first store campaigns for each of these groups. */
  private static final List<Long> GROUPS = List.of(3L, 6L, 9L, 12L, 15L, 18L);

  private static final int ENTRIES = 12;
  private static final byte[] LARGE = Bytes.utf8("n 1 " + "x".repeat(300_000)).toByteArray();
  private static final int QUEUED_BYTES = 4 << 20;

  @TempDir
  Path directory;

  @Test
  void leadersSendALimitedAmountAheadAndAllGroupsCatchUp() {
    try (CounterCluster cluster = new CounterCluster(
        directory,
        3,
        config -> config.withTransport(config.transport().withTotalQueuedBytes(QUEUED_BYTES)))) {
      GROUPS.forEach(group -> cluster.create(group, List.of(1L, 2L, 3L)));
      GROUPS.forEach(group -> cluster.add(group, "n", 1));
      awaitValue(cluster.store(3), 1);

      cluster.partition().isolate(3);
      writeLargeEntries(cluster);
      assertThat(cluster.partition().droppedBytes(1)).isLessThan(QUEUED_BYTES);

      // No write follows, so only the window can wake the replicators that wait for it.
      cluster.partition().heal();
      awaitValue(cluster.store(3), 1 + ENTRIES);

      cluster.stop(3);
      writeLargeEntries(cluster);
      awaitValue(cluster.restart(3, GROUPS), 1 + 2 * ENTRIES);
    }
  }

  private static void writeLargeEntries(CounterCluster cluster) {
    for (long group : GROUPS) {
      ReplicatedLog<Long> log = cluster.leader(group).log(group);
      for (int i = 0; i < ENTRIES; i++) {
        log.propose(LARGE, log.leadership().term()).join();
      }
    }
  }

  private static void awaitValue(CounterStore store, long value) {
    await()
        .atMost(Duration.ofSeconds(90))
        .untilAsserted(() -> assertThat(GROUPS)
            .allSatisfy(group -> assertThat(store.counters(group).value("n")).isEqualTo(value)));
  }
}
