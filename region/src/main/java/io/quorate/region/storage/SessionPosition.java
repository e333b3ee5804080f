package io.quorate.region.storage;

import io.quorate.model.RegionId;
import io.quorate.raft.LogEntry;
import io.quorate.raft.storage.WriteBatchEncoder;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.storage.column.StoreDatabase;
import io.quorate.region.storage.format.RegionMeta;
import org.jspecify.annotations.Nullable;

/**
 * How far an {@link ApplySession} has come in the log, and the records that say so. Not
 * thread-safe.
 */
final class SessionPosition {
  private final RegionId region;
  private long index;
  private long term;
  private long lastRevision;
  private int commands;

  /** Whether an earlier session has stored a partly applied entry. */
  private final boolean resumed;

  /** The entry that this session has begun and not completed. */
  private @Nullable LogEntry begun;

  SessionPosition(RegionId region, RegionMeta.Position before) {
    this.region = region;
    this.index = before.index();
    this.term = before.term();
    this.lastRevision = before.lastRevision();
    this.resumed = before.isInsideEntry();
  }

  /** @throws IllegalStateException if the entry was already applied */
  void requireNew(long entryIndex) {
    if (entryIndex <= index) {
      throw new IllegalStateException(
          "region " + region + " cannot apply log entry " + entryIndex + " after " + index);
    }
  }

  /** Called after the last command of an entry. */
  void complete(long entryIndex, long entryTerm) {
    index = entryIndex;
    term = entryTerm;
    commands = 0;
    begun = null;
  }

  /**
   * Called if the session ends inside an entry, of which it has applied the commands from
   * {@code from} to {@code until}.
   */
  void pause(LogEntry entry, int from, int until) {
    index = entry.index() - 1;
    commands = until;
    begun = from == 0 ? entry : null;
  }

  /** Called after each command. */
  void advance(LoggedCommand command, Outcome outcome) {
    // A response shows the state at its revision, so no later command may be applied at or below
    // it. A transaction commits at its own revision, which may be smaller than the last one. If
    // it is greater, it was still assigned before the revisions of all later commands.
    if (outcome instanceof Outcome.Done done) {
      lastRevision = Math.max(lastRevision, Math.max(command.revision(), done.revision()));
    } else if (outcome instanceof Outcome.Forgotten forgotten) {
      // Replicas of older builds can still repeat the response of a write at the GC safe point.
      lastRevision = Math.max(lastRevision, forgotten.newest());
    }
  }

  long lastRevision() {
    return lastRevision;
  }

  RegionMeta.Position get() {
    return new RegionMeta.Position(index, term, lastRevision, commands);
  }

  /**
   * Adds the position. Inside an entry it needs the entry too, which the log might not deliver
   * again.
   */
  void write(StoreDatabase database, WriteBatchEncoder batch) {
    if (begun != null) {
      batch.put(
          database.metaId(),
          RegionMeta.key(RegionMeta.PARTIAL_ENTRY, region),
          RegionMeta.partialEntry(begun));
    } else if (resumed && commands == 0) {
      batch.delete(database.metaId(), RegionMeta.key(RegionMeta.PARTIAL_ENTRY, region));
    }
    batch.put(
        database.metaId(), RegionMeta.key(RegionMeta.APPLIED, region), RegionMeta.position(get()));
  }
}
