package io.quorate.region.replica;

import static io.quorate.region.replica.ReplicaLifecycleTest.GROUP;
import static io.quorate.region.replica.ReplicaLifecycleTest.RANGE;
import static io.quorate.region.replica.ReplicaLifecycleTest.REGION;
import static io.quorate.region.replica.ReplicaLifecycleTest.SELF;
import static io.quorate.region.replica.ReplicaLifecycleTest.data;
import static io.quorate.region.replica.ReplicaLifecycleTest.make;
import static io.quorate.region.replica.ReplicaLifecycleTest.put;
import static io.quorate.region.replica.ReplicaLifecycleTest.raft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.host.snapshot.ChunkedSnapshots;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.Tombstone;
import io.quorate.region.storage.column.LeaseColumnFamily;
import io.quorate.region.storage.column.StoreDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.WriteBatch;

/** Interrupts the steps of a move on a store whose applied data bypass the write-ahead log. */
class MoveCrashTest {
  private static final ReplicaId OTHER = new ReplicaId(2, 8);
  private static final RegionId NEIGHBOUR = new RegionId(8);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir
  Path directory;

  private TestStore disk;
  private RaftHost raft;
  private int images;

  @BeforeEach
  void open() {
    disk = TestStore.withWalBypass(directory.resolve("store"));
    raft = raft(disk);
  }

  @AfterEach
  void close() {
    raft.close();
    disk.close();
  }

  @Test
  void changeOfMembersIsLostOrKeptWithTheDataBeforeIt() throws Exception {
    RegionStore region = make(disk, raft);
    put(region, 3, "l");
    Membership two = Membership.ofVoters(List.of(SELF, OTHER));
    machine(Optional.of(region)).onMembership(4, 1, two);
    disk.database().syncWal();

    afterKill(found -> {
      RegionStore replayed = found.store().open(REGION);
      assertThat(replayed.appliedIndex()).isEqualTo(2);
      put(replayed, 3, "l");
      replayed.changes().follow(4, 1, two);
      assertThat(replayed.descriptor()).isEqualTo(region.descriptor());
    });
    disk.database().flush();
    afterKill(found -> {
      assertThat(found.store().regions()).contains(region.descriptor());
      assertThat(data(found)).isEqualTo(3);
    });
  }

  @Test
  void removalIsLostWholeOrCompleted() throws Exception {
    RegionStore region = make(disk, raft);
    RegionDescriptor member = region.descriptor();
    put(region, 3, "l");
    machine(Optional.of(region)).onMembership(4, 1, Membership.ofVoters(List.of(OTHER)));
    disk.database().syncWal();
    afterKill(found -> assertThat(found.store().regions()).contains(member));

    Consumer<TestStore> removed = found -> {
      assertThat(found.store().has(REGION)).isFalse();
      assertThat(found.store().hasTombstone(REGION)).isTrue();
      assertThat(data(found)).as("only the neighbour's key").isEqualTo(1);
    };
    new ReplicaDeletion(disk.store(), disk.database(), raft)
        .destroy(REGION, Optional.of(RANGE), new Tombstone(SELF.replica(), 2));
    afterKill(removed);
    disk.database().syncWal();
    afterKill(removed);
    assertThat(raft.hasState(GROUP)).isFalse();
  }

  @Test
  void deletionFlushesOnlyWhatItsOwnReplicaHasApplied() throws Exception {
    RegionStore region = make(disk, raft);
    RegionStore neighbour = disk.store().opened(NEIGHBOUR).orElseThrow();
    put(region, 3, "l");
    assertThat(disk.store().isFlushed(REGION)).isFalse();
    disk.database().flush();
    put(neighbour, 3, "r");

    destroy();

    afterKill(found -> {
      assertThat(found.store().has(REGION)).isFalse();
      assertThat(found.store().open(NEIGHBOUR).appliedIndex()).isEqualTo(2);
      assertThat(data(found)).isEqualTo(1);
    });
  }

  @Test
  void killAfterADeletionBringsBackNoKeyOfALease() throws Exception {
    RegionStore region = make(disk, raft);
    byte[] entry = LeaseColumnFamily.key(5, Bytes.utf8("k"));
    ColumnFamilyHandle leases = disk.database().family(StoreDatabase.LEASE);
    try (WriteBatch attach = new WriteBatch();
        WriteBatch detach = new WriteBatch()) {
      attach.put(leases, entry, new byte[0]);
      disk.database().writeReplayable(attach);
      disk.database().flush();
      detach.delete(leases, entry);
      disk.database().writeReplayable(detach);
    }
    put(region, 3, "k");

    destroy();

    afterKill(
        found -> assertThat(found.families().read(StoreDatabase.LEASE, entry)).isNull());
  }

