package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.OperationProperties;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteReader;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.WriteLock;
import java.util.List;

/**
 * One step of a committed range deletion: writes the tombstones of some keys from any key of a
 * range lock on. The keys before and behind them stay locked. Changes nothing if the transaction
 * has no range lock on that key any more. Only a region's leader creates this command.
 *
 * @param revision commit revision of the transaction
 * @param sub position of the first live key at or after {@code from} among the writes of the
 *     transaction
 * @param maxKeys maximum number of tombstones
 */
public record DeleteLockedKeys(TxnId txn, long revision, Bytes from, int sub, int maxKeys)
    implements TransactionCommand, OperationProperties.WithoutData {
  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Release release = new Release(view);
    WriteLock lock = view.locks().write(from);
    if (lock != null && isDeletedBy(lock)) {
      if (!lock.key().equals(from)) {
        KeyRange before = new KeyRange(lock.key(), from);
        release.add(LockChange.held(RangeLocks.part(lock, before, lock.intent().sub(), revision)));
      }
      KeyRange rest = new KeyRange(from, lock.range().end());
      release.deleteSome(RangeLocks.part(lock, rest, sub, revision), revision, maxKeys);
    }
    // The transaction may have further locks. The ResolveLocks that finds no range lock ends it.
    return release.result(new Outcome.Done(
        release.mutations().isEmpty() ? 0 : revision,
        new Result.Released(release.count(), /* more= */ true)));
  }

  private boolean isDeletedBy(WriteLock lock) {
    return lock.isRange()
        && lock.txn().equals(txn)
        && (lock.isCommittedDeletion()
            ? revision == lock.minCommit()
            : revision >= lock.minCommit());
  }

  @Override
  public boolean within(KeyRange range) {
    return range.contains(from);
  }

  @Override
  public List<Bytes> routes() {
    return List.of(from);
  }

  @Override
  public List<KeyRange> reaches() {
    return List.of();
  }

  @Override
  public long claims() {
    return revision;
  }

  @Override
  public int weight() {
    return 64 + from.length();
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.DELETE_LOCKED_KEYS);
    txn.write(out);
    out.putVarint(revision).putBytes(from).putVarint(sub).putVarint(maxKeys);
  }

  static DeleteLockedKeys read(ByteReader in) {
    return new DeleteLockedKeys(
        TxnId.read(in), in.takeVarint(), in.takeBytes(), (int) in.takeVarint(), (int)
            in.takeVarint());
  }
}
