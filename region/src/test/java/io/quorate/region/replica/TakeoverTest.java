package io.quorate.region.replica;

import static io.quorate.region.replica.ReplicaLifecycleTest.GROUP;
import static io.quorate.region.replica.ReplicaLifecycleTest.RANGE;
import static io.quorate.region.replica.ReplicaLifecycleTest.REGION;
import static io.quorate.region.replica.ReplicaLifecycleTest.SELF;
import static io.quorate.region.replica.ReplicaLifecycleTest.data;
import static io.quorate.region.replica.ReplicaLifecycleTest.life;
import static io.quorate.region.replica.ReplicaLifecycleTest.machine;
import static io.quorate.region.replica.ReplicaLifecycleTest.make;
import static io.quorate.region.replica.ReplicaLifecycleTest.put;
import static io.quorate.region.replica.ReplicaLifecycleTest.raft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Split;
import io.quorate.region.replica.ReplicaLifecycleTest.Deaf;
import io.quorate.region.replica.ReplicaLifecycleTest.Recorder;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionChanges;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.ReplicaRecord;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.SnapshotInstaller;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.Tombstone;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/**
 * A snapshot replaces regions that were merged into its region, while they are destroyed, split or
 * claimed by others. Uses real databases.
 */
class TakeoverTest {
  private static final RegionId LEFT = new RegionId(6);

  @TempDir
  private Path directory;

  /** A store without Raft groups. */
  private static final class NoSeeds implements SplitGroupSeeder {
    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public boolean isHere(GroupId group) {
      return false;
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {
      throw new AssertionError("nothing is to be born");
    }
  }

  /**
   * Found by bench/elastic random with seed 923: PD had the remaining replicas of merged regions
   * destroyed while a snapshot of the merged region replaced them. This deleted data of the
   * snapshot.
   */
  @Test
  void destructionDoesNotAffectTheReplacingReplica() throws Exception {
    try (TestStore disk = open("store");
        TestStore awake = open("awake");
        RaftHost raft = raft(disk)) {
      RegionStore stale = make(disk, raft);
      Recorder recorder = new Recorder(new AtomicReference<>(), new AtomicInteger());
      try (RangeSnapshot whole = merged(awake);
          ReplicaLifecycle life = life(disk, raft, recorder)) {
        life.start(stale);
        ReplicaStateMachine incoming = machine(disk, new Deaf(), LEFT, Optional.empty());
        assertThat(incoming.refusal(whole.description())).isEmpty();
        incoming.install(write(whole), whole.index(), whole.term(), whole.description(), batch -> {
          assertThat(life.destroyMerged(REGION, SELF.replica())).isTrue();
          assertThat(life.has(REGION)).isFalse();
        });
        assertThat(raft.hasState(GROUP)).isFalse();
      }
      assertThat(disk.store().regions())
          .extracting(RegionDescriptor::id)
          .containsExactly(LEFT, new RegionId(8));
      assertThat(disk.store().tombstone(REGION))
          .map(Tombstone::replica)
          .as("no replica of it comes back")
          .contains(Long.MAX_VALUE);
      assertThat(data(disk)).as("a, k and q").isEqualTo(3);
    }
  }

  /** The merged region ends after the snapshot was admitted, but before it is installed. */
  @Test
  void departedClientIsNotAwaited() throws Exception {
    try (TestStore disk = open("store");
        TestStore awake = open("awake");
        RaftHost raft = raft(disk)) {
      RegionStore stale = make(disk, raft);
      Recorder recorder = new Recorder(new AtomicReference<>(), new AtomicInteger());
      try (RangeSnapshot whole = merged(awake);
          ReplicaLifecycle life = life(disk, raft, recorder)) {
        life.start(stale);
        life.destroyMerged(REGION, SELF.replica());
        new SnapshotInstaller(disk.store(), disk.database())
            .run(
                write(whole),
                LEFT.value(),
                Optional.empty(),
                whole.index(),
                whole.term(),
                whole.description(),
                List.of(stale),
                batch -> {});
      }
      assertThat(data(disk)).as("a, k and q").isEqualTo(3);
      assertThat(disk.store().tombstone(REGION)).isPresent();
    }
  }

  /**
   * The log of the ended region still runs here, but must not create a region in a range that
   * belongs to another one.
   */
  @Test
  void removedRegionIsNotSplit() throws Exception {
    try (TestStore disk = open("store");
        TestStore awake = open("awake")) {
      RegionStore stale = disk.create(REGION.value(), RANGE);
      try (RangeSnapshot whole = merged(awake)) {
        ReplicaStateMachine incoming = machine(disk, new Deaf(), LEFT, Optional.empty());
        assertThat(incoming.refusal(whole.description())).isEmpty();
        incoming.install(
            write(whole), whole.index(), whole.term(), whole.description(), batch -> {});
      }
      RegionChanges.SplitResult splitResult = stale
          .changes()
          .split(
              5,
              1,
              new Split(
                  stale.descriptor().epoch(),
                  List.of(new Split.NewRegion(
                      Bytes.utf8("m"), new RegionId(9), List.of(SELF.replica())))),
              new NoSeeds());
      assertThat(splitResult.outcome()).isInstanceOf(Outcome.Refused.class);
      assertThat(splitResult.born()).isEmpty();
      assertThat(disk.store().regions()).extracting(RegionDescriptor::id).containsExactly(LEFT);
    }
  }

