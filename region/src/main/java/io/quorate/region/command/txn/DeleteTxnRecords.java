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
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.transaction.TxnRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Deletes the records of committed transactions that have no locks left in any region. Keeps
 * rollback records.
 */
public record DeleteTxnRecords(List<Decided> txns)
    implements TransactionCommand, OperationProperties.WithoutData {
  /** Maximum number of transactions in one command. */
  public static final int MAX = 256;

  /** A committed transaction. */
  public record Decided(TxnId txn, Bytes primary) {}

  public DeleteTxnRecords {
    txns = List.copyOf(txns);
  }

  @Override
  public boolean within(KeyRange range) {
    return txns.stream().allMatch(one -> range.contains(one.primary()));
  }

  @Override
  public List<Bytes> routes() {
    return txns.stream().map(Decided::primary).toList();
  }

  @Override
  public List<KeyRange> reaches() {
    return List.of();
  }

  @Override
  public long claims() {
    return 0;
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    List<LockChange> changes = new ArrayList<>(txns.size());
    for (Decided one : txns) {
      TxnRecord record = view.locks().record(one.primary(), one.txn());
      if (record != null && record.isCommitted()) {
        changes.add(new LockChange.Decision(one.primary(), one.txn(), null));
      }
    }
    return ApplyResult.ofLocks(changes, new Outcome.Done(0, Result.Forgotten.DONE));
  }

  @Override
  public int weight() {
    return 16 + txns.stream().mapToInt(one -> 24 + one.primary().length()).sum();
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.FORGET).putVarint(txns.size());
    for (Decided one : txns) {
      one.txn().write(out);
      out.putBytes(one.primary());
    }
  }
}
