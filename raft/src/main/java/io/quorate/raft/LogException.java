package io.quorate.raft;

/**
 * A proposal, ReadIndex or membership change failed. The kind says whether it may still take
 * effect. Has no stack trace.
 */
public final class LogException extends RuntimeException {
  /** What is known about the outcome. */
  public enum Kind {
    /**
     * Certainly not done: this replica is not the leader, or its leadership could not be confirmed.
     */
    NOT_LEADER,
    /** Certainly not done: the expected term has ended. */
    STALE_TERM,
    /** Certainly not done: a bounded queue is full. */
    BUSY,
    /** Certainly not done: the group or host has stopped or failed, or the request is invalid. */
    REFUSED,
    /** Outcome unknown: the entry was proposed and may be applied now, later or never. */
    INDETERMINATE
  }

  private final Kind kind;

  public LogException(Kind kind, String message) {
    super(message, null, false, false);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
