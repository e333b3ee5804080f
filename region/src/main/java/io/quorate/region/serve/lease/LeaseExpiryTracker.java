package io.quorate.region.serve.lease;

import io.quorate.model.KeyRange;
import io.quorate.region.command.lease.LeaseOwnerCommand;
import io.quorate.region.lease.LeaseConfig;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.lease.LeaseTimesMessage.Remaining;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the deadlines of the leases that a region owns, at the region's leader. A lease never
 * expires early. It expires late only by the time that a change of leader adds. Pure: the time is
 * an argument, in nanoseconds of one monotonic clock. Not thread-safe.
 *
 * <p>An expired lease stays expired. Its revocation may already be in the log, so no later
 * keep-alive may succeed. If the log may contain a checkpoint of the remaining time, the checkpoint
 * must be removed before a keep-alive succeeds, since the next leader would use it.
 */
public final class LeaseExpiryTracker {
  private static final long MILLIS = 1_000_000;
  private static final long NEVER = Long.MAX_VALUE;

  /** After an outage a client needs no more than this to connect, log in and send a keep-alive. */
  private static final long AFTER_OUTAGE_SECONDS_MAX = 30;

  /** Fewer obsolete timers are not worth a pass over all timers. */
  private static final int OBSOLETE_TIMERS_MIN = 16;

  /** Result of a keep-alive. */
  public enum Renewal {
    RENEWED,
    /** The lease does not exist or is being revoked. */
    GONE,
    /** Nothing has changed. The caller must first propose a checkpoint, or the removal of one. */
    CLEAR_CHECKPOINT,
    /** Not renewed. The lease has expired, or a proposal about its checkpoint is in progress. */
    LATER
  }

  /** Proposals that are due: revocations and checkpoints. */
  public record Step(List<LeaseRecord> expired, List<LeaseOwnerCommand.Checkpoint.Entry> entries) {}

  private enum State {
    LIVE,
    EXPIRED,
    REVOKING
  }

  private static final class Entry {
    LeaseRecord lease;
    State state;
    long deadline;
    long checkpointAt = NEVER;
    /** Whether the log may contain a checkpoint of the remaining time. */
    boolean checkpointed;
    /** Whether a proposal about the checkpoint is in progress. */
    boolean checkpointing;
    /** Whether the revocation has been proposed. */
    boolean proposed;

    long retryAt;
    /** When the lease's timer fires. Timers with another time are obsolete. */
    long timerAt;

    boolean forgotten;
    /** Whether the deadline is only an upper bound for that of the previous leader. */
    boolean inherited;

    Entry(LeaseRecord lease, State state) {
      this.lease = lease;
      this.state = state;
    }

    long next() {
      return switch (state) {
        case LIVE -> Math.min(deadline, checkpointAt);
        case EXPIRED -> proposed ? NEVER : retryAt;
        case REVOKING -> NEVER;
      };
    }
  }

  private record Timer(long at, Entry entry) {
    boolean isObsolete() {
      return entry.forgotten || at != entry.timerAt;
    }
  }

  private final LeaseConfig config;
  private final long origin;

  /** The latest time at which the cluster may have refused keep-alives. */
  private long outage = Long.MIN_VALUE;

