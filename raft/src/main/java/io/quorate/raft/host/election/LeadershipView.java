package io.quorate.raft.host.election;

import io.quorate.raft.Leadership;
import io.quorate.raft.ReplicaId;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A replica's view of its group's leader, for reads without a lock. The group's apply stage updates
 * it in the order of jraft's reports.
 */
public final class LeadershipView {
  private final ReplicaId self;
  private final LongSupplier term;
  private volatile Optional<ReplicaId> leader = Optional.empty();
  private volatile Optional<ReplicaId> lastFollowed = Optional.empty();

  /** The term in which this replica serves as the leader; 0 if it does not. */
  private volatile long leading;

  public LeadershipView(ReplicaId self, LongSupplier term) {
    this.self = self;
    this.term = term;
  }

  public Leadership now() {
    long led = leading;
    return led > 0
        ? new Leadership(led, Optional.of(self), true)
        : new Leadership(term.getAsLong(), leader, false);
  }

  /** Returns the term in which this replica serves as the leader; 0 if it does not. */
  public long leadingTerm() {
    return leading;
  }

  public Optional<ReplicaId> leader() {
    return leading > 0 ? Optional.of(self) : leader;
  }

  public void lead(long newTerm) {
    leading = newTerm;
    leader = Optional.of(self);
  }

  /** Ends the leadership. Returns the term of it, or 0. */
  public long stopLeading() {
    long led = leading;
    leading = 0;
    if (leader.equals(Optional.of(self))) {
      leader = Optional.empty();
    }
    return led;
  }

  public void follow(ReplicaId newLeader) {
    leader = Optional.of(newLeader);
    lastFollowed = leader;
  }

  /** Returns the last other leader, also if it has been silent since. */
  public Optional<ReplicaId> lastFollowed() {
    return lastFollowed;
  }

  public void clearLeader() {
    leader = Optional.empty();
  }
}
