package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LockConflicts;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.command.Update;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.LockCodec;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.ReadLock;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnRecord;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;

/**
 * Locks everything that a transaction writes and has read in this region, or nothing.
 *
 * @param spans all ranges that the transaction locks; sent only to the region of the primary key
 */
/*
 * The least commit revision of the locks is above every revision that the region has applied. The coordinator requests
 * the commit revision after the prewrite was acknowledged, so it is greater than all of them. Therefore reads below the
 * least commit revision need not wait.
 */
public record Prewrite(LockHolder lockHolder, ReadWriteSet what, List<KeyRange> spans)
    implements TransactionCommand {
  public Prewrite {
    spans = List.copyOf(spans);
  }

  public Prewrite withoutSharing() {
    return new Prewrite(lockHolder, what.withoutSharing(), spans);
  }

  @Override
  public boolean within(KeyRange range) {
    return what.within(range);
  }

  @Override
  public List<Bytes> routes() {
    return what.writes().stream().map(ReadWriteSet.Write::key).toList();
  }

  @Override
  public List<KeyRange> reaches() {
    return deletedRange().map(write -> List.of(write.keys())).orElse(what.reads());
  }

  /** Returns the deletion of a range. It is the only content of its prewrite. */
  private Optional<ReadWriteSet.Write> deletedRange() {
    return what.writes().stream()
        .limit(1)
        .filter(write -> write.intent().range().isPresent())
        .findFirst();
  }

  @Override
  public long claims() {
    return lockHolder.start();
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Outcome done = new Outcome.Done(0, Result.Prewritten.DONE);
    Optional<List<LockChange>> again =
        deletedRange().flatMap(write -> RangeLocks.repeat(view.locks(), lockHolder.txn(), write));
    if (again.isPresent()) {
      return ApplyResult.ofLocks(again.get(), done);
    }
    if (isLocked(view)) {
      return new ApplyResult(List.of(), done);
    }
    Set<Bytes> shared = what.writes().stream()
        .filter(write -> SharedUpdates.admits(view, write))
        .map(ReadWriteSet.Write::key)
        .collect(Collectors.toSet());
    Optional<Refusal> refusal =
        check(view, lockHolder, what, shared).or(() -> checkNotCommitted(view));
    if (refusal.isPresent()) {
      return ApplyResult.refused(refusal.get());
    }
    long minCommit = Math.max(lockHolder.start(), view.lastRevision()) + 1;
    List<LockChange> changes = new ArrayList<>();
    for (ReadWriteSet.Write write : what.writes()) {
      if (!holds(view, write)) {
        boolean primary = write.key().equals(lockHolder.primary());
        changes.add(LockChange.held(new WriteLock(
            write.key(),
            lockHolder,
            minCommit,
            write.evaluate(view),
            primary ? spans : List.of(),
            write
                .update()
                .filter(_ -> shared.contains(write.key()))
                .map(change -> new WriteLock.SharedUpdate(change, /* committed= */ false)))));
      }
    }
    for (KeyRange range : what.reads()) {
      if (!range.isEmpty()) {
        changes.add(new LockChange.Read(new ReadLock(range, lockHolder), true));
      }
    }
    return ApplyResult.ofLocks(changes, done);
  }

  /**
   * Refuses a late copy of a prewrite whose transaction is committed and whose record is deleted.
   * It would lock the primary key again. Otherwise the transaction's own version is a conflict, but
   * not for a blind write, and the deletion of a missing key leaves none.
   */
  private Optional<Refusal> checkNotCommitted(RegionView view) {
    Bytes primary = lockHolder.primary();
    Optional<WriteLock.Intent> unchecked = what.writes().stream()
        .filter(write -> write.key().equals(primary))
        .map(ReadWriteSet.Write::intent)
        .filter(intent -> needsCommitRecord(view, primary, intent))
        .findFirst();
    if (unchecked.isEmpty()) {
      return Optional.empty();
    }
    if (unchecked.get().blind()
        && lockHolder.start() < IdempotencyKey.horizon(view.gcSafePoint(), view.lastRevision())) {
      return Optional.of(Refusal.belowGcSafePoint(lockHolder.start()));
    }
    return view.past().wasCommitted(primary, lockHolder.txn())
        ? Optional.of(Refusal.TXN_UNKNOWN)
        : Optional.empty();
  }

  /** Returns whether only a dedupe record can show that this write was committed before. */
  private static boolean needsCommitRecord(
      RegionView view, Bytes primary, WriteLock.Intent intent) {
    return intent.blind()
        || (view.ruleVersion() >= LogCommands.LATE_MESSAGE_RULES
            && intent.delete()
            && !view.head(primary).isLive());
  }

  private boolean holds(RegionView view, ReadWriteSet.Write write) {
    return !view.locks()
        .writesOf(lockHolder.txn(), KeyRange.single(write.key()))
        .isEmpty();
  }

  /** Returns whether the same prewrite was applied before. */
  private boolean isLocked(RegionView view) {
    for (ReadWriteSet.Write write : what.writes()) {
      if (!holds(view, write)) {
        return false;
      }
    }
    for (KeyRange range : what.reads()) {
      if (!range.isEmpty()
          && !view.locks()
              .readsOf(lockHolder.txn(), range)
              .contains(new ReadLock(range, lockHolder))) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a refusal if the transaction cannot write or lock its keys here.
   *
   * @param shared the keys that receive shared locks
   */
  static Optional<Refusal> check(
      RegionView view, LockHolder lockHolder, ReadWriteSet what, Set<Bytes> shared) {
    Optional<Refusal> decided = decided(view, lockHolder, what);
    if (decided.isPresent()) {
      return decided;
    }
    if (lockHolder.start() < view.gcSafePoint()
        || lockHolder.start() <= view.locks().minStart()) {
      return Optional.of(Refusal.belowGcSafePoint(lockHolder.start()));
    }
    Optional<Refusal> lockConflict =
        LockConflicts.ofPrewrite(view, what, shared, lockHolder.txn(), lockHolder.start());
    if (lockConflict.isPresent()) {
      return lockConflict;
    }
    for (ReadWriteSet.Write write : what.writes()) {
      long lease = write.intent().delete() ? 0 : write.intent().lease();
      if (lease != 0 && !view.leases().admits(lease, write.key())) {
        return Optional.of(Refusal.LEASE_NOT_FOUND);
      }
      Optional<Refusal> noResult = write
          .update()
          .flatMap(change -> new Update(write.key(), change).check(view.newest(write.key())));
      if (noResult.isPresent()) {
        return noResult;
      }
    }
    return Optional.empty();
  }

  /** Returns a refusal if the transaction was already decided in this region. */
  private static Optional<Refusal> decided(
      RegionView view, LockHolder lockHolder, ReadWriteSet what) {
    TxnRecord record = view.locks().record(lockHolder.primary(), lockHolder.txn());
    if (record == null && !what.writes().isEmpty()) {
      record = view.locks().record(what.writes().get(0).key(), lockHolder.txn());
    }
    if (record == null && !what.reads().isEmpty()) {
      record = view.locks().record(what.reads().get(0).start(), lockHolder.txn());
    }
    return record == null
        ? Optional.empty()
        : Optional.of(
            record.isCommitted() ? Refusal.committed(record.committed()) : Refusal.ROLLED_BACK);
  }

  @Override
  public boolean addsData() {
    return what.addsData();
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {
    what.addLeased(to);
  }

  @Override
  public int weight() {
    return 96 + lockHolder.primary().length() + what.weight() + Ranges.weight(spans);
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.PREWRITE);
    LockCodec.write(out, lockHolder);
    what.write(out);
    Ranges.write(out, spans);
  }
}
