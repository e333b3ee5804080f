package io.quorate.raft.counter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.storage.RaftDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksIterator;

/** A leader that cannot read the entry before those that a follower lacks. */
class UnreadableLogIT {
  private static final GroupId GROUP = new GroupId(1);
  private static final List<Long> EVERYWHERE = List.of(1L, 2L, 3L);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** More than the storage keeps in memory. */
  private static final int ENTRIES = 40;

  private static final int ROUNDS_MAX = 5;

  @TempDir
  Path directory;

  @Test
  void itsReplicaStopsAndAnotherLeads() throws Exception {
    try (CounterCluster cluster = new CounterCluster(directory, 3, config -> config)) {
      cluster.create(1, EVERYWHERE);
      cluster.add(1, "n", 1);
      CounterStore leader = cluster.leader(1);
      ReplicatedLog<Long> log = leader.log(1);
      long follower = leader.id() % 3 + 1;
      int rounds = 0;
      // Rarely, an append that was read before the corruption is still queued, and completes the
      // follower's log. The leader has then had no reason to read, and the follower lags again.
      do {
        cluster.stop(follower);
        for (int i = 0; i < ENTRIES; i++) {
          cluster.add(1, "n", 1);
        }
        assertThat(log.leadership().leading()).isTrue();
        corruptAll(leader.database());

        // The leader reads the entries that the follower has missed.
        ReplicatedLog<Long> lagging = cluster.restart(follower, List.of(1L)).log(1);
        await()
            .atMost(TIMEOUT)
            .until(
                () -> !log.leadership().leading() || lagging.appliedIndex() >= log.appliedIndex());
        rounds++;
      } while (log.leadership().leading() && rounds < ROUNDS_MAX);
      assertThat(log.leadership().leading()).isFalse();
      leader.host().stop(GROUP);
      assertThat(leader.host().runs(GROUP)).isFalse();
      assertThat(cluster.read(1, "n")).isEqualTo(rounds * ENTRIES + 1);
    }
  }

  /** Each read of an entry would fail, and stop its replica. */
  @Test
  void electionsReadNoEntry() throws Exception {
    try (CounterCluster cluster = new CounterCluster(directory, 3, config -> config)) {
      cluster.create(1, EVERYWHERE);
      String large = "n".repeat(10_000);
      for (int i = 0; i < ENTRIES; i++) {
        cluster.add(1, large, 1);
      }
      CounterStore leader = cluster.leader(1);
      long last = leader.log(1).appliedIndex();
      await()
          .atMost(TIMEOUT)
          .until(() ->
              cluster.stores().stream().allMatch(store -> store.log(1).appliedIndex() >= last));
      for (CounterStore store : cluster.stores()) {
        corruptAll(store.database());
      }
      // The newest large entries are weakly cached.
      System.gc();

      cluster.stop(leader.id());

      assertThat(cluster.add(1, large, 1)).isEqualTo(ENTRIES + 1);
    }
  }

  private static void corruptAll(RaftDatabase database) throws Exception {
    List<byte[]> keys = new ArrayList<>();
    try (RocksIterator entries = database.db().newIterator(database.family("log"))) {
      for (entries.seekToFirst(); entries.isValid(); entries.next()) {
        keys.add(entries.key());
      }
    }
    for (byte[] key : keys) {
      database.db().put(database.family("log"), key, new byte[] {1, 2, 3});
    }
    Path segments = database.directory().resolve("raft-log");
    if (Files.exists(segments)) {
      try (Stream<Path> files = Files.list(segments)) {
        for (Path file : files.toList()) {
          Files.write(file, new byte[(int) Files.size(file)]);
        }
      }
    }
  }
}
