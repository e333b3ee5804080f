package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.Result;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockHolder;
import io.quorate.region.transaction.ReadWriteSet;
import io.quorate.region.transaction.TxnId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Commits a transaction whose keys are all in this region. One entry checks it against its start
 * revision and writes its keys, without locks.
 */
public record OnePhaseCommit(TxnId txn, long start, ReadWriteSet what)
    implements TransactionCommand {
  @Override
  public boolean needsRevision() {
    return true;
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
    return what.reads();
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    what.addWritten(to);
  }

  @Override
  public long claims() {
    return start;
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    Optional<Refusal> refusal =
        Prewrite.check(view, new LockHolder(txn, start, Bytes.EMPTY, 0), what, Set.of());
    if (refusal.isPresent()) {
      return ApplyResult.refused(refusal.get());
    }
    Release writes = new Release(view);
    for (ReadWriteSet.Write write : what.writes()) {
      Version newest = view.head(write.key());
      if (newest.modRevision() >= applyPosition.revision()) {
        return new ApplyResult(List.of(), new Outcome.RevisionTooLow(newest.modRevision()));
      }
      writes.write(write.key(), write.evaluate(view), newest, applyPosition.revision());
    }
    return new ApplyResult(
        writes.mutations(),
        writes.leases(),
        List.of(),
        new Outcome.Done(applyPosition.revision(), Result.Prewritten.DONE));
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
    return 64 + what.weight();
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.WRITE_AT_ONCE);
    txn.write(out);
    out.putVarint(start);
    what.write(out);
  }
}
