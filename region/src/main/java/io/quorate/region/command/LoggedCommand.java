package io.quorate.region.command;

import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import io.quorate.region.mvcc.KeyCursor;
import java.util.List;
import java.util.Optional;

/**
 * A command as stored in the log.
 *
 * @param revision revision of the command; 0 if it takes none
 * @param epochVersion version of the region epoch for which it was proposed
 * @param idempotencyKey idempotency key
 * @param command the command
 */
public record LoggedCommand(
    long revision, long epochVersion, IdempotencyKey idempotencyKey, Command command) {
  /**
   * Applies the command if its epoch, key range and revision are valid. Otherwise returns the
   * reason. Deterministic: every replica gets the same result.
   */
  public ApplyResult apply(RegionView view, long index) {
    if (view.isFrozen()
        || view.descriptor().epoch().version() != epochVersion
        || !command.within(view.descriptor().range())) {
      return new ApplyResult(List.of(), new Outcome.EpochMismatch(view.descriptor()));
    }
    if (!needsRevision(command)) {
      return command.apply(view, new ApplyPosition(index, 0));
    }
    long newest = Math.max(view.lastRevision(), view.gcSafePoint() - 1);
    if (revision <= newest) {
      return new ApplyResult(List.of(), new Outcome.RevisionTooLow(newest));
    }
    if (!idempotencyKey.isPresent()) {
      return unlessLocked(view, index);
    }
    return dedupe(view, index)
        .orElseGet(() -> unlessLocked(view, index).withIdempotencyKey(idempotencyKey));
  }

  private ApplyResult unlessLocked(RegionView view, long index) {
    if (!view.locks().isEmpty() && !checksLocks(command)) {
      Optional<Refusal> locked = LockConflicts.of(view.locks(), command);
      if (locked.isPresent()) {
        return ApplyResult.refused(locked.get());
      }
    }
    return command.apply(view, new ApplyPosition(index, revision));
  }

  /**
   * Returns a result if the command must not be executed: it was already applied, or its
   * idempotency key has expired.
   */
  private Optional<ApplyResult> dedupe(RegionView view, long index) {
    // The key names a revision that was not assigned when the write was sent. A later search would
    // start above the versions that the write creates.
    boolean predicted = idempotencyKey.after() >= revision;
    if (predicted || idempotencyKey.isExpired(view.gcSafePoint(), view.lastRevision())) {
      return Optional.of(new ApplyResult(List.of(), new Outcome.Forgotten(view.lastRevision())));
    }
    return view.past().find(idempotencyKey, command).map(past -> replayResponse(view, index, past));
  }

  /**
   * Returns the response of the first execution, by applying the command to the state that the
   * first execution saw.
   */
  private ApplyResult replayResponse(RegionView view, long index, DedupeResult past) {
    if (past.refusal().isPresent()) {
      return ApplyResult.refused(past.refusal().get());
    }
    if (past.changed() && past.revision() <= view.gcSafePoint()) {
      // Garbage collection may have removed what the first execution replaced.
      return new ApplyResult(List.of(), new Outcome.Forgotten(revision));
    }
    ApplyResult before = replay(command, view, new ApplyPosition(index, past.revision()));
    boolean same = before.outcome() instanceof Outcome.Done && before.writes() == past.changed();
    if (same && !wasWritten(before, view, past.revision())) {
      // The key was used for another command. Unlike the first one, that one was checked against
      // no lock, so its result could also miss a transaction that commits below the revision.
      return new ApplyResult(List.of(), new Outcome.Forgotten(revision));
    }
    // The outcome may differ: a read in the command may name a revision that was compacted since.
    return new ApplyResult(
        List.of(), same ? before.outcome() : new Outcome.Forgotten(view.lastRevision()));
  }

  /** Returns whether the region has the changes of a repeated command at its first revision. */
  private static boolean wasWritten(ApplyResult repeated, RegionView view, long first) {
    // Restored versions have earlier revisions.
    return repeated.mutations().stream()
            .filter(mutation -> mutation.version().modRevision() == first)
            .allMatch(mutation -> view.at(mutation.key(), first).modRevision() == first)
        && repeated.deletions().stream()
            .allMatch(
                deletion -> deletion.isOfLease() || wasEmptied(deletion.range(), view, first));
  }

  private static boolean wasEmptied(KeyRange range, RegionView view, long at) {
    try (KeyCursor scan = view.keyCursor(range, at, /* values= */ false)) {
      while (scan.next()) {
        if (scan.isLive() && scan.version().modRevision() < at) {
          return false;
        }
      }
    }
    return true;
  }

  /**
   * Evaluates an applied command again on the state that it saw. Its revision must be above the GC
   * safe point.
   */
  public static ApplyResult replay(Command command, RegionView now, ApplyPosition applied) {
    return command.apply(new HistoricalRegionView(now, applied.revision()), applied);
  }

  /**
   * Returns whether a dedupe record must be written: the outcome is final although nothing was
   * written, and an earlier attempt may still arrive. A missing lease or a lock is not final, since
   * both can change. A moved append continues in the next region.
   */
  public boolean needsDedupeRecord(ApplyResult applyResult) {
    if (!idempotencyKey.isPresent() || !idempotencyKey.repeated() || applyResult.writes()) {
      return false;
    }
    return applyResult.outcome() instanceof Outcome.Done
        || (applyResult.outcome() instanceof Outcome.Refused refused
            && refused.refusal().code() != RefusalCode.LEASE_NOT_FOUND
            && refused.refusal().code() != RefusalCode.SEQUENCE_MOVED
            && refused.refusal().code() != RefusalCode.LOCKED);
  }

  /** Returns whether the command takes a new revision. */
  public static boolean needsRevision(Command command) {
    return !(command instanceof TransactionCommand transaction) || transaction.needsRevision();
  }

  /** Returns whether the command checks locks itself. */
  private static boolean checksLocks(Command command) {
    return command instanceof TransactionCommand
        || command instanceof LeaseCommand
        || command instanceof Append;
  }
}
