package io.quorate.region.command.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Put;
import io.quorate.region.command.Refusal;
import io.quorate.region.transaction.Lock;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.LockTable;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnKey;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests each rule by which a lock or a newer write blocks a request, at its exact boundary. */
class LockConflictsTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes C = Bytes.utf8("c");
  private static final KeyRange BEFORE_C = KeyRange.of(A, C);
  private static final TxnId HOLDER = new TxnId(1, 1);
  private static final TxnId OTHER = new TxnId(2, 2);
  private static final long LEASE = 7;
  private static final WriteLock.Intent PUT = new WriteLock.Intent(0, false, LEASE, Bytes.EMPTY);

  private final MemoryRegion region =
      new MemoryRegion(MemoryRegion.regionDescriptor(1, KeyRange.ALL, 1));
  private final LockTable locks = region.locks();

  private WriteLock lock(Bytes key, long minCommit, WriteLock.Intent intent) {
    WriteLock lock =
        new WriteLock(key, new LockHolder(HOLDER, 5, key, 1000), minCommit, intent, List.of());
    locks.apply(List.of(LockChange.held(lock)));
    return lock;
  }

  private WriteLock lockForDeletion(KeyRange range, boolean committed) {
    return lock(
        range.start(),
        10,
        WriteLock.Intent.deleting(0, new WriteLock.DeletedRange(range.end(), committed)));
  }

  private ReadLock lockForReading(KeyRange range) {
    ReadLock lock = new ReadLock(range, new LockHolder(HOLDER, 5, A, 1000));
    locks.apply(List.of(new LockChange.Read(lock, true)));
    return lock;
  }

  private static Refusal lockedBy(Lock... all) {
    return Refusal.locked(List.of(all));
  }

  private Optional<Refusal> read(long revision, TxnId... past) {
    return LockConflicts.ofRead(locks, List.of(KeyRange.single(B)), revision, List.of(past));
  }

  private Optional<Refusal> prewriteOfRead(KeyRange read, TxnId txn, long start) {
    return LockConflicts.ofPrewrite(
        region, new ReadWriteSet(List.of(), List.of(read)), Set.of(), txn, start);
  }

  private Optional<Refusal> prewriteOfPut(Bytes key, TxnId txn) {
    List<ReadWriteSet.Write> put = List.of(new ReadWriteSet.Write(key, PUT));
    return LockConflicts.ofPrewrite(region, new ReadWriteSet(put, List.of()), Set.of(), txn, 5);
  }

  private void put(Bytes key, long revision) {
    region.apply(
        new LoggedCommand(revision, 1, IdempotencyKey.NONE, Put.of(key, key)), new ArrayList<>());
  }

  @Test
  void aLockBlocksReadsFromItsLeastCommitRevisionOn() {
    WriteLock lock = lock(B, 10, PUT);
    assertThat(read(9)).isEmpty();
    assertThat(read(10)).contains(lockedBy(lock));
    assertThat(read(10, OTHER)).contains(lockedBy(lock));
    assertThat(read(10, HOLDER)).isEmpty();
  }

  @Test
  void onlyAReaderThatAppliesACommittedDeletionPassesIt() {
    WriteLock deletion = lockForDeletion(BEFORE_C, /* committed= */ true);
    assertThat(read(10, HOLDER)).contains(lockedBy(deletion));
    assertThat(LockConflicts.ofRead(locks, List.of(BEFORE_C), 10, List.of(), deletion::equals))
        .isEmpty();
  }

  @Test
  void theLockOfARangeCoversTheKeysAfterItsStartUntilItIsReleased() {
    WriteLock deletion = lockForDeletion(BEFORE_C, /* committed= */ false);
    assertThat(locks.hasRangeLocks()).isTrue();
    assertThat(locks.write(B)).isEqualTo(deletion);
    assertThat(locks.write(C)).isNull();
    assertThat(prewriteOfPut(B, OTHER)).contains(lockedBy(deletion));

    locks.apply(List.of(new LockChange.Write(TxnKey.first(A), null)));

    assertThat(locks.hasRangeLocks()).isFalse();
    assertThat(prewriteOfPut(B, OTHER)).isEmpty();
  }

  @Test
  void theLowestCommitOfARangeIsThatOfItsOwnLocks() {
    lock(A, 30, PUT);
    lock(B, 20, PUT);
    lock(C, 10, PUT);
    assertThat(locks.lowestCommit(BEFORE_C)).isEqualTo(20);
    assertThat(locks.lowestCommit(KeyRange.ALL)).isEqualTo(10);
  }

  @Test
  void locksBlockEveryTransactionButTheirHolder() {
    WriteLock write = lock(A, 10, PUT);
    ReadLock read = lockForReading(KeyRange.single(B));

    assertThat(prewriteOfPut(A, OTHER)).contains(lockedBy(write));
    assertThat(prewriteOfPut(B, OTHER)).contains(lockedBy(read));
    assertThat(prewriteOfRead(BEFORE_C, OTHER, 5)).contains(lockedBy(write));
    assertThat(prewriteOfRead(BEFORE_C, HOLDER, 5)).isEmpty();
    for (Bytes key : List.of(A, B)) {
      assertThat(prewriteOfPut(key, HOLDER)).isEmpty();
      assertThat(LockConflicts.isLocked(locks, key, null)).isTrue();
      assertThat(LockConflicts.isLocked(locks, key, HOLDER)).isFalse();
    }
  }

  @Test
  void aReadConflictsOnlyWithAWriteAfterTheStart() {
    put(B, 10);
    put(C, 11);
    for (KeyRange read : List.of(KeyRange.single(B), BEFORE_C)) {
      assertThat(prewriteOfRead(read, OTHER, 9)).contains(Refusal.conflict(B, 10));
      assertThat(prewriteOfRead(read, OTHER, 10)).isEmpty();
    }
  }

  @Test
  void aRevocationWaitsForLocksOnItsKeysAndForPutsUnderItsLease() {
    WriteLock put = lock(A, 10, PUT);
    ReadLock read = lockForReading(KeyRange.single(B));
    assertThat(LockConflicts.ofLeaseDeletion(locks, KeyRange.ALL, LEASE, List.of()))
        .contains(lockedBy(put));
    assertThat(LockConflicts.ofLeaseDeletion(locks, KeyRange.ALL, LEASE + 1, List.of(C)))
        .isEmpty();
    assertThat(LockConflicts.ofLeaseDeletion(locks, KeyRange.ALL, LEASE + 1, List.of(A, B)))
        .contains(lockedBy(put, read));
  }
}
