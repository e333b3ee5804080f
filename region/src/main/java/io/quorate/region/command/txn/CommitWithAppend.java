package io.quorate.region.command.txn;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.command.Append;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.ApplyResult;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.RegionView;
import io.quorate.region.command.TransactionCommand;
import io.quorate.region.mvcc.ByteWriter;
import io.quorate.region.mvcc.Version;
import io.quorate.region.transaction.Ranges;
import io.quorate.region.transaction.WriteLock;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Commits a transaction at its primary key and writes its append. The key of the append depends on
 * the commit revision, so it cannot be locked before. Instead the commit takes a new revision of
 * this region, as a put does: reads and watches of the region wait for it in the same way.
 *
 * @param commit its revision is ignored
 * @param append starts at the primary key
 * @param sub position of the append among the writes of the transaction
 */
public record CommitWithAppend(PrimaryTxnCommand.Commit commit, Append append, int sub)
    implements TransactionCommand {

  @Override
  public boolean needsRevision() {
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
    append.addWritten(to);
  }

  @Override
  public long claims() {
    return 0;
  }

  @Override
  public ApplyResult apply(RegionView view, ApplyPosition applyPosition) {
    long revision = applyPosition.revision();
    WriteLock primary = view.locks().write(commit.key());
    ApplyResult committed = new PrimaryTxnCommand.Commit(
            commit.txn(), commit.key(), revision, commit.ranges())
        .apply(view, applyPosition);
    if (primary == null
        || primary.isShared()
        || !primary.txn().equals(commit.txn())
        || view.locks().record(commit.key(), commit.txn()) != null) {
      // The transaction was decided before.
      return committed;
    }
    TxnAppend entry = new TxnAppend(append, sub);
    if (entry.isBlocked(view, commit.txn(), revision)) {
      // A refusal alone would let the coordinator roll back while a copy of this request can still
      // commit.
      ApplyResult rolledBack = new PrimaryTxnCommand.RollBack(
              commit.txn(), primary.lockHolder().start(), commit.key(), withoutSharedLocks(view))
          .apply(view, applyPosition);
      return ApplyResult.ofLocks(rolledBack.locks(), new Outcome.Refused(Refusal.ROLLED_BACK));
    }
    Version newest = view.head(append.key(revision));
    if (revision < primary.minCommit() || revision <= newest.modRevision()) {
      return new ApplyResult(
          List.of(),
          new Outcome.RevisionTooLow(Math.max(primary.minCommit() - 1, newest.modRevision())));
    }
    return entry.addTo(committed, newest, revision);
  }

  /**
   * A refusal writes no version, as the release of a shared lock may. The coordinator releases it.
   */
  private List<KeyRange> withoutSharedLocks(RegionView view) {
    return commit.ranges().stream()
        .filter(range ->
            view.locks().writesOf(commit.txn(), range).stream().noneMatch(WriteLock::isShared))
        .toList();
  }

  /** The commit must pass, although it adds one key: it releases the locks of the transaction. */
  @Override
  public boolean addsData() {
    return false;
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

  @Override
  public int weight() {
    return commit.weight() + 48 + 2 * append.from().length() + append.value().length();
  }

  @Override
  public void write(ByteWriter out) {
    out.putByte(TransactionCodec.COMMIT_WITH_APPEND);
    commit.txn().write(out);
    Ranges.write(out.putBytes(commit.key()), commit.ranges());
    append.write(out);
    out.putVarint(sub);
  }
}
