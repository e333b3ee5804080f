package io.quorate.region.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.proto.RefusalCode;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.command.Command;
import io.quorate.region.command.DeleteRange;
import io.quorate.region.command.ForgetRollbacks;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Put;
import io.quorate.region.command.Result;
import io.quorate.region.command.Split;
import io.quorate.region.command.txn.DeleteTxnRecords;
import io.quorate.region.command.txn.Prewrite;
import io.quorate.region.command.txn.PrimaryTxnCommand;
import io.quorate.region.command.txn.ResolveLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.replica.SnapshotTransfers;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.WriteBatch;

/**
 * Locks and transaction records on a real disk, through restarts, splits, merges and snapshots of
 * their region.
 */
final class LocksOnDiskTest {
  private static final TxnId TXN = new TxnId(1, 2);
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes SPLIT_KEY = Bytes.utf8("m");
  private static final Bytes X = Bytes.utf8("x");
  private static final KeyRange READ = KeyRange.of(Bytes.utf8("d"), Bytes.utf8("t"));
  private static final RegionId CHILD = new RegionId(8);
  private static final MvccReader.Bounds BOUNDS = new MvccReader.Bounds(1 << 20, true);

  @TempDir
  private Path directory;

  private TestStore disk;
  private RegionStore region;
  private long index = 1;

  @BeforeEach
  void open() {
    disk = new TestStore(directory.resolve("one"), SharedStoreConfig.defaults());
    region = disk.create(7, KeyRange.ALL);
    assertThat(apply(region, 5, put(A, "old"))).isInstanceOf(Outcome.Done.class);
  }

  @AfterEach
  void close() {
    disk.close();
  }

  private static Put put(Bytes key, String value) {
    return Put.of(key, Bytes.utf8(value));
  }

  private Outcome apply(RegionStore to, long revision, Command command) {
    LoggedCommand loggedCommand = new LoggedCommand(
        revision, to.descriptor().epoch().version(), IdempotencyKey.NONE, command);
    return Entries.applyAt(to, ++index, List.of(loggedCommand)).get(0);
  }

  /** Write-locks a and x, and read-locks d to t. The primary is a. */
  private void prewrite() {
    Prewrite all = new Prewrite(
        new LockHolder(TXN, 5, A, 1000),
        new ReadWriteSet(List.of(write(A, 0), write(X, 1)), List.of(READ)),
        List.of(KeyRange.ALL));
    assertThat(apply(region, 0, all)).isEqualTo(new Outcome.Done(0, Result.Prewritten.DONE));
  }

  private static ReadWriteSet.Write write(Bytes key, int sub) {
    return new ReadWriteSet.Write(key, new WriteLock.Intent(sub, false, 0, Bytes.utf8("new")));
  }

  @Test
  void aCommittedUpdateWaitsThroughARestartForTheOneBeforeIt() {
    TxnId later = new TxnId(3, 4);
    for (TxnId txn : List.of(TXN, later)) {
      ReadWriteSet.Write add = new ReadWriteSet.Write(
          X,
          new WriteLock.Intent(1, false, 0, Bytes.EMPTY, 0, true),
          Optional.of(new NumberChange(NumberChange.Kind.ADD, txn.low())),
          /* keepsLease= */ false,
          /* shared= */ true);
      apply(
          region,
          0,
          new Prewrite(
              new LockHolder(txn, 5, A, 1000),
              new ReadWriteSet(List.of(add), List.of()),
              List.of()));
    }
    apply(region, 0, resolution(later, ResolveLocks.Fate.COMMITTED, 9));
    assertThat(region.head(X).isLive()).isFalse();

    disk.reopen();
    region = disk.store().open(region.descriptor().id());
    apply(region, 0, resolution(later, ResolveLocks.Fate.ROLLED_BACK, 0));
    apply(region, 0, resolution(TXN, ResolveLocks.Fate.COMMITTED, 8));

    disk.reopen();
    region = disk.store().open(region.descriptor().id());
    assertThat(region.locks().isEmpty()).isTrue();
    assertThat(region.head(X).version()).isEqualTo(2);
    assertThat(region.at(X, 8).value()).isEqualTo(Bytes.utf8("2"));
    assertThat(region.at(X, 9).value()).isEqualTo(Bytes.utf8("6"));
  }

  private static ResolveLocks resolution(TxnId txn, ResolveLocks.Fate fate, long revision) {
    return new ResolveLocks(
        List.of(new ResolveLocks.Resolution(txn, fate, revision, List.of(KeyRange.ALL))));
  }

  private static PrimaryTxnCommand.Commit commit(long revision) {
    return new PrimaryTxnCommand.Commit(TXN, A, revision, List.of());
  }

  private static ResolveLocks resolve(long revision, KeyRange range) {
    return new ResolveLocks(List.of(
        new ResolveLocks.Resolution(TXN, ResolveLocks.Fate.COMMITTED, revision, List.of(range))));
  }

