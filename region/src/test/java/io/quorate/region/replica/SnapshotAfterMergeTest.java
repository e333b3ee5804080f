package io.quorate.region.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.admission.BackgroundBudget;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.LogEntry;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Put;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.merge.MergeListener;
import io.quorate.region.serve.NoSplitListener;
import io.quorate.region.serve.RegionStateMachine;
import io.quorate.region.storage.ChangeRevision;
import io.quorate.region.storage.ChangeScan;
import io.quorate.region.storage.Entries;
import io.quorate.region.storage.IndexedChange;
import io.quorate.region.storage.RangeSnapshot;
import io.quorate.region.storage.RegionStore;
import io.quorate.region.storage.SharedStoreConfig;
import io.quorate.region.storage.SnapshotInstaller;
import io.quorate.region.storage.SplitGroupSeeder;
import io.quorate.region.storage.TestStore;
import io.quorate.region.storage.Tombstone;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/** A store misses a merge and then receives a snapshot of the merged region. */
class SnapshotAfterMergeTest {
  private static final RegionId LEFT = new RegionId(7);
  private static final RegionId RIGHT = new RegionId(8);
  private static final KeyRange LOW = KeyRange.of(Bytes.EMPTY, Bytes.utf8("m"));
  private static final KeyRange HIGH = KeyRange.of(Bytes.utf8("m"), Bytes.EMPTY);

  @TempDir
  private Path directory;

  private final List<RegionId> ended = new ArrayList<>();
  private final List<RegionId> corrupt = new ArrayList<>();

  private final class Endings implements MergeListener {
    @Override
    public void frozen(RegionId right, MergeState.Frozen by) {}

    @Override
    public void ended(RegionId right, RegionDescriptor whole) {
      assertThat(whole.id()).isEqualTo(LEFT);
      ended.add(right);
    }
  }

  private final class NoOutcome implements ReplicaStateMachine.LifecycleListener {
    @Override
    public void filled(ReplicaStateMachine machine) {}

    @Override
    public void removed(ReplicaStateMachine machine, long membership) {}

    @Override
    public void failed(ReplicaStateMachine machine) {}

    @Override
    public void broken(ReplicaStateMachine machine) {}

    @Override
    public void onCorruption(ReplicaStateMachine machine, String reason) {
      corrupt.add(machine.region());
    }
  }

  private static final class NoGroups implements SplitGroupSeeder {
    @Override
    public StoreId self() {
      return new StoreId(1);
    }

    @Override
    public boolean isHere(GroupId group) {
      return false;
    }

    @Override
    public void seed(WriteBatch batch, GroupSeed seed) {}
  }

  private TestStore open(String name) {
    return new TestStore(directory.resolve(name), SharedStoreConfig.defaults());
  }

  private ReplicaStateMachine machine(TestStore disk, RegionStore region) {
    return new ReplicaStateMachine(shared(disk), LEFT, new ReplicaId(1, 7), Optional.of(region));
  }

  private ReplicaStateMachine.Shared shared(TestStore disk) {
    return new ReplicaStateMachine.Shared(
        disk.store(),
        new RangeClaims(disk.store()),
        new SnapshotInstaller(disk.store(), disk.database()),
        new RegionStateMachine.Parts(NoSplitListener.INSTANCE, new Endings(), Runnable::run),
        new BackgroundBudget(),
        new NoOutcome());
  }

  private static void put(RegionStore region, long index, long version, String key) {
    LoggedCommand put = new LoggedCommand(
        index, version, IdempotencyKey.NONE, Put.of(Bytes.utf8(key), Bytes.utf8("at " + index)));
    Entries.applyAt(region, index, List.of(put));
  }

  private record Neighbours(RegionStore left, RegionStore right) {}

  private static Neighbours neighbours(TestStore disk) {
    Neighbours both =
        new Neighbours(disk.create(LEFT.value(), LOW), disk.create(RIGHT.value(), HIGH));
    put(both.right(), 2, 1, "x");
    return both;
  }

