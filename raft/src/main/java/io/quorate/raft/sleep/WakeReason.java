package io.quorate.raft.sleep;

/** Why a sleeping replica must wake. The most urgent reason is the first. */
public enum WakeReason {
  /** The leader's store is silent, has restarted, or may have lost a message. */
  LEADER_LOST,
  /** The leader's own state or the store of a member has changed. */
  GROUP_CHANGED,
  /** The replica has started, and was the last candidate of its group. */
  STARTED_AS_CANDIDATE,
  STARTED,
  /** The replica has slept for the longest time allowed. */
  REFRESH;

  /** Returns whether the replica's group probably needs its first election. */
  public boolean isStart() {
    return this == STARTED_AS_CANDIDATE || this == STARTED;
  }
}
