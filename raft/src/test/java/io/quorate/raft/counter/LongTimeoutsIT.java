package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stores whose election timeout and heartbeat interval are far longer than by default. */
class LongTimeoutsIT {
  private static final Duration ELECTION = Duration.ofSeconds(60);
  private static final Duration HEARTBEAT = Duration.ofSeconds(1);
  private static final List<Long> STORES = List.of(1L, 2L, 3L);

  @TempDir
  Path directory;

  private CounterCluster cluster;

  @BeforeEach
  void start() {
    cluster = new CounterCluster(
        directory, 3, config -> config.withTimeouts(ELECTION, Duration.ofSeconds(1), HEARTBEAT));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void replicaThatStartsLateVotesWithoutAnElectionTimeout() {
    startReplica(1);
    cluster.store(1).log(1).campaign();
    await().during(Duration.ofSeconds(2)).until(() -> cluster.leaderNow(1).isEmpty());

    startReplica(2);

    await().atMost(ELECTION.dividedBy(2)).until(() -> cluster.leaderNow(1).isPresent());
    assertThat(cluster.leader(1).log(1).leadership().term()).as("one election").isEqualTo(2);
  }

  @Test
  void storeIsNotUnreachableBeforeTheFirstHeartbeatsAreDue() {
    cluster.create(1, STORES);

    await()
        .pollInterval(Duration.ofMillis(20))
        .failFast(() -> cluster.stores().stream().anyMatch(store -> store.host().isUnreachable()))
        .during(HEARTBEAT.multipliedBy(4))
        .atMost(ELECTION)
        .until(() -> cluster.leaderNow(1).isPresent());
  }

  private void startReplica(long store) {
    cluster.store(store).seed(CounterCluster.seedOf(1, STORES));
    cluster.store(store).start(new GroupId(1), CounterCluster.replica(store, 1));
  }
}
