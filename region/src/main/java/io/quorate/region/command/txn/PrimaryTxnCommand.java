package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnRecord;
import io.quorate.region.transaction.WriteLock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command that decides a transaction at its primary key. Only the first decision counts. */
public sealed interface PrimaryTxnCommand
    extends TransactionCommand, OperationProperties.WithoutData {
  TxnId txn();

  /** Returns the primary key. */
  Bytes key();

  @Override
  default boolean within(KeyRange range) {
    return range.contains(key()) && Ranges.within(reaches(), range);
  }

  @Override
  default List<Bytes> routes() {
    return List.of(key());
  }

  @Override
  default int weight() {
    return 64 + key().length() + Ranges.weight(reaches());
  }

  /** Returns the transaction's exclusive lock on the key; null if it holds none. */
  private static @Nullable WriteLock lockOf(RegionView view, PrimaryTxnCommand what) {
    WriteLock lock = view.locks().write(what.key());
    return lock != null && !lock.isShared() && lock.txn().equals(what.txn()) ? lock : null;
  }

  private static List<KeyRange> with(Bytes key, List<KeyRange> ranges) {
    List<KeyRange> all = new ArrayList<>(ranges.size() + 1);
    all.add(KeyRange.single(key));
    all.addAll(ranges);
    return all;
  }

  /** Returns the spans of a rollback record. Without any it is {@link TxnRecord#isFence}. */
  private static List<KeyRange> rolledBackSpans(RegionView view, PrimaryTxnCommand what) {
    WriteLock lock = lockOf(view, what);
    if (lock == null) {
      return List.of();
    }
    boolean proves = lock.isPrimary() && view.ruleVersion() >= LogCommands.LATE_MESSAGE_RULES;
    return proves && lock.spans().isEmpty() ? List.of(lock.range()) : lock.spans();
  }

  /** Rolls back, and adds a rollback record that refuses late requests of the transaction. */
  private static ApplyResult rollBack(
      RegionView view, PrimaryTxnCommand what, long start, List<KeyRange> ranges, Outcome done) {
    Release release = new Release(view);
    release.rollBack(what.txn(), with(what.key(), ranges), what.key());
    // A repeated rollback finds no lock, and would turn the record of the first one into a fence.
    if (view.ruleVersion() < LogCommands.LATE_MESSAGE_RULES
        || view.locks().record(what.key(), what.txn()) == null) {
      TxnRecord mark = new TxnRecord(what.key(), what.txn(), start, 0, rolledBackSpans(view, what));
      RollbackRecords.add(view.locks(), mark).forEach(release::add);
    }
    return release.result(done);
  }

  /**
   * Commits the transaction, at the request of its coordinator.
   *
   * @param ranges other ranges in this region with locks of the transaction
   */
  record Commit(TxnId txn, Bytes key, long revision, List<KeyRange> ranges)
      implements PrimaryTxnCommand {
    public Commit {
      ranges = List.copyOf(ranges);
    }

    @Override
    public List<KeyRange> reaches() {
      return ranges;
    }

    @Override
    public long claims() {
      return revision;
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      TxnRecord record = view.locks().record(key, txn);
      if (record != null) {
        return record.isCommitted()
            ? new ApplyResult(
                List.of(), new Outcome.Done(0, new Result.Committed(record.committed())))
            : ApplyResult.refused(record.isFence() ? Refusal.TXN_UNKNOWN : Refusal.ROLLED_BACK);
      }
      WriteLock lock = lockOf(view, this);
      if (lock == null) {
        return ApplyResult.refused(Refusal.TXN_UNKNOWN);
      }
      if (revision < lock.minCommit()) {
        return ApplyResult.refused(Refusal.commitTooLow(lock.minCommit()));
      }
      Release release = new Release(view);
      release.commit(txn, revision, with(key, ranges), key);
      TxnRecord created =
          new TxnRecord(key, txn, lock.lockHolder().start(), revision, lock.spans());
      release.add(new LockChange.Decision(key, txn, created));
      return release.result(new Outcome.Done(revision, new Result.Committed(revision)));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(TransactionCodec.COMMIT);
      txn.write(out);
      out.putBytes(key).putVarint(revision);
      Ranges.write(out, ranges);
    }
  }

  /**
   * Rolls the transaction back, at the request of its coordinator. At a key other than the primary
   * it decides nothing, but refuses late prewrites.
   *
   * @param ranges other ranges in this region with locks of the transaction
   */
  record RollBack(TxnId txn, long start, Bytes key, List<KeyRange> ranges)
      implements PrimaryTxnCommand {
    public RollBack {
      ranges = List.copyOf(ranges);
    }

    @Override
    public List<KeyRange> reaches() {
      return ranges;
    }

    @Override
    public long claims() {
      return start;
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      TxnRecord record = view.locks().record(key, txn);
      return record != null && record.isCommitted()
          ? ApplyResult.refused(Refusal.committed(record.committed()))
          : rollBack(view, this, start, ranges, new Outcome.Done(0, Result.RolledBack.DONE));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(TransactionCodec.ROLL_BACK);
      txn.write(out);
      out.putVarint(start).putBytes(key);
      Ranges.write(out, ranges);
    }
  }

  /**
   * Rolls the transaction back if it is not decided yet. Proposed by the leader when the
   * coordinator seems to be dead.
   */
  record Abandon(TxnId txn, long start, Bytes key) implements PrimaryTxnCommand {

    @Override
    public List<KeyRange> reaches() {
      return List.of();
    }

    @Override
    public long claims() {
      return start;
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      TxnRecord record = view.locks().record(key, txn);
      if (record != null) {
        return new ApplyResult(List.of(), new Outcome.Done(0, Result.TxnState.of(record)));
      }
      Result state =
          new Result.TxnState(Result.TxnState.Kind.ROLLED_BACK, 0, rolledBackSpans(view, this));
      return rollBack(view, this, start, List.of(), new Outcome.Done(0, state));
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(TransactionCodec.ABANDON);
      txn.write(out);
      out.putVarint(start).putBytes(key);
    }
  }

  /**
   * Raises the least commit revision of an undecided transaction, so that a read at the given
   * revision can continue.
   */
  record Push(TxnId txn, Bytes key, long above) implements PrimaryTxnCommand {

    @Override
    public List<KeyRange> reaches() {
      return List.of();
    }

    @Override
    public long claims() {
      return above;
    }

    @Override
    public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
      TxnRecord record = view.locks().record(key, txn);
      if (record != null) {
        return new ApplyResult(List.of(), new Outcome.Done(0, Result.TxnState.of(record)));
      }
      WriteLock lock = lockOf(view, this);
      if (lock == null) {
        return new ApplyResult(List.of(), new Outcome.Done(0, Result.TxnState.ABSENT));
      }
      WriteLock pushed = lock.pushed(above + 1);
      Outcome done = new Outcome.Done(
          0, new Result.TxnState(Result.TxnState.Kind.LIVE, pushed.minCommit(), lock.spans()));
      return pushed.equals(lock)
          ? new ApplyResult(List.of(), done)
          : ApplyResult.ofLocks(List.of(LockChange.held(pushed)), done);
    }

    @Override
    public void write(ByteWriter out) {
      out.putByte(TransactionCodec.PUSH);
      txn.write(out);
      out.putBytes(key).putVarint(above);
    }
  }
}