  private final Map<Long, Entry> leases = new HashMap<>();
  /**
   * One timer per lease with a deadline. A timer may fire early, since a keep-alive extends the
   * deadline without a new timer.
   */
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::at));

  public LeaseExpiryTracker(LeaseConfig config, long now) {
    this.config = config;
    this.origin = now;
  }

  private long lowerBound(long now) {
    return (now - origin) / MILLIS;
  }

  private long ceil(long now) {
    return (now - origin + MILLIS - 1) / MILLIS;
  }

  /**
   * Adds a lease that another leader has tracked. It gets the remaining time of its checkpoint, or
   * its full TTL, and a grace period.
   */
  public void inherit(LeaseRecord lease, long now) {
    if (!leases.containsKey(lease.id())) {
      add(lease, now, config.grace().toMillis()).inherited = true;
    }
  }

  /**
   * Records that keep-alives may have failed until this time. Every live lease then gets time for
   * another one.
   */
  public void onOutage(long until) {
    outage = Math.max(outage, ceil(until));
  }

  private long extendedDeadline(Entry entry) {
    return entry.state == State.LIVE
        ? Math.max(
            entry.deadline, outage + 1000 * Math.min(entry.lease.ttl(), AFTER_OUTAGE_SECONDS_MAX))
        : entry.deadline;
  }

  /**
   * Returns the times for the next leader. It omits a lease with a proposal in progress, which may
   * still extend it.
   */
  List<Remaining> remainingTimes(long now) {
    return leases.values().stream()
        .filter(entry -> entry.state != State.REVOKING && !entry.checkpointing)
        .map(entry -> new Remaining(
            entry.lease.id(),
            entry.lease.grantRevision(),
            Math.max(0, extendedDeadline(entry) - lowerBound(now))))
        .toList();
  }

  /**
   * Gives an inherited lease the time that it had at the previous leader, unless it was renewed
   * here.
   */
  void shorten(Remaining time, long now) {
    Entry entry = find(time.id(), time.grantRevision());
    long deadline = ceil(now) + time.millis();
    if (entry != null && entry.inherited && deadline < entry.deadline) {
      entry.deadline = deadline;
      if (entry.next() < entry.timerAt) {
        schedule(entry);
      }
    }
  }

  /** Called when the log has granted a lease or changed its record. */
  public void learn(LeaseRecord lease, long now) {
    Entry known = leases.get(lease.id());
    if (known == null || known.lease.grantRevision() != lease.grantRevision()) {
      forget(lease.id());
      add(lease, now, 0);
      return;
    }
    known.lease = lease;
    known.checkpointed |= lease.remaining() > 0;
    if (lease.revoking()) {
      known.state = State.REVOKING;
    }
  }

  private Entry add(LeaseRecord lease, long now, long grace) {
    Entry entry = new Entry(lease, lease.revoking() ? State.REVOKING : State.LIVE);
    long seconds = lease.remaining() > 0 ? lease.remaining() : lease.ttl();
    entry.deadline = ceil(now) + 1000 * seconds + grace;
    entry.checkpointed = lease.remaining() > 0;
    entry.checkpointAt = nextCheckpoint(lease, ceil(now));
    leases.put(lease.id(), entry);
    schedule(entry);
    return entry;
  }

  private long nextCheckpoint(LeaseRecord lease, long now) {
    long every = config.checkpointEvery().toMillis();
    return 1000 * lease.ttl() > every ? now + every : NEVER;
  }

  private void schedule(Entry entry) {
    entry.timerAt = entry.next();
    if (entry.timerAt != NEVER) {
      timers.add(new Timer(entry.timerAt, entry));
      dropObsoleteTimers();
    }
  }

  /** An obsolete timer keeps its lease on the heap until it is due, which may take minutes. */
  private void dropObsoleteTimers() {
    if (timers.size() > leases.size() + Math.max(OBSOLETE_TIMERS_MIN, leases.size() / 4)) {
      timers.removeIf(Timer::isObsolete);
    }
  }

  int timerCount() {
    return timers.size();
  }

  /** Removes a lease that no longer exists. */
  public void forget(long id) {
    Entry entry = leases.remove(id);
    if (entry != null) {
      entry.forgotten = true;
      dropObsoleteTimers();
    }
  }

  /** Removes the leases that another region owns now. */
  public void retain(KeyRange range) {
    for (Long id : List.copyOf(leases.keySet())) {
      if (!LeaseRecord.isOwnedBy(range, id)) {
        forget(id);
      }
    }
  }

  /** Handles a keep-alive that has not waited in front of the region. */
  public Renewal renew(long id, long now) {
    return renew(id, now, now);
  }

  /**
   * Handles a keep-alive. The leadership must have been confirmed after the keep-alive arrived.
   *
   * @param arrived the earliest time at which the keep-alive may have reached a server
   */
  public Renewal renew(long id, long arrived, long now) {
    Entry entry = leases.get(id);
    if (entry == null || entry.state == State.REVOKING) {
      return Renewal.GONE;
    }
    if (entry.state == State.EXPIRED || entry.checkpointing) {
      return Renewal.LATER;
    }
    if (entry.checkpointed) {
      entry.checkpointing = true;
      return Renewal.CLEAR_CHECKPOINT;
    }
    // The deadline has passed, although step() has not seen it yet.
    if (entry.deadline <= lowerBound(arrived)) {
      return Renewal.LATER;
    }
    restart(entry, entry.lease.ttl(), now);
    return Renewal.RENEWED;
  }

  private void restart(Entry entry, long seconds, long now) {
    entry.inherited = false;
    entry.deadline = ceil(now) + 1000 * seconds;
    entry.checkpointAt = nextCheckpoint(entry.lease, ceil(now));
    if (entry.next() < entry.timerAt) {
      schedule(entry);
    }
  }

  /**
   * Starts to set the remaining time of a lease by a checkpoint. More than the TTL holds the lease
   * without keep-alives. Less ends such a hold, and changes no other lease. {@link #held} completes
   * it.
   *
   * @return {@link Renewal#CLEAR_CHECKPOINT} if the checkpoint is to be proposed,
   *     {@link Renewal#RENEWED} if there is nothing to change
   */
  public Renewal hold(long id, long seconds, long now) {
    Entry entry = leases.get(id);
    if (entry == null || entry.state == State.REVOKING) {
      return Renewal.GONE;
    }
    if (entry.state == State.EXPIRED || entry.checkpointing || entry.deadline <= lowerBound(now)) {
      return Renewal.LATER;
    }
    if (seconds <= entry.lease.ttl() && entry.lease.remaining() <= entry.lease.ttl()) {
      return Renewal.RENEWED;
    }
    entry.checkpointing = true;
    return Renewal.CLEAR_CHECKPOINT;
  }

  /**
   * Called when the log has the checkpoint of {@link #hold}.
   *
   * @return false if the lease has ended meanwhile
   */
  public boolean held(long id, long grantRevision, long seconds, long now) {
    Entry entry = find(id, grantRevision);
    if (entry == null) {
      return false;
    }
    entry.checkpointing = false;
    entry.checkpointed = true;
    if (entry.state != State.LIVE) {
      return false;
    }
    restart(entry, seconds, now);
    return true;
  }

  /**
   * Called when the proposal to remove a checkpoint has completed.
   *
   * @param done whether the checkpoint was removed; if false, the log may still contain it
   */
  public void onCheckpointCleared(long id, long grantRevision, boolean done) {
    Entry entry = find(id, grantRevision);
    if (entry != null) {
      entry.checkpointing = false;
      entry.checkpointed = !done;
    }
  }

  /**
   * Called when the proposal of a checkpoint has completed.
   *
   * @param mayExist whether the log may contain the checkpoint
   */
  public void onCheckpointEnded(long id, long grantRevision, boolean mayExist) {
    Entry entry = find(id, grantRevision);
    if (entry != null) {
      entry.checkpointing = false;
      entry.checkpointed |= mayExist;
    }
  }

  /**
   * Called when a proposed revocation failed or has an unknown outcome. It is proposed again after
   * a delay.
   */
  public void notEnded(long id, long grantRevision, long now) {
    Entry entry = find(id, grantRevision);
    if (entry != null && entry.state == State.EXPIRED) {
      entry.proposed = false;
      entry.retryAt = ceil(now) + config.retryAfter().toMillis();
      schedule(entry);
    }
  }

  private @Nullable Entry find(long id, long grantRevision) {
    Entry entry = leases.get(id);
    return entry != null && entry.lease.grantRevision() == grantRevision ? entry : null;
  }

  /**
   * Returns when {@link #step} has work next; empty if nothing is due in the foreseeable future.
   */
  public OptionalLong nextAt() {
    Timer first = timers.peek();
    return first == null || first.at() > Long.MAX_VALUE / MILLIS / 4
        ? OptionalLong.empty()
        : OptionalLong.of(origin + first.at() * MILLIS);
  }

  /**
   * Returns the proposals that are due.
   *
   * @param allowed maximum number of leases that may expire now; the others remain due
   */
  public Step step(long now, int allowed) {
    long time = lowerBound(now);
    List<LeaseRecord> expired = new ArrayList<>();
    List<LeaseOwnerCommand.Checkpoint.Entry> checkpoints = new ArrayList<>();
    while (!timers.isEmpty() && timers.element().at() <= time) {
      Entry entry = timers.element().entry();
      if (timers.element().isObsolete()) {
        timers.remove();
        continue;
      }
      entry.deadline = extendedDeadline(entry);
      boolean ends = entry.state == State.EXPIRED
          ? !entry.proposed && entry.retryAt <= time
          : entry.state == State.LIVE && entry.deadline <= time;
      if ((ends && expired.size() >= allowed)
          || (!ends && checkpoints.size() >= config.maxCheckpointEntries())) {
        break;
      }
      timers.remove();
      if (ends) {
        entry.state = State.EXPIRED;
        entry.proposed = true;
        expired.add(entry.lease);
        continue;
      }
      if (entry.state == State.LIVE && entry.checkpointAt <= time) {
        if (!entry.checkpointing) {
          entry.checkpointing = true;
          checkpoints.add(new LeaseOwnerCommand.Checkpoint.Entry(
              entry.lease.id(), entry.lease.grantRevision(), left(entry, time)));
        }
        entry.checkpointAt = nextCheckpoint(entry.lease, time);
      }
      schedule(entry);
    }
    return new Step(expired, checkpoints);
  }

  /**
   * Returns the remaining seconds for a checkpoint, rounded up. They never exceed the TTL or the
   * checkpoint before. Otherwise every new leader would add its grace period to that of the
   * previous one.
   */
  private static long left(Entry entry, long time) {
    long seconds = Math.max(1, (entry.deadline - time + 999) / 1000);
    return Math.min(seconds, Math.max(entry.lease.ttl(), entry.lease.remaining()));
  }

  /**
   * Returns the remaining whole seconds, rounded down: 0 between the expiry and the deletion of all
   * keys, -1 if the lease does not exist.
   */
  public long secondsLeft(long id, long now) {
    return leases.containsKey(id) ? millisLeft(id, now) / 1000 : -1;
  }

  /** Returns the remaining milliseconds, rounded down; 0 if the lease has ended. */
  long millisLeft(long id, long now) {
    Entry entry = leases.get(id);
    return entry == null || entry.state == State.REVOKING
        ? 0
        : Math.max(0, entry.deadline - ceil(now));
  }

  /** Returns the record of the lease in the log; null if this region does not own the lease. */
  public @Nullable LeaseRecord lease(long id) {
    Entry entry = leases.get(id);
    return entry == null ? null : entry.lease;
  }

  public int size() {
    return leases.size();
  }

  /** Returns the ids of all leases, in no order. */
  long[] ids() {
    return leases.keySet().stream().mapToLong(Long::longValue).toArray();
  }
}
