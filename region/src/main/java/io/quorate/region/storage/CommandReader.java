package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.model.KeyRange;
import io.quorate.region.command.ApplyPosition;
import io.quorate.region.command.Command;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Result;
import io.quorate.region.mvcc.KeyCursor;
import io.quorate.region.mvcc.VersionSource;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.transaction.TxnKeyError;
import java.util.Optional;

/**
 * Evaluates commands on the applied state of a region, outside of apply, and writes nothing.
 * Thread-safe. Blocks on disk I/O.
 *
 * @hidden
 */
@Internal
public final class CommandReader {
  private final RegionStore region;
  private final VersionSource versions;
  private final StoreDatabase database;

  CommandReader(RegionStore region, VersionSource versions, StoreDatabase database) {
    this.database = database;
    this.region = region;
    this.versions = versions;
  }

  /**
   * Evaluates a command as a read, see {@link ReadEvaluator#tryReadOnly}.
   *
   * @param resultBytes see {@link RegionView#resultBudget}
   */
  public Optional<Outcome> tryReadOnly(
      Command command, long current, long compacted, long resultBytes) {
    return ReadEvaluator.tryReadOnly(view(current, compacted, resultBytes), command);
  }

  /**
   * Reads the outcome of a command that was applied at the revision. The caller must check
   * afterwards that the GC safe point has not passed what it has read.
   */
  public Outcome replay(Command command, long revision, long resultBytes) {
    ApplyPosition applied = new ApplyPosition(region.appliedIndex(), revision);
    return LoggedCommand.replay(command, view(revision, 0, resultBytes), applied)
        .outcome();
  }

  /**
   * Returns the {@link DeletionCost} that a command would have now, or any number above the limit.
   */
  public long deletionCost(Command command, long limit) {
    return new DeletionCost(region, versions, database, limit).of(command);
  }

  /**
   * Returns the refusal of a command that is too large now, with this limit for its
   * {@link Result#heapBytes}. Stops reading at the limit.
   */
  public Optional<Refusal> checkSize(Command command, long limit) {
    ApplyPosition next = new ApplyPosition(region.appliedIndex(), Long.MAX_VALUE - 1);
    RevisionView view =
        new RevisionView(region.state(), versions, next.revision(), 0, region.leases(), 0, limit);
    return LoggedCommand.replay(command, view, next).outcome() instanceof Outcome.Refused refused
            && refused.refusal().txnKeyError() instanceof TxnKeyError.TooLarge
        ? Optional.of(refused.refusal())
        : Optional.empty();
  }

  /** Returns whether the range has more than this many live keys now. */
  public boolean hasMoreKeys(KeyRange range, long keys) {
    long live = 0;
    try (KeyCursor scan = versions.keyCursor(range, VersionSource.NEWEST, /* values= */ false)) {
      while (live <= keys && scan.next()) {
        live += scan.isLive() ? 1 : 0;
      }
    }
    return live > keys;
  }

  private RevisionView view(long revision, long compacted, long resultBytes) {
    return new RevisionView(
        region.state(),
        versions,
        revision,
        compacted,
        region.leases(),
        resultBytes,
        Long.MAX_VALUE);
  }
}
