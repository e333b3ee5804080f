package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateException;
import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.storage.format.Head;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Checks that a replica with corrupt data serves no requests, even after a restart, and is
 * recreated from the others automatically.
 */
class CorruptReplicaIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String REPAIR = "replica-checker";
  private static final int KEYS = 100;

  @TempDir
  private Path directory;

  private static ConditionFactory await() {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .ignoreExceptionsMatching(thrown -> thrown instanceof QuorateException
            || thrown instanceof PlacementException
            || thrown instanceof CompletionException);
  }

  @Test
  void corruptReplicaIsRememberedAcrossRestartAndRecreated() throws Exception {
    ScheduleConfig hasty = ScheduleConfig.defaults()
        .with(Setting.STALE_REPLICA_AGE, "1s")
        .with(Setting.STORE_LIMIT_ADD_PEER, "6000")
        .with(Setting.STORE_LIMIT_REMOVE_PEER, "6000");
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(3)
        .dataDir(directory)
        .configurePds(config -> config.withSchedules(hasty))
        .start()) {
      for (int i = 0; i < KEYS; i++) {
        cluster.client().blocking().put(Bytes.utf8("key-" + i), Bytes.utf8("value-" + i));
      }
      AdminClient admin = cluster.client().placement().admin();
      Located before = region(cluster);
      Peer bad = before.region().peers().stream()
          .filter(peer -> before.leader().filter(peer::equals).isEmpty())
          .findFirst()
          .orElseThrow();
      int number = number(cluster, bad.store());
      await().until(() -> versionsInPlace(cluster, number) == KEYS);
      admin.pauseScheduler(REPAIR, Duration.ZERO).join();
      tamper(Engines.of(cluster, number).database());
      admin.check(List.of(), 0).join();
      await().until(() -> isCorrupt(cluster, number));

      cluster.stopStore(number);
      cluster.startStore(number);
      assertThat(isCorrupt(cluster, number)).as("remembered").isTrue();
      assertThat(cluster.store(number).orElseThrow().trouble()).contains("differ");
      cluster.client().blocking().put(Bytes.utf8("key-0"), Bytes.utf8("served by the others"));

      admin.resumeScheduler(REPAIR).join();
      await().untilAsserted(() -> {
        Located now = region(cluster);
        assertThat(now.region().peers())
            .hasSize(3)
            .allSatisfy(peer -> assertThat(peer.role()).isEqualTo(PeerRole.VOTER))
            .noneSatisfy(peer -> assertThat(peer.replica()).isEqualTo(bad.replica()));
        assertThat(now.region().peerOn(bad.store())).isPresent();
        assertThat(now.down()).isEmpty();
        assertThat(now.pending()).isEmpty();
        assertThat(isCorrupt(cluster, number)).isFalse();
        assertThat(versionsInPlace(cluster, number)).isEqualTo(KEYS);
      });
    }
  }

  private static Located region(EmbeddedCluster cluster) {
    return cluster.client().placement().lookup(KeyRange.ALL, 0).join().regions().get(0);
  }

  private static int number(EmbeddedCluster cluster, StoreId id) {
    return IntStream.rangeClosed(1, 3)
        .filter(number -> cluster.store(number).orElseThrow().identity().store().equals(id))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isCorrupt(EmbeddedCluster cluster, int number) {
    return cluster.store(number).map(Engines::of).stream()
        .anyMatch(engine -> !engine.corruptReplicas().isEmpty());
  }

  private static int versionsInPlace(EmbeddedCluster cluster, int number) {
    RaftDatabase database = Engines.of(cluster, number).database();
    if (!database.hasFamily("heads")) {
      return 0;
    }
    int count = 0;
    try (RocksIterator entry = database.db().newIterator(database.family("heads"))) {
      for (entry.seekToFirst(); entry.isValid(); entry.next()) {
        count += Head.decode(entry.value()).inPlace() ? 1 : 0;
      }
    }
    return count;
  }

  /** Deletes one version of one key, like a disk error. */
  private static void tamper(RaftDatabase database) throws RocksDBException {
    try (RocksIterator entry = database.db().newIterator(database.family("heads"))) {
      entry.seekToFirst();
      database.db().delete(database.family("heads"), entry.key());
    }
  }
}
