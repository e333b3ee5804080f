package io.quorate.raft.host.election;

/**
 * Limits the part that the replicas of a host take in their groups. To the other replicas, a
 * limited one looks like one that is down. Thread-safe.
 *
 * <p>The limits apply to messages and not to jraft's nodes, because a node may hold its lock while
 * it waits for the disk.
 */
public final class Participation {
  private volatile boolean stalled;

  /** While the host abstains: the lowest term whose leader it follows. Otherwise 0. */
  private volatile long minTerm;

  public void setStalled(boolean diskStalled) {
    stalled = diskStalled;
  }

  public void abstain(long lowestTerm) {
    minTerm = lowestTerm;
  }

  public void endAbstention() {
    minTerm = 0;
  }

  public boolean isStalled() {
    return stalled;
  }

  /** Returns whether replicas may vote, start elections and send the messages of a leader. */
  public boolean isFull() {
    return !stalled && minTerm == 0;
  }

  /** Returns whether replicas may acknowledge a leader of this term. */
  public boolean follows(long term) {
    return !stalled && term >= minTerm;
  }

  /** Returns why a message is refused. */
  public String reason() {
    return stalled
        ? "the disk of this store is stalled"
        : "this store is catching up after a loss of data";
  }
}
