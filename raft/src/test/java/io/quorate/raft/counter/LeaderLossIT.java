package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failed store must be detected by its closed connections, long before an election timeout. */
class LeaderLossIT {
  private static final List<Long> EVERYWHERE = List.of(1L, 2L, 3L);
  private static final List<Long> GROUPS = LongStream.rangeClosed(1, 20).boxed().toList();
  private static final Duration ELECTION = Duration.ofSeconds(20);

  @TempDir
  Path directory;

  @Test
  void killedStoresGroupsAreLedByOthersAtOnce() {
    try (CounterCluster cluster = start()) {
      leadAllOnFirst(cluster);
      cluster.kill(1);
      awaitLeaders(cluster);
      GROUPS.forEach(group -> assertThat(cluster.add(group, "n", 1)).isEqualTo(2));
    }
  }

  @Test
  void aCandidateWithAShorterLogDoesNotDelayTheElection() {
    try (CounterCluster cluster = start()) {
      leadAllOnFirst(cluster);
      // Store 3 misses an entry of each group. It is the first candidate in half of them.
      cluster.partition().isolate(3);
      GROUPS.forEach(group -> cluster.add(group, "n", 1));
      cluster.partition().isolate(1);
      cluster.partition().reconnect(3);
      cluster.kill(1);
      awaitLeaders(cluster);
      GROUPS.forEach(group -> assertThat(cluster.add(group, "n", 1)).isEqualTo(3));
    }
  }

  @Test
  void aRestartedStoreIsReadyWhenItsLeadersHaveReachedIt() {
    try (CounterCluster cluster = start()) {
      leadAllOnFirst(cluster);
      cluster.stop(3);
      GROUPS.forEach(group -> cluster.add(group, "n", 1));
      cluster.partition().isolate(3);
      assertThat(cluster.restart(3, GROUPS).host().pendingStartup()).contains("20 of 20 replicas");
      // A stream that outlived the partition could have lost only its first frames, which TCP never
      // does.
      cluster.stop(3);
      cluster.partition().heal();
      CounterStore restarted = cluster.restart(3, GROUPS);
      await().atMost(ELECTION).until(() -> restarted.host().pendingStartup().isEmpty());
      GROUPS.forEach(group -> assertThat(restarted.counters(group).value("n")).isEqualTo(2));
    }
  }

  private CounterCluster start() {
    return new CounterCluster(
        directory,
        3,
        config -> config.withTimeouts(ELECTION, Duration.ofSeconds(1), Duration.ofMillis(200)));
  }

  private static void leadAllOnFirst(CounterCluster cluster) {
    GROUPS.forEach(group -> cluster.create(group, EVERYWHERE));
    await()
        .atMost(ELECTION)
        .pollInterval(Duration.ofMillis(200))
        .until(
            () -> GROUPS.stream().filter(group -> !ledByFirst(cluster, group)).count() == 0);
    // The appended entries tell all replicas which leader they follow.
    GROUPS.forEach(group -> cluster.add(group, "n", 1));
    await()
        .atMost(ELECTION)
        .until(() -> List.of(2L, 3L).stream()
            .allMatch(store -> GROUPS.stream()
                .allMatch(group ->
                    cluster.store(store).log(group).leadership().leader().isPresent())));
  }

  private static void awaitLeaders(CounterCluster cluster) {
    await()
        .atMost(ELECTION.dividedBy(2))
        .until(() -> GROUPS.stream().allMatch(group -> cluster.leaderNow(group).isPresent()));
  }

  private static boolean ledByFirst(CounterCluster cluster, long group) {
    CounterStore leader = cluster.leader(group);
    if (leader.id() != 1) {
      // Rejected while another transfer is in progress; the next check retries it.
      leader
          .log(group)
          .transferLeadership(CounterCluster.replica(1, group))
          .exceptionally(refused -> null)
          .join();
    }
    return leader.id() == 1;
  }

  @Test
  void aLeadershipThatIsLostCountsAsAFailure(@TempDir Path own) {
    try (CounterCluster cluster = new CounterCluster(own, 3, config -> config)) {
      cluster.create(1, List.of(1L, 2L, 3L));
      cluster.add(1, "n", 1);
      CounterStore leader = cluster.leader(1);
      long before = leader.host().leadershipFailures();
      cluster.partition().isolate(leader.id());
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> leader.host().leadershipFailures() > before);
    }
  }
}
