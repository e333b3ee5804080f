package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.LockChange;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.TxnRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Writes the hot keys of a transaction without locks, and so commits the transaction. All its other
 * keys are locked already. Many of these commands for one key can share a log entry.
 *
 * @param commit writes the primary key first; a rollback record there refuses it
 * @param spans all ranges that the transaction has locked
 * @param append written at the same revision
 */
public record LastAgentCommit(
    OnePhaseCommit commit, List<KeyRange> spans, Optional<TxnAppend> append)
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
    if (append.isPresent()) {
      long revision = applyPosition.revision();
      Bytes key = append.get().append().key(revision);
      if (append.get().isBlocked(view, commit.txn(), revision)
          || commit.routes().contains(key)) {
        // The coordinator rolls back at the primary, as after any refusal.
        return ApplyResult.refused(Refusal.ROLLED_BACK);
      }
      Version newest = view.head(key);
      if (newest.modRevision() >= revision) {
        return new ApplyResult(List.of(), new Outcome.RevisionTooLow(newest.modRevision()));
      }
      written = append.get().addTo(written, newest, revision);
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
  public boolean needsRevision() {
    return true;
  }

  @Override
  public boolean within(KeyRange range) {
    return commit.within(range)
        && append.stream().allMatch(entry -> entry.append().within(range));
  }

  @Override
  public List<Bytes> routes() {
    return Stream.concat(
            commit.routes().stream(),
            append.stream().map(entry -> entry.append().from()))
        .toList();
  }

  @Override
  public List<KeyRange> reaches() {
    return commit.reaches();
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {
    commit.addWritten(to);
    append.ifPresent(entry -> entry.append().addWritten(to));
  }

  @Override
  public long claims() {
    return commit.claims();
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
    return commit.weight()
        + Ranges.weight(spans)
        + append.map(entry -> entry.append().weight()).orElse(0);
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(
        append.isPresent()
            ? TransactionCodec.LAST_AGENT_WITH_APPEND
            : TransactionCodec.LAST_AGENT_COMMIT);
    commit.txn().write(out);
    out.putVarint(commit.start());
    commit.what().write(out);
    Ranges.write(out, spans);
    append.ifPresent(entry -> {
      entry.append().write(out);
      out.putVarint(entry.sub());
    });
  }
}
