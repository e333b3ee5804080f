package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.model.Bytes;
import io.quorate.proto.RefusalCode;
import java.util.List;

/**
 * Input of a {@link Coordinator}. Events may be late, duplicated or lost. The coordinator ignores
 * outdated ones.
 *
 * @hidden
 */
@Internal
public sealed interface CommitEvent {
  /** All keys of a part are locked. */
  record Prewritten(int part) implements CommitEvent {}

  /** A part has lock conflicts. None of its keys was locked. */
  record Locked(int part, List<ForeignLock> locks) implements CommitEvent {
    public Locked {
      locks = List.copyOf(locks);
    }
  }

  /** The conflicting locks of a part were resolved. */
  record LocksGone(int part) implements CommitEvent {}

  /** The conflicting locks of a part belong to live transactions. */
  record LocksStay(int part, List<ForeignLock> locks) implements CommitEvent {
    public LocksStay {
      locks = List.copyOf(locks);
    }
  }

  /** The wait for the conflicting locks of a part is over. */
  record PauseOver(int part) implements CommitEvent {}

  /**
   * A part cannot be locked, because something it has read has changed, or because the transaction
   * was rolled back by another one.
   *
   * @param key key that was written since the start; empty if that is not the reason
   * @param revision revision of that write; 0 if another transaction only has its turn at the key
   */
  record Conflicted(int part, Bytes key, long revision, String why) implements CommitEvent {
    public Conflicted(int part, Bytes key, String why) {
      this(part, key, 0, why);
    }
  }

  /** A part was refused because of the data or a limit. A retry would fail again. */
  record Refused(int part, RefusalCode code, String message) implements CommitEvent {}

  /** A part is no longer in one region. This request had no effect. */
  record Moved(int part, List<Part> pieces) implements CommitEvent {
    public Moved {
      pieces = List.copyOf(pieces);
    }
  }

  /** A request for a part has no response and may have been executed. */
  record Silent(int part, String why) implements CommitEvent {}

  /** PD assigned a revision. */
  record RevisionAssigned(long revision) implements CommitEvent {}

  /** PD did not assign a revision. */
  record Unstamped(String why) implements CommitEvent {}

  /** The writes of a part are committed at the revision. */
  record Committed(int part, long revision) implements CommitEvent {}

  /**
   * The primary's region reports that the transaction was rolled back. It will never be committed.
   */
  record CommitRefused(int part, String why) implements CommitEvent {}

  /** The primary's region has no record of the transaction. It was decided long ago, either way. */
  record Vanished(int part) implements CommitEvent {}

  /**
   * The primary's region refused the commit revision, because a reader has pushed the transaction
   * above it.
   *
   * @param revision refused revision
   * @param minCommit least commit revision that the region accepts
   */
  record Pushed(int part, long revision, long minCommit) implements CommitEvent {}

  /** The locks of a part are removed, and late requests cannot create them again. */
  record RolledBack(int part) implements CommitEvent {}

  /** A heartbeat is due. */
  record HeartbeatDue() implements CommitEvent {}

  /**
   * The primary's region refused the heartbeat, since another transaction has rolled this one back.
   */
  record HeartbeatRefused() implements CommitEvent {}

  /** The deadline has passed, or the client is closing. */
  record TimeUp(String why) implements CommitEvent {}
}
