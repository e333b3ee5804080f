package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.TxnRecord;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Writes the primary key of a transaction without a lock, and so commits the transaction. All its
 * other keys are locked already. Many of these commands for one key can share a log entry.
 *
 * @param commit writes only the primary key; a rollback record there refuses it
 * @param spans all ranges that the transaction has locked
 */
public record LastAgentCommit(OnePhaseCommit commit, List<KeyRange> spans)
    implements TransactionCommand {
  public LastAgentCommit {
    spans = List.copyOf(spans);
  }

  public Bytes primary() {
    return commit.what().writes().get(0).key();
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    ApplyResult written = commit.apply(view, applyPosition);
    if (!(written.outcome() instanceof Outcome.Done)) {
      return written;
    }
    TxnRecord record =
        new TxnRecord(primary(), commit.txn(), commit.start(), applyPosition.revision(), spans);
    return new ApplyResult(
        written.mutations(),
        written.leases(),
        List.of(new LockChange.Decision(primary(), commit.txn(), record)),
        written.outcome());
  }

  @Override
  public boolean isStamped() {
    return true;
  }

  @Override
  public boolean within(KeyRange range) {
    return commit.within(range);
  }

  @Override
  public List<Bytes> routes() {
    return commit.routes();
  }

  @Override
  public List<KeyRange> reaches() {
    return commit.reaches();
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    commit.addWritten(to);
  }

  @Override
  public long claims() {
    return commit.claims();
  }

  @Override
  public int featureLevel() {
    return Protocol.LAST_AGENT_COMMITS;
  }

  @Override
  public boolean addsData() {
    return commit.addsData();
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {
    commit.addLeased(to);
  }

  @Override
  public int weight() {
    return commit.weight() + Ranges.weight(spans);
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.LAST_AGENT_COMMIT);
    commit.txn().write(out);
    out.putVarint(commit.start());
    commit.what().write(out);
    Ranges.write(out, spans);
  }
}