  private static void merge(RegionStore left, RegionStore right) {
    left.changes()
        .merge(3, 1, new MergeStep.Prepare(left.descriptor().epoch(), right.descriptor()));
    right.changes().merge(3, 1, new MergeStep.Freeze(right.descriptor().epoch(), LEFT, 3));
  }

  @Test
  void itTakesThePlaceOfBothAndTheRightOneIsOver() throws Exception {
    try (TestStore awake = open("awake");
        TestStore asleep = open("asleep")) {
      Neighbours both = neighbours(awake);
      RegionStore left = both.left();
      RegionStore right = both.right();
      merge(left, right);
      left.changes().merge(4, 1, new MergeStep.Commit(3));
      put(left, 5, 2, "y");
      RangeSnapshot pinned = RangeSnapshot.of(awake.store(), LEFT);

      RegionStore oldLeft = asleep.create(LEFT.value(), LOW);
      RegionStore oldRight = asleep.create(RIGHT.value(), HIGH);
      merge(oldLeft, oldRight);
      ReplicaStateMachine machine = machine(asleep, oldLeft);
      SnapshotTransfers.install(asleep, machine, pinned);

      assertThat(ended).containsExactly(RIGHT);
      assertThat(oldRight.isOver()).isTrue();
      assertThat(asleep.store().opened(RIGHT)).isEmpty();
      assertThat(asleep.store().regions()).singleElement().isEqualTo(left.descriptor());
      assertThat(oldLeft.newest(Bytes.utf8("x")).modRevision()).isEqualTo(2);
      assertThat(oldLeft.newest(Bytes.utf8("y")).modRevision()).isEqualTo(5);
      assertThat(oldLeft.mergeState().decision(3).orElseThrow().committed()).isTrue();
      // The right region's log still runs here, but must not write anything any more.
      put(oldRight, 9, 1, "z");
      assertThat(asleep.store().has(RIGHT)).isFalse();
      assertThat(oldLeft.newest(Bytes.utf8("z")).isLive()).isFalse();
      pinned.close();
    }
  }

  /**
   * Gives the sleeping store a region that was split off the merged one, beside its left replica
   * from before the merge. That replica's index lacks the changes at the revisions 5 and 6.
   */
  private static RegionStore partBesideItsOutdatedParent(TestStore awake, TestStore asleep)
      throws Exception {
    neighbours(asleep);
    Neighbours both = neighbours(awake);
    RegionStore left = both.left();
    merge(left, both.right());
    left.changes().merge(4, 1, new MergeStep.Commit(3));
    put(left, 5, 2, "p");
    put(left, 6, 2, "p");
    left.changes().advanceGcSafePoint(7, 1, new AdvanceGcSafePoint(4));
    assertThat(left.clean().orElseThrow().step(100)).isTrue();
    RegionId part = new RegionId(10);
    Split split = new Split(
        left.descriptor().epoch(),
        List.of(
            new Split.NewRegion(Bytes.utf8("n"), new RegionId(9), List.of(9L)),
            new Split.NewRegion(Bytes.utf8("q"), part, List.of(10L))));
    left.changes().split(8, 1, split, new NoGroups());
    try (RangeSnapshot pinned = RangeSnapshot.of(awake.store(), part)) {
      return SnapshotTransfers.fill(asleep, pinned);
    }
  }

  @Test
  void aWatchDoesNotRelyOnTheIndexOfAnOutdatedParent() throws Exception {
    try (TestStore awake = open("awake");
        TestStore asleep = open("asleep")) {
      RegionStore part = partBesideItsOutdatedParent(awake, asleep);
      ChangeRevision after = ChangeRevision.endOf(4);

      try (ChangeScan index = part.changeReader().changes(after, 6).orElse(null)) {
        assertThat(index).as("an index that is taken for complete").isNull();
      }
      RegionStore original = awake.store().opened(part.descriptor().id()).orElseThrow();
      try (ChangeScan index = original.changeReader().changes(after, 6).orElseThrow()) {
        assertThat(index.next()).extracting(IndexedChange::revision).isEqualTo(5L);
      }
    }
  }