  private static RefusalCode refused(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Refused.class);
    return ((Outcome.Refused) outcome).refusal().code();
  }

  private void forget() {
    apply(region, 0, new DeleteTxnRecords(List.of(new DeleteTxnRecords.Decided(TXN, A))));
  }

  @Test
  void rollbackWithoutALockDoesNotDenyAForgottenCommit() {
    prewrite();
    apply(region, 0, commit(6));
    apply(region, 0, resolve(6, KeyRange.ALL));
    forget();
    apply(region, 0, new PrimaryTxnCommand.Abandon(TXN, 5, A));

    assertThat(refused(apply(region, 0, commit(6)))).isEqualTo(RefusalCode.TXN_UNKNOWN);
  }

  @Test
  void forgottenRollbackStillRefusesItsTransactionAfterARestart() {
    TxnId later = new TxnId(1, 3);
    apply(region, 0, new PrimaryTxnCommand.Abandon(TXN, 5, A));
    apply(region, 0, new PrimaryTxnCommand.Abandon(later, 7, X));

    region.changes().forgetRollbacks(++index, 1, new ForgetRollbacks(6));
    LockTable before = region.locks();
    disk.reopen();
    region = disk.store().open(region.descriptor().id());

    sameLocks(region.locks(), before, KeyRange.ALL);
    assertThat(region.appliedIndex()).isEqualTo(index);
    assertThat(region.locks().record(A, TXN)).isNull();
    assertThat(region.locks().record(X, later)).isNotNull();
    Prewrite late = new Prewrite(
        new LockHolder(TXN, 5, A, 1000),
        new ReadWriteSet(List.of(write(A, 0)), List.of()),
        List.of(KeyRange.ALL));
    assertThat(apply(region, 0, late)).isInstanceOf(Outcome.Refused.class);
  }

  @Test
  void repeatedRollbackKeepsTheProofOfTheFirst() {
    prewrite();
    apply(region, 0, new PrimaryTxnCommand.RollBack(TXN, 5, A, List.of()));
    apply(region, 0, new PrimaryTxnCommand.RollBack(TXN, 5, A, List.of()));

    assertThat(refused(apply(region, 0, commit(6)))).isEqualTo(RefusalCode.ROLLED_BACK);
  }

  @Test
  void latePrewriteDoesNotLockAPrimaryWhoseCommitLeftNoVersion() {
    apply(region, 6, new DeleteRange(KeyRange.single(A), false));
    ReadWriteSet.Write deletion =
        new ReadWriteSet.Write(A, new WriteLock.Intent(0, true, 0, Bytes.EMPTY));
    Prewrite prewrite = new Prewrite(
        new LockHolder(TXN, 6, A, 1000),
        new ReadWriteSet(List.of(deletion), List.of()),
        List.of(KeyRange.ALL));
    assertThat(apply(region, 0, prewrite)).isInstanceOf(Outcome.Done.class);
    assertThat(apply(region, 0, commit(7))).isInstanceOf(Outcome.Done.class);
    forget();

    assertThat(refused(apply(region, 0, prewrite))).isEqualTo(RefusalCode.TXN_UNKNOWN);
    assertThat(region.locks().isEmpty()).isTrue();
  }

  private static void sameLocks(LockTable one, LockTable other, KeyRange range) {
    assertThat(one.part(range)).isEqualTo(other.part(range));
    assertThat(one.lowestCommit()).isEqualTo(other.lowestCommit());
  }

  @Test
  void aRestartFindsLocksAndRecordsAsTheyWere() {
    prewrite();
    LockTable before = region.locks();
    disk.reopen();
    region = disk.store().open(region.descriptor().id());
    sameLocks(region.locks(), before, KeyRange.ALL);

    assertThat(apply(region, 7, commit(6))).isEqualTo(new Outcome.Done(6, new Result.Committed(6)));
    disk.reopen();
    region = disk.store().open(region.descriptor().id());
    assertThat(region.locks().write(A)).isNull();
    assertThat(region.locks().record(A, TXN)).isNotNull();
    assertThat(region.newest(A).modRevision()).isEqualTo(6);
    assertThat(apply(region, 0, commit(9)))
        .as("committed once")
        .isEqualTo(new Outcome.Done(0, new Result.Committed(6)));
  }

  @Test
  void lockedKeysBlockOtherRequests() {
    prewrite();
    assertThat(refused(apply(region, 7, put(A, "late")))).isEqualTo(RefusalCode.LOCKED);
    assertThat(refused(apply(region, 8, put(Bytes.utf8("e"), "into what was read"))))
        .isEqualTo(RefusalCode.LOCKED);
    assertThat(apply(region, 9, put(Bytes.utf8("b"), "beside"))).isInstanceOf(Outcome.Done.class);
    RangeQuery all = RangeQuery.of(KeyRange.ALL);
    assertThat(refused(region.read(all, 9, 0, BOUNDS))).isEqualTo(RefusalCode.LOCKED);
    assertThat(region.read(all, 5, 0, BOUNDS)).isInstanceOf(Outcome.Done.class);
    assertThat(region.begin(all, 9, 0, BOUNDS, List.of(TXN)).finish())
        .isInstanceOf(Outcome.Done.class);
    assertThat(region.lockConflict(A, List.of())).isPresent();
    assertThat(region.lockConflict(Bytes.utf8("e"), List.of())).isEmpty();
  }

  @Test
  void gcSafePointStaysBelowUnresolvedLocks() {
    prewrite();
    assertThat(apply(region, 20, put(Bytes.utf8("b"), "1"))).isInstanceOf(Outcome.Done.class);
    region.changes().advanceGcSafePoint(++index, 1, new AdvanceGcSafePoint(20));
    assertThat(region.gcSafePoint()).isEqualTo(5);
    assertThat(apply(region, 0, commit(6))).isInstanceOf(Outcome.Done.class);
    assertThat(apply(region, 0, resolve(6, KeyRange.ALL))).isInstanceOf(Outcome.Done.class);
    region.changes().advanceGcSafePoint(++index, 1, new AdvanceGcSafePoint(20));
    assertThat(region.gcSafePoint()).isEqualTo(20);
  }

  @Test
  void splitDividesLocksAndMergeUnitesThem() {
    prewrite();
    LockTable whole = region.locks();
    RegionStore child = split();
    sameParts(whole, child);
    disk.reopen();
    region = disk.store().open(region.descriptor().id());
    child = disk.store().open(CHILD);
    sameParts(whole, child);

    // The lower part is the new region. It contains the primary.
    index = 50;
    assertThat(apply(child, 0, commit(6))).isInstanceOf(Outcome.Done.class);
    assertThat(apply(child, 0, resolve(6, child.descriptor().range())))
        .isEqualTo(new Outcome.Done(0, new Result.Released(1)));
    assertThat(child.locks().isEmpty()).isTrue();
    merge(child);
    assertThat(child.descriptor().range()).isEqualTo(KeyRange.ALL);
    assertThat(child.locks().write(X)).isNotNull();
    assertThat(child.locks().record(A, TXN)).isNotNull();
    assertThat(apply(child, 0, resolve(6, KeyRange.ALL)))
        .isEqualTo(new Outcome.Done(6, new Result.Released(2)));
    assertThat(child.newest(X).modRevision()).isEqualTo(6);
    disk.reopen();
    assertThat(disk.store().open(CHILD).locks().isEmpty()).isTrue();
  }

  private void sameParts(LockTable whole, RegionStore child) {
    sameLocks(child.locks(), whole, KeyRange.of(Bytes.EMPTY, SPLIT_KEY));
    assertThat(region.locks().part(KeyRange.ALL))
        .isEqualTo(whole.part(KeyRange.of(SPLIT_KEY, Bytes.EMPTY)));
    assertThat(child.locks().allReads())
        .singleElement()
        .satisfies(
            lock -> assertThat(lock.range()).isEqualTo(KeyRange.of(READ.start(), SPLIT_KEY)));
    assertThat(region.locks().allReads())
        .singleElement()
        .satisfies(lock -> assertThat(lock.range()).isEqualTo(KeyRange.of(SPLIT_KEY, READ.end())));
  }

  private RegionStore split() {
    RegionChanges.SplitResult splitResult = region
        .changes()
        .split(
            ++index,
            1,
            new Split(
                RegionEpoch.FIRST, List.of(new Split.NewRegion(SPLIT_KEY, CHILD, List.of(81L)))),
            new Seeds());
    assertThat(splitResult.born()).hasSize(1);
    return splitResult.born().get(0);
  }

  private void merge(RegionStore left) {
    long prepared = ++index;
    assertThat(left.changes()
            .merge(
                prepared, 1, new MergeStep.Prepare(left.descriptor().epoch(), region.descriptor())))
        .isInstanceOf(Outcome.Merge.class);
    assertThat(region
            .changes()
            .merge(
                60,
                1,
                new MergeStep.Freeze(
                    region.descriptor().epoch(), left.descriptor().id(), prepared)))
        .isInstanceOf(Outcome.Merge.class);
    assertThat(left.changes().merge(++index, 1, new MergeStep.Commit(prepared)))
        .isInstanceOf(Outcome.Merge.class);
  }

  @Test
  void aSnapshotBringsThem() throws Exception {
    prewrite();
    assertThat(apply(region, 0, commit(6))).isInstanceOf(Outcome.Done.class);
    try (RangeSnapshot pinned =
            RangeSnapshot.of(disk.store(), region.descriptor().id());
        TestStore to = new TestStore(directory.resolve("two"), SharedStoreConfig.defaults())) {
      RegionStore copy = SnapshotTransfers.fill(to, pinned);
      sameLocks(copy.locks(), region.locks(), KeyRange.ALL);
      assertThat(copy.locks().write(X)).isNotNull();
      assertThat(copy.locks().record(A, TXN)).isNotNull();
    }
  }

  private static final class Seeds implements SplitGroupSeeder {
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
}
