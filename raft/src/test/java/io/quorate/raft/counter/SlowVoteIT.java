package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.storage.RaftDatabase;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that waits for the disk to save a new term. */
class SlowVoteIT {
  @TempDir
  Path directory;

  @Test
  void itsOtherGroupsStillReceiveEntries() throws Exception {
    try (CounterCluster cluster = new CounterCluster(directory, 3, config -> config)) {
      cluster.stores().forEach(store -> store.database().useSegments());
      cluster.create(1, List.of(1L, 2L));
      long sender = cluster.leader(1).id();
      long slow = sender == 1 ? 2 : 1;
      cluster.create(2, List.of(1L, 2L, 3L));
      cluster.add(2, "n", 1);
      lead(cluster, 3);

      Lock sync = syncLock(cluster.store(slow).database());
      sync.lock();
      try {
        // The new leader's first append is now ahead of the next entry on the stream to the slow
        // store.
        lead(cluster, sender);
        ReplicatedLog<Long> other = cluster.store(sender).log(1);
        assertThat(other.propose(Counters.add("n", 1), other.leadership().term()))
            .succeedsWithin(Duration.ofSeconds(30))
            .isEqualTo(1L);
      } finally {
        sync.unlock();
      }
    }
  }

  private static void lead(CounterCluster cluster, long store) {
    cluster
        .leader(2)
        .log(2)
        .transferLeadership(CounterCluster.replica(store, 2))
        .join();
    await().atMost(Duration.ofSeconds(30)).until(() -> cluster.leader(2).id() == store);
  }

  /** Returns a lock that the sync of a term needs, and the sync of a segment does not. */
  static Lock syncLock(RaftDatabase database) throws ReflectiveOperationException {
    return (Lock) field(field(database, "syncMarker"), "lock");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