  @Test
  void garbageCollectionDoesNotRelyOnTheIndexOfAnOutdatedParent() throws Exception {
    try (TestStore awake = open("awake");
        TestStore asleep = open("asleep")) {
      RegionStore part = partBesideItsOutdatedParent(awake, asleep);

      part.changes().advanceGcSafePoint(part.appliedIndex() + 1, 5, new AdvanceGcSafePoint(7));
      assertThat(part.clean().orElseThrow().step(100)).isTrue();

      assertThat(TestStore.versions(asleep.store(), part.descriptor().range())).hasSize(1);
    }
  }

  /** Returns the last new region. */
  private static RegionId mergeAndSplit(TestStore awake, String... keys) {
    Neighbours both = neighbours(awake);
    RegionStore left = both.left();
    merge(left, both.right());
    left.changes().merge(4, 1, new MergeStep.Commit(3));
    List<Split.NewRegion> parts = new ArrayList<>();
    for (String key : keys) {
      long id = 9L + parts.size();
      parts.add(new Split.NewRegion(Bytes.utf8(key), new RegionId(id), List.of(id)));
    }
    left.changes().split(5, 1, new Split(left.descriptor().epoch(), parts), new NoGroups());
    return new RegionId(8L + parts.size());
  }

  @Test
  void aSnapshotOfAnotherRegionWaitsForTheCommitThatNeedsTheFrozenReplica() {
    try (TestStore awake = open("awake");
        TestStore asleep = open("asleep")) {
      RegionId part = mergeAndSplit(awake, "m", "q");
      Neighbours old = neighbours(asleep);
      merge(old.left(), old.right());
      ReplicaStateMachine empty = new ReplicaStateMachine(
          shared(asleep), part, new ReplicaId(1, part.value()), Optional.empty());

      try (RangeSnapshot pinned = RangeSnapshot.of(awake.store(), part)) {
        assertThat(empty.refusal(pinned.description()))
            .hasValueSatisfying(reason -> assertThat(reason).contains("waits for its merge"));
      }
    }
  }

  @Test
  void aReplicaWhoseFrozenNeighbourIsGoneIsReplaced() {
    try (TestStore disk = open("store")) {
      RegionStore left = disk.create(new RegionDescriptor(
          LEFT,
          LOW,
          new RegionEpoch(1, 1),
          List.of(Peer.voter(1, 7), Peer.voter(2, 17), Peer.voter(3, 27))));
      RegionStore right = disk.create(new RegionDescriptor(
          RIGHT,
          HIGH,
          new RegionEpoch(1, 1),
          List.of(Peer.voter(1, 8), Peer.voter(2, 18), Peer.voter(3, 28))));
      merge(left, right);
      try (RaftHost raft = ReplicaLifecycleTest.raft(disk)) {
        new ReplicaDeletion(disk.store(), disk.database(), raft)
            .destroy(RIGHT, Optional.of(HIGH), new Tombstone(8, 1));
      }
      LogEntry commit =
          new LogEntry(4, 1, Bytes.wrap(ControlCodec.encode(new MergeStep.Commit(3))));

      assertThatThrownBy(() -> machine(disk, left).apply(List.of(commit)))
          .hasMessageContaining("cannot merge");

      assertThat(corrupt).containsExactly(LEFT);
    }
  }

  @Test
  void aSnapshotBesideAnAwaitedReplicaLeavesItAlone() throws Exception {
    try (TestStore asleep = open("asleep")) {
      RegionStore left = asleep.create(LEFT.value(), KeyRange.of(Bytes.utf8("c"), Bytes.utf8("m")));
      RegionStore right = asleep.create(RIGHT.value(), HIGH);
      merge(left, right);
      MergeState later = MergeState.NONE.committed(3, right.descriptor(), MergeState.NONE);
      RangeClaims claims = new RangeClaims(asleep.store());
      RegionId other = new RegionId(9);

      assertThat(claims.claim(other, KeyRange.of(Bytes.EMPTY, Bytes.utf8("c")), later))
          .isEmpty();
      assertThat(claims.replacedBy(other, later)).isEmpty();

      claims.release(other);
      left.changes().merge(4, 1, new MergeStep.Abort(3));
      assertThat(claims.claim(other, HIGH, later)).as("after the decision").isEmpty();
      assertThat(claims.replacedBy(other, later)).containsExactly(right);
    }
  }

