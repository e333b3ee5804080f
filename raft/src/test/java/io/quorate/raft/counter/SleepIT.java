package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.LogException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idle groups on real hosts sleep, and wake for requests and faults. */
class SleepIT {
  private static final List<Long> EVERYWHERE = List.of(1L, 2L, 3L);
  private static final List<Long> GROUPS = LongStream.rangeClosed(1, 9).boxed().toList();
  private static final Duration TIMEOUT = Duration.ofSeconds(25);

  @TempDir
  Path directory;

  @Test
  void sleepingGroupsServeReadsAndWakeForWritesAndFaults() {
    // A leader's own refresh after 45 s is too late for every wait of this test.
    try (CounterCluster cluster = new CounterCluster(
        directory,
        3,
        config -> config.withTimeouts(
            Duration.ofMillis(1500), Duration.ofMillis(500), Duration.ofMillis(100)))) {
      GROUPS.forEach(group -> cluster.create(group, EVERYWHERE));
      GROUPS.forEach(group -> cluster.add(group, "n", 1));
      awaitSleep(cluster, EVERYWHERE);

      List<Long> terms = terms(cluster);
      GROUPS.forEach(group -> assertThat(cluster.read(group, "n")).isEqualTo(1));
      assertThat(cluster.store(1).sleeping()).isEqualTo(GROUPS.size());
      GROUPS.forEach(group -> assertThat(cluster.add(group, "n", 1)).isEqualTo(2));
      awaitSleep(cluster, EVERYWHERE);
      assertThat(terms(cluster)).isEqualTo(terms);
      assertThat(cluster.leader(1).log(1).progress())
          .allSatisfy(other -> assertThat(other.silentMillis()).isLessThan(1500));

      // No connection closes and no request arrives: only the silence of the store wakes them.
      cluster.partition().isolate(1);
      assertThat(GROUPS.stream()
              .map(group -> cluster.store(1).log(group).readIndex())
              .toList())
          .as("reads on the isolated store")
          .allSatisfy(read -> assertThat(read)
              .failsWithin(TIMEOUT)
              .withThrowableThat()
              .withCauseInstanceOf(LogException.class));
      await()
          .atMost(TIMEOUT)
          .until(() -> GROUPS.stream()
              .allMatch(group -> leads(cluster, 2, group) || leads(cluster, 3, group)));
      await()
          .atMost(TIMEOUT)
          .until(() -> GROUPS.stream().noneMatch(group -> leads(cluster, 1, group)));
      GROUPS.forEach(group -> assertThat(cluster.add(group, "n", 1)).isEqualTo(3));
      awaitSleep(cluster, List.of(2L, 3L));

      cluster.partition().heal();
      await()
          .atMost(TIMEOUT)
          .until(() ->
              GROUPS.stream().allMatch(group -> cluster.store(1).counters(group).value("n") == 3));
      awaitSleep(cluster, EVERYWHERE);

      cluster.kill(cluster.leader(1).id());
      await()
          .atMost(TIMEOUT)
          .until(
              () -> GROUPS.stream().allMatch(group -> cluster.leaderNow(group).isPresent()));
    }
  }

  private static boolean leads(CounterCluster cluster, long store, long group) {
    return cluster.store(store).log(group).leadership().leading();
  }

  private static List<Long> terms(CounterCluster cluster) {
    return GROUPS.stream()
        .map(group -> cluster.leader(group).log(group).leadership().term())
        .toList();
  }

  private static void awaitSleep(CounterCluster cluster, List<Long> stores) {
    await()
        .atMost(TIMEOUT)
        .until(() -> stores.stream().allMatch(id -> cluster.store(id).sleeping() == GROUPS.size()));
  }
}
