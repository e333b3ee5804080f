package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.raft.host.SnapshotConfig;
import io.quorate.raft.storage.DiskSpace;
import io.quorate.raft.storage.DiskSpaceLoop;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.raft.storage.SpaceConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** What two stores keep for a third one that is down, and how it catches up. */
class AbsentStoreIT {
  private static final RegionId REGION = new RegionId(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long MIB = 1 << 20;
  private static final int VALUES = 32;
  private static final int VALUE_BYTES = 256 << 10;
  private static final List<Long> SURVIVORS = List.of(1L, 2L);

  @TempDir
  Path directory;

  private volatile long available = 800 * MIB;

  @Test
  void logLeavesADiskThatFillsAndTheStoreReturnsBySnapshot() {
    SpaceConfig space =
        SpaceConfig.defaults().withReader(data -> new DiskSpace(1000 * MIB, available));
    try (DiskSpaceLoop disk = DiskSpaceLoop.open(directory, space);
        RegionCluster cluster =
            new RegionCluster(directory, UnaryOperator.identity(), withSmallSegments())) {
      List<Peer> peers = List.of(Peer.voter(1, 11), Peer.voter(2, 12), Peer.voter(3, 13));
      cluster.create(new RegionDescriptor(REGION, KeyRange.ALL, RegionEpoch.FIRST, peers), 1);
      cluster.kill(3);
      SURVIVORS.forEach(store -> cluster.engine(store).raft().limitLogs(disk));
      write(cluster);
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(SURVIVORS).allSatisfy(store -> {
            cluster.engine(store).database().flush();
            assertThat(logBytes(cluster, store))
                .as("kept while there is space")
                .isGreaterThan(4 * MIB);
          }));

      available = disk.reserve() + MIB;

      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(SURVIVORS)
              .allSatisfy(store -> assertThat(logBytes(cluster, store)).isLessThan(2 * MIB)));
      write(cluster);
      // A snapshot that is offered to the absent store would keep all that is deleted meanwhile.
      await()
          .during(Duration.ofSeconds(1))
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(SURVIVORS)
              .allSatisfy(store ->
                  assertThat(pinnedStates(cluster.engine(store).database())).isZero()));
      long revision = cluster.leader(REGION).lastRevision();
      cluster.start(3);
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster
              .engine(3)
              .region(REGION)
              .filter(host -> host.lastRevision() >= revision)
              .isPresent());
    }
  }

  @Test
  void regionsSleepWhileTheyWaitForTheirSnapshots() {
    int regions = 16;
    SnapshotConfig usual = SnapshotConfig.defaults();
    SnapshotConfig slow =
        new SnapshotConfig(1, 1, 32 << 10, 4 << 10, usual.keep(), usual.installTimeout());
    try (RegionCluster cluster = new RegionCluster(
        directory,
        raft -> raft.withSnapshots(slow)
            // A sleeping leader wakes by itself only after 90 s.
            .withTimeouts(Duration.ofSeconds(3), Duration.ofMillis(200), raft.heartbeat()))) {
      cluster.kill(3);
      for (int i = 0; i < regions; i++) {
        RegionId id = new RegionId(100 + 10 * i);
        List<Peer> peers = LongStream.rangeClosed(1, 3)
            .mapToObj(store -> Peer.voter(store, id.value() + store))
            .toList();
        KeyRange range = KeyRange.single(Bytes.utf8("k" + i));
        cluster.create(new RegionDescriptor(id, range, RegionEpoch.FIRST, peers), 1);
        put(cluster, id, i, 32 << 10);
      }

      cluster.start(3);

      await("more replicas sleep than have data")
          .atMost(TIMEOUT)
          .until(() -> cluster.sleepingReplicas(3) > cluster.engine(3).regions().size());
      await().atMost(TIMEOUT).until(() -> cluster.engine(3).regions().size() == regions);
    }
  }

  /** Entries soon leave these segments for the database. */
  private static StoreEngineConfig withSmallSegments() {
    StoreEngineConfig usual = StoreEngineConfig.defaults();
    RaftDatabaseConfig plain = usual.store().database();
    RaftDatabaseConfig database = new RaftDatabaseConfig(
        plain.blockCacheBytes(),
        plain.writeBufferBytes(),
        plain.logWriteBufferBytes(),
        4 * MIB,
        plain.backgroundJobs(),
        plain.commitBatchBytes(),
        plain.commitQueueBytes(),
        plain.syncLog(),
        plain.openFiles(),
        /* walBypassAfterBytes= */ 0);
    return new StoreEngineConfig(
        usual.region(),
        usual.regionThreads(),
        usual.readerThreads(),
        usual.maxQueuedReads(),
        usual.store().withDatabase(database),
        usual.tick(),
        usual.moves(),
        usual.gcLimits(),
        usual.merges(),
        usual.leases(),
        usual.watch(),
        usual.resolveEvery());
  }

  private static void write(RegionCluster cluster) {
    for (int key = 0; key < VALUES; key++) {
      put(cluster, REGION, key, VALUE_BYTES);
    }
  }

  private static void put(RegionCluster cluster, RegionId region, int key, int bytes) {
    byte[] value = new byte[bytes];
    new Random(key).nextBytes(value);
    cluster.send(
        region,
        Request.newBuilder()
            .setPut(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + key))
                .setValue(ByteString.copyFrom(value))));
  }

  private static long logBytes(RegionCluster cluster, long store) {
    return cluster
        .engine(store)
        .database()
        .properties()
        .getOrDefault("log.live-sst-files-size", -1L);
  }

  private static long pinnedStates(RaftDatabase database) throws RocksDBException {
    return database.db().getLongProperty("rocksdb.num-snapshots");
  }
}