  @Test
  void aSnapshotFromBeforeTheMergeLeavesTheRightOneAlone() throws Exception {
    try (TestStore awake = open("awake");
        TestStore asleep = open("asleep")) {
      RegionStore left = awake.create(LEFT.value(), LOW);
      awake.create(RIGHT.value(), HIGH);
      put(left, 2, 1, "a");
      RangeSnapshot pinned = RangeSnapshot.of(awake.store(), LEFT);
      RegionStore oldLeft = asleep.create(LEFT.value(), LOW);
      RegionStore oldRight = asleep.create(RIGHT.value(), HIGH);
      ReplicaStateMachine machine = machine(asleep, oldLeft);
      SnapshotTransfers.install(asleep, machine, pinned);

      assertThat(ended).isEmpty();
      assertThat(oldRight.isOver()).isFalse();
      assertThat(asleep.store().regions()).hasSize(2);
      pinned.close();
    }
  }

  /**
   * The snapshot was offered to an earlier replica, which was removed. A replica created after the
   * merge has no right region on its store, so the old snapshot is useless for it.
   */
  @Test
  void snapshotFromBeforeAMergeIsUselessForAReplicaAddedAfterIt() throws Exception {
    try (TestStore awake = open("awake");
        TestStore fresh = open("fresh")) {
      Neighbours both = neighbours(awake);
      RegionStore left = both.left();
      RegionStore right = both.right();
      ReplicaStateMachine sender = machine(awake, left);
      try (RangeSnapshot before = RangeSnapshot.of(awake.store(), LEFT)) {
        merge(left, right);
        left.changes().merge(4, 1, new MergeStep.Commit(3));
        ReplicaId newcomer = new ReplicaId(4, 99);
        List<ReplicaId> voters = new ArrayList<>();
        left.descriptor()
            .peers()
            .forEach(peer -> voters.add(new ReplicaId(peer.store().value(), peer.replica())));
        assertThat(sender.suffices(before.description()))
            .as("all that are members now were then")
            .isTrue();
        left.changes().follow(5, 1, new Membership(voters, List.of(newcomer)));
        assertThat(sender.suffices(before.description())).isFalse();

        ReplicaStateMachine receiver =
            new ReplicaStateMachine(shared(fresh), LEFT, newcomer, Optional.empty());
        assertThat(receiver.refusal(before.description()))
            .hasValueSatisfying(reason -> assertThat(reason).contains("not yet a member"));
        try (RangeSnapshot after = RangeSnapshot.of(awake.store(), LEFT)) {
          assertThat(sender.suffices(after.description())).isTrue();
          assertThat(receiver.refusal(after.description())).isEmpty();
        }
      }
    }
  }

  /**
   * The new region may have reached the receiver first. It would then refuse the old range at every
   * retry.
   */
  @Test
  void snapshotFromBeforeASplitIsNotOfferedAgain() {
    try (TestStore disk = open("sender")) {
      RegionStore region = disk.create(LEFT.value(), KeyRange.ALL);
      ReplicaStateMachine sender = machine(disk, region);
      try (RangeSnapshot before = RangeSnapshot.of(disk.store(), LEFT)) {
        assertThat(sender.suffices(before.description())).isTrue();

        Split.NewRegion created = new Split.NewRegion(Bytes.utf8("m"), RIGHT, List.of(81L));
        region
            .changes()
            .split(2, 1, new Split(region.descriptor().epoch(), List.of(created)), new NoGroups());

        assertThat(region.descriptor().range()).isNotEqualTo(KeyRange.ALL);
        assertThat(sender.suffices(before.description())).isFalse();
      }
    }
  }
}