  private void destroy() {
    new ReplicaDeletion(disk.store(), disk.database(), raft)
        .destroy(REGION, Optional.of(RANGE), new Tombstone(SELF.replica(), 2));
    disk.database().syncWal();
  }

  @Test
  void removalThatWaitsForAFlushDelaysNoOtherReplica() throws Exception {
    RegionStore region = make(disk, raft);
    RocksDB db = disk.database().db();
    try (ReplicaLifecycle life = ReplicaLifecycleTest.life(
        disk,
        raft,
        new ReplicaLifecycleTest.Recorder(new AtomicReference<>(), new AtomicInteger()))) {
      life.start(region);
      put(region, 3, "l");
      db.pauseBackgroundWork();
      try {
        life.removed(life.machine(REGION).orElseThrow(), 2);
        await()
            .atMost(TIMEOUT)
            .until(() -> db.getAggregatedLongProperty("rocksdb.num-immutable-mem-table") > 0);

        assertThat(CompletableFuture.supplyAsync(
                () -> life.destroy(new RegionId(99), 1, 1), Thread.ofPlatform().daemon()::start))
            .as("a call that needs the engine's lock")
            .succeedsWithin(TIMEOUT);
        assertThat(disk.store().has(REGION)).isTrue();
      } finally {
        db.continueBackgroundWork();
      }
      await().atMost(TIMEOUT).until(() -> disk.store().hasTombstone(REGION));
    }
    afterKill(found -> assertThat(data(found)).isEqualTo(1));
  }

  @Test
  void replicaWithDataKeepsItUntilItsDownloadIsInstalled() throws Exception {
    ReplicaStateMachine machine = machine(Optional.of(make(disk, raft)));

    ChunkedSnapshots.Receiver download = download(machine);
    afterKill(found ->
        assertThat(found.store().open(REGION).newest(Bytes.utf8("k")).isLive()).isTrue());

    download.install(2, 1, batch -> {});
    afterKill(found -> {
      assertThat(found.store().open(REGION).newest(Bytes.utf8("k")).isLive()).isFalse();
      assertThat(found.store().open(REGION).newest(Bytes.utf8("m")).isLive()).isTrue();
    });
  }

  @Test
  void emptyReplicaIsFilledAfterADroppedAndAFailedDownload() throws Exception {
    disk.store().recordState(REGION, SELF.replica(), ReplicaRecord.State.EMPTY);
    ReplicaStateMachine machine = machine(Optional.empty());

    download(machine);
    afterKill(found -> assertThat(state(found)).isEqualTo(ReplicaRecord.State.EMPTY));
    download(machine);
    machine.abandon();
    assertThat(state(disk)).isEqualTo(ReplicaRecord.State.EMPTY);
    download(machine).install(2, 1, batch -> {});
    machine.abandon();

    assertThat(machine.appliedIndex()).isEqualTo(2);
    afterKill(found -> assertThat(data(found)).isEqualTo(1));
  }

  /** Downloads a state in which the region has only the key {@code m}. */
  private ChunkedSnapshots.Receiver download(ReplicaStateMachine machine) throws IOException {
    Path sender = Files.createTempDirectory(directory, "sender");
    try (TestStore from = new TestStore(sender, SharedStoreConfig.defaults())) {
      put(from.create(REGION.value(), RANGE), 2, "m");
      try (RangeSnapshot pinned = RangeSnapshot.of(from.store(), REGION)) {
        return SnapshotTransfers.download(disk, machine, pinned);
      }
    }
  }

  private static ReplicaRecord.State state(TestStore store) {
    return store.store().replica(REGION).orElseThrow().state();
  }

  private ReplicaStateMachine machine(Optional<RegionStore> region) {
    return ReplicaLifecycleTest.machine(disk, new ReplicaLifecycleTest.Deaf(), REGION, region);
  }

  /** Checks what a restart finds after its recovery. */
  private void afterKill(Consumer<TestStore> check) throws Exception {
    try (TestStore restarted = disk.afterKill(directory.resolve("image-" + ++images));
        RaftHost host = raft(restarted)) {
      ReplicaRecovery.recover(restarted.store(), restarted.database(), host);
      check.accept(restarted);
    }
  }
}
