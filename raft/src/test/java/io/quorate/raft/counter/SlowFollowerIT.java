package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A leader whose only follower does not respond, although the follower's store sends heartbeats.
 */
class SlowFollowerIT {
  private static final Duration ELECTION = Duration.ofSeconds(1);

  @TempDir
  Path directory;

  @Test
  void waitsForSeveralElectionTimeoutsAndThenStepsDown() {
    try (CounterCluster cluster = new CounterCluster(
        directory,
        2,
        config -> config.withTimeouts(ELECTION, Duration.ofMillis(500), Duration.ofMillis(100)))) {
      // The second group keeps the stores' heartbeats going.
      cluster.create(1, List.of(1L, 2L));
      cluster.create(2, List.of(1L, 2L));
      cluster.add(1, "n", 1);
      CounterStore leader = cluster.leader(1);

      cluster.store(3 - leader.id()).host().stop(new GroupId(1));

      await()
          .atLeast(ELECTION.multipliedBy(3))
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> assertThat(leader.log(1).leadership().leading()).isFalse());
    }
  }
}
