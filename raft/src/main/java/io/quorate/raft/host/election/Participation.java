package io.quorate.raft.host.election;

import com.alipay.sofa.jraft.entity.LogId;
import io.quorate.raft.GroupId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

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

  private final Map<GroupId, LogId> requiredLogs = new ConcurrentHashMap<>();

  /** Refuses all candidates of the group whose log ends before this entry. */
  public void setRequiredLog(GroupId group, long term, long index) {
    requiredLogs.put(group, new LogId(index, term));
  }

  /** Returns whether a candidate whose log ends with this entry may receive a vote. */
  public boolean mayElect(GroupId group, long term, long index) {
    LogId required = requiredLogs.get(group);
    return required == null || new LogId(index, term).compareTo(required) >= 0;
  }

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
