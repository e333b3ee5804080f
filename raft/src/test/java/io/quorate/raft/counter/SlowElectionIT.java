package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Disks that take longer for a sync than an election timeout. */
class SlowElectionIT {
  private static final Duration ELECTION = Duration.ofMillis(200);
  private static final Duration SYNC = ELECTION.multipliedBy(3);

  @TempDir
  Path directory;

  @Test
  void aGroupStillElectsALeader() throws Exception {
    ScheduledExecutorService disks = Executors.newScheduledThreadPool(3);
    try (CounterCluster cluster = new CounterCluster(
        directory,
        3,
        config -> config.withTimeouts(ELECTION, Duration.ofMillis(100), Duration.ofMillis(50)))) {
      cluster.stores().forEach(store -> store.database().useSegments());
      try {
        for (CounterStore store : cluster.stores()) {
          store.seed(CounterCluster.seedOf(1, List.of(1L, 2L, 3L)));
          Lock sync = SlowVoteIT.syncLock(store.database());
          var _ = disks.scheduleWithFixedDelay(() -> occupy(sync), 0, 300, TimeUnit.MICROSECONDS);
        }
        cluster
            .stores()
            .forEach(store -> store.start(new GroupId(1), CounterCluster.replica(store.id(), 1)));
        await().atMost(Duration.ofSeconds(60)).until(() -> cluster.leaderNow(1).isPresent());
        assertThat(cluster.add(1, "n", 1)).isEqualTo(1);
      } finally {
        disks.shutdownNow();
      }
    }
  }

  private static void occupy(Lock sync) {
    sync.lock();
    try {
      LockSupport.parkNanos(SYNC.toNanos());
    } finally {
      sync.unlock();
    }
  }
}
