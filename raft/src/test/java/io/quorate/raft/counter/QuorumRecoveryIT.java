package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import io.quorate.raft.LogEnd;
import io.quorate.raft.ReplicaId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovers a group that permanently lost three of its five replicas. */
class QuorumRecoveryIT {
  private static final long GROUP = 7;
  private static final List<Long> ALL = List.of(1L, 2L, 3L, 4L, 5L);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  private Path directory;

  private static void recover(CounterStore best, List<ReplicaId> survivors) {
    best.host().recovery().recover(new GroupId(GROUP), survivors, Counters.add("recovered", 1));
  }

  private static LogEnd end(CounterStore store) {
    return store.host().recovery().logEnd(new GroupId(GROUP)).orElseThrow();
  }

  /** Returns at once, so a replica may still only suspect its leader. */
  private static void awaitNoLeader(CounterCluster cluster, List<Long> stores) {
    await()
        .pollInterval(Duration.ofMillis(1))
        .atMost(TIMEOUT)
        .until(() -> stores.stream()
            .allMatch(id -> cluster.store(id).log(GROUP).leadership().leader().isEmpty()));
  }

  /**
   * Stops three of the five stores. Returns the others, the one with the most up-to-date log first.
   */
  private static List<Long> loseTheMajority(CounterCluster cluster) {
    long leader = cluster.leader(GROUP).id();
    List<Long> left = ALL.stream().filter(id -> id != leader).limit(2).toList();
    long last = end(cluster.store(leader)).index();
    await()
        .atMost(TIMEOUT)
        .until(() -> left.stream().allMatch(id -> end(cluster.store(id)).index() >= last));
    // The leader comes last, so that the others cannot elect another one.
    ALL.stream().filter(id -> id != leader && !left.contains(id)).forEach(cluster::stop);
    cluster.kill(leader);
    awaitNoLeader(cluster, left);
    Comparator<Long> upToDate = Comparator.comparingLong(
            (Long id) -> end(cluster.store(id)).term())
        .thenComparingLong(id -> end(cluster.store(id)).index());
    return left.stream().sorted(upToDate.reversed()).toList();
  }

  private static List<ReplicaId> replicas(List<Long> stores) {
    return stores.stream().map(id -> CounterCluster.replica(id, GROUP)).toList();
  }

  @Test
  void twoOfFiveGoOnTogetherAndStayTheOnlyMembers() {
    try (CounterCluster cluster = new CounterCluster(directory, 5, config -> config)) {
      cluster.create(GROUP, ALL);
      cluster.add(GROUP, "a", 3);
      // Not where a leader is: the majority lives.
      recover(cluster.store(cluster.leader(GROUP).id() % 5 + 1), replicas(List.of(1L, 2L)));
      cluster.add(GROUP, "a", 4);
      assertThat(cluster.leader(GROUP).log(GROUP).membership().voters()).hasSize(5);

      List<Long> left = loseTheMajority(cluster);
      await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> {
        recover(cluster.store(left.get(0)), replicas(left));
        return cluster.leaderNow(GROUP).isPresent();
      });

      assertThat(cluster.add(GROUP, "a", 5)).isEqualTo(12);
      left.forEach(cluster::stop);
      left.forEach(id -> cluster.restart(id, List.of(GROUP)));
      assertThat(cluster.read(GROUP, "a")).isEqualTo(12);
      assertThat(cluster.leader(GROUP).log(GROUP).membership().voters())
          .containsExactlyInAnyOrderElementsOf(replicas(left));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aSurvivorRecoversAsSoonAsItReportsNoLeader(int survivor) {
    try (CounterCluster cluster = new CounterCluster(directory, 5, config -> config)) {
      cluster.create(GROUP, ALL);
      cluster.add(GROUP, "a", 3);
      List<Long> left = loseTheMajority(cluster);

      recover(cluster.store(left.get(survivor)), replicas(left));

      assertThat(cluster.add(GROUP, "a", 4)).isEqualTo(7);
    }
  }

  @Test
  void aCrashLeavesEitherTheOldMembersOrTheNewOnesWithTheirData() {
    try (CounterCluster cluster = new CounterCluster(directory, 5, config -> config)) {
      cluster.create(GROUP, ALL);
      cluster.add(GROUP, "a", 3);
      List<Long> left = loseTheMajority(cluster);
      long best = left.get(0);
      long other = left.get(1);
      cluster.stop(other);
      long before = end(cluster.store(best)).index();
      recover(cluster.store(best), replicas(left));
      await().atMost(TIMEOUT).until(() -> end(cluster.store(best)).index() > before);
      assertThat(cluster.leaderNow(GROUP)).as("a majority of two is two").isEmpty();
      cluster.stop(best);

      left.forEach(id -> cluster.restart(id, List.of(GROUP)));

      assertThat(cluster.add(GROUP, "a", 4)).isEqualTo(7);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(left).allSatisfy(id -> {
            assertThat(cluster.store(id).counters(GROUP).value("recovered")).isEqualTo(1);
            assertThat(cluster.store(id).log(GROUP).membership().voters())
                .containsExactlyInAnyOrderElementsOf(replicas(left));
          }));
    }
  }
}
