package io.quorate.raft;

/**
 * Adds, promotes or removes one replica. A group executes one change at a time (Raft dissertation,
 * 4.1).
 *
 * @param kind type of the change
 * @param replica the affected replica
 */
public record MembershipChange(Kind kind, ReplicaId replica) {
  /**
   * The types of change. A replica move consists of adding a learner, promoting it, transferring
   * the leadership and removing the old replica.
   */
  public enum Kind {
    ADD_LEARNER,
    /** Promotes a learner that has caught up. */
    PROMOTE,
    REMOVE
  }
}