  /**
   * A region that was split off in the meantime, and that the snapshot does not list, keeps its
   * range.
   */
  @Test
  void snapshotDoesNotReplaceAnUnknownRegion() throws Exception {
    try (TestStore disk = open("store");
        TestStore awake = open("awake");
        RangeSnapshot whole = merged(awake)) {
      RegionStore foreign = disk.create(9, KeyRange.of(Bytes.utf8("m"), Bytes.utf8("z")));
      put(foreign, 2, "n");
      RegionStore stale =
          disk.create(REGION.value(), KeyRange.of(Bytes.utf8("k"), Bytes.utf8("m")));
      SnapshotInstaller install = new SnapshotInstaller(disk.store(), disk.database());
      Path files = write(whole);
      assertThatThrownBy(() -> install.run(
              files,
              LEFT.value(),
              Optional.empty(),
              whole.index(),
              whole.term(),
              whole.description(),
              List.of(stale),
              batch -> {}))
          .hasMessageContaining("overwrite region 9");
      assertThat(stale.isOver()).isFalse();
      assertThat(disk.store().regions()).hasSize(2);
      assertThat(disk.store().replica(LEFT)).isEmpty();
      assertThat(data(disk)).isEqualTo(1);
    }
  }

  /**
   * Both snapshots could replace a third region, which is always deleted as a whole. This would
   * also delete the data of the first snapshot.
   */
  @Test
  void twoSnapshotsDoNotTakeOnePlace() throws Exception {
    try (TestStore disk = open("store");
        TestStore awake = open("awake");
        RangeSnapshot whole = merged(awake)) {
      disk.create(REGION.value(), KeyRange.of(Bytes.utf8("k"), Bytes.utf8("z")));
      RangeClaims claims = new RangeClaims(disk.store());
      MergeState merges = SnapshotInstaller.merges(whole.description());
      KeyRange right = KeyRange.of(Bytes.utf8("q"), Bytes.utf8("z"));
      assertThat(claims.claim(LEFT, KeyRange.of(Bytes.EMPTY, Bytes.utf8("q")), merges))
          .isEmpty();
      assertThat(claims.claim(new RegionId(9), right, merges))
          .hasValueSatisfying(reason -> assertThat(reason).contains("overlaps region 6"));
      claims.release(LEFT);
      assertThat(claims.claim(new RegionId(9), right, merges)).isEmpty();
    }
  }

  /**
   * The merged region was found corrupt before the start, so it is not open. It must be destroyed
   * before a snapshot can replace it.
   */
  @Test
  void corruptReplicaIsDestroyedFirst() throws Exception {
    try (TestStore disk = open("store");
        TestStore awake = open("awake");
        RangeSnapshot whole = merged(awake)) {
      try (RaftHost raft = raft(disk)) {
        make(disk, raft);
      }
      disk.store().recordState(REGION, SELF.replica(), ReplicaRecord.State.CORRUPT);
      disk.reopen();
      Recorder recorder = new Recorder(new AtomicReference<>(), new AtomicInteger());
      try (RaftHost raft = raft(disk);
          ReplicaLifecycle life = life(disk, raft, recorder)) {
        ReplicaStateMachine incoming = machine(disk, new Deaf(), LEFT, Optional.empty());
        assertThat(incoming.refusal(whole.description()))
            .hasValueSatisfying(reason -> assertThat(reason).contains("overlaps region 7"));
        assertThat(life.destroyMerged(REGION, SELF.replica() + 1))
            .as("another one")
            .isFalse();
        assertThat(life.destroyMerged(REGION, SELF.replica())).isTrue();
        assertThat(incoming.refusal(whole.description())).isEmpty();
      }
    }
  }

  /** Returns a snapshot of the left region after the merge. */
  private static RangeSnapshot merged(TestStore awake) {
    RegionStore left = awake.create(LEFT.value(), KeyRange.of(Bytes.EMPTY, RANGE.start()));
    RegionStore right = awake.create(REGION.value(), RANGE);
    put(left, 2, "a");
    put(right, 2, "k");
    left.changes()
        .merge(3, 1, new MergeStep.Prepare(left.descriptor().epoch(), right.descriptor()));
    right.changes().merge(3, 1, new MergeStep.Freeze(right.descriptor().epoch(), LEFT, 3));
    left.changes().merge(4, 1, new MergeStep.Commit(3));
    return RangeSnapshot.of(awake.store(), LEFT);
  }

  private Path write(RangeSnapshot pinned) throws Exception {
    Path files = Files.createTempDirectory(directory, "snapshot");
    pinned.write(files);
    return files;
  }

  private TestStore open(String name) {
    return new TestStore(directory.resolve(name), SharedStoreConfig.defaults());
  }
}
