package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.concurrent.Futures;
import io.quorate.raft.ReplicatedLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A replica learns the end of its leadership through its apply queue, so later than jraft's node.
 */
class SlowApplyIT {
  @Test
  void aDeposedLeaderReportsNoFollowerAsDown(@TempDir Path directory) {
    try (CounterCluster cluster = new CounterCluster(directory, 2, config -> config)) {
      cluster.create(1, List.of(1L, 2L));
      cluster.add(1, "n", 1);
      CounterStore leader = cluster.leader(1);
      ReplicatedLog<Long> log = leader.log(1);
      CompletableFuture<Void> blocked = new CompletableFuture<>();
      CompletableFuture<Void> released = new CompletableFuture<>();
      leader.counters(1).beforeApply(() -> {
        blocked.complete(null);
        released.join();
      });
      try {
        Futures.ignore(log.propose(Counters.add("n", 1), log.leadership().term()));
        await().atMost(Duration.ofMinutes(1)).until(blocked::isDone);
        long next = 3 - leader.id();
        log.transferLeadership(CounterCluster.replica(next, 1)).join();
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> cluster.store(next).log(1).leadership().leading());

        assertThat(log.progress()).noneMatch(other -> other.silentMillis() == Long.MAX_VALUE);
      } finally {
        released.complete(null);
      }
    }
  }
}
