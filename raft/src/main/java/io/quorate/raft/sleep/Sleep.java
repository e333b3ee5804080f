package io.quorate.raft.sleep;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicaProgress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * Decides when one replica sleeps and wakes. A sleeping replica runs no timers: a leader sends no
 * heartbeats, and a follower starts no election. Thread-safe. Times are monotonic milliseconds.
 *
 * <p>An idle leader offers sleep in its heartbeats. A follower accepts and sleeps if it has the
 * whole log, or waits for the offer of a snapshot. The leader sleeps when all have accepted. Each
 * records the {@linkplain StoreLiveness epochs} of the stores that it depends on. {@link #check}
 * compares them with the current ones, so a wake-up does not depend on an event that could be
 * missed.
 *
 * <p>Sleep only delays timers. A wrong decision can delay an election, but cannot affect the safety
 * of Raft.
 */
public final class Sleep {
  /** The replica. All methods but {@link #progress} are called under a lock and must not block. */
  public interface Replica {
    void pauseTimers();

    /** Sends heartbeats now, and waits for the responses before it checks its majority. */
    void resumeAsLeader();

    /** Waits for the leader, whose store sent its last heartbeat this long ago. */
    void resumeAsFollower(long leaderSilentMillis);

    void resumeAfterStart();

    /**
     * Wakes the replica on that store. The term is one in which this replica was the leader and is
     * no longer, or 0.
     */
    void sendWakeUp(long store, long endedTerm);

    /** Returns the leader's view of the other members. */
    List<ReplicaProgress> progress();
  }

  /**
   * The times of the decisions.
   *
   * @param electionMillis time after which a silent member counts as down
   * @param idleMillis time without entries after which a leader offers sleep
   * @param refreshMillis longest sleep of a leader; a follower wakes after twice this time
   */
  public record Limits(long electionMillis, long idleMillis, long refreshMillis) {
    public static Limits of(long electionMillis) {
      return new Limits(electionMillis, 2 * electionMillis, 30 * electionMillis);
    }
  }

  /** The term of a leader and the index of its last entry. */
  public record Position(long term, long index) {}

  /**
   * The state of a replica at a check.
   *
   * @param settled present for a leader that has applied its whole log, and changes neither members
   *     nor leadership
   * @param wasCandidate whether the replica's last vote was for itself
   */
  public record Status(
      Optional<Position> settled,
      boolean hasLeader,
      boolean wasCandidate,
      List<ReplicaId> voters) {}

  private sealed interface State {}

  /** Waits for its turn to take part in the first election. */
  private record Starting(long since) implements State {}

  private record Awake() implements State {}

  private record Idle(Position at, long since) implements State {}

  private record Offering(Position at, Set<Long> accepted) implements State {}

  private record Leading(Position at, Map<Long, Long> epochs, long since) implements State {}

  private record Following(long leaderStore, long epoch, long since) implements State {}

  /** The stores whose replicas slept with this leader, and when it woke. */
  private record LastSleep(Set<Long> stores, long until) {}

  private static final State AWAKE = new Awake();

  private final long self;
  private final Limits limits;
  private final StoreLiveness liveness;
  private final Replica replica;

  /** Written under the lock. */
  private volatile State state;

  private volatile LastSleep lastSleep = new LastSleep(Set.of(), 0);

  /** Stores that were offered sleep in the current term of leadership. */
  @GuardedBy("this")
  private final Set<Long> offered = new HashSet<>();

  /** Offers of this and earlier terms are outdated: their leader has stepped down. */
  @GuardedBy("this")
  private long endedTerm;

  /**
   * Creates the state of a replica that has just started. Its timers must be paused.
   *
   * @param self id of this store
   */
  public Sleep(long self, Limits limits, StoreLiveness liveness, Replica replica, long now) {
    this.self = self;
    this.limits = limits;
    this.liveness = liveness;
    this.replica = replica;
    this.state = new Starting(now);
  }

  public boolean isAsleep() {
    State now = state;
    return now instanceof Leading || now instanceof Following;
  }

  public boolean isStarting() {
    return state instanceof Starting;
  }

  /**
   * Advances a leader towards sleep, and returns why a sleeping replica must wake. Called once per
   * heartbeat interval.
   *
   * @param status evaluated only if the decision needs it
   */
  public Optional<WakeReason> check(Supplier<Status> status, long now) {
    return check(status, /* crowded= */ false, now);
  }

  /**
   * Same, for a store on which many replicas may be awake.
   *
   * @param crowded whether so many are that a leader offers sleep after one idle interval
   */
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public Optional<WakeReason> check(Supplier<Status> status, boolean crowded, long now) {
    State seen = state;
    if (seen instanceof Following following) {
      if (liveness.epoch(following.leaderStore(), now) != following.epoch()) {
        return Optional.of(WakeReason.LEADER_LOST);
      }
      return refresh(now - following.since() >= 2 * limits.refreshMillis());
    }
    if (seen instanceof Leading leading) {
      return hasChanged(leading, status.get(), now)
          ? Optional.of(WakeReason.GROUP_CHANGED)
          : refresh(now - leading.since() >= limits.refreshMillis());
    }
    if (seen instanceof Starting starting) {
      return checkStart(starting, status.get(), now);
    }
    State next = next(seen, status.get(), crowded, now);
    synchronized (this) {
      // A message may have arrived since the status was read.
      if (state == seen && next != seen) {
        state = next;
        if (next instanceof Leading) {
          replica.pauseTimers();
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<WakeReason> refresh(boolean due) {
    return due ? Optional.of(WakeReason.REFRESH) : Optional.empty();
  }

  private boolean hasChanged(Leading leading, Status status, long now) {
    return !status.settled().equals(Optional.of(leading.at()))
        || leading.epochs().entrySet().stream()
            .anyMatch(store -> liveness.epoch(store.getKey(), now) != store.getValue());
  }

  private Optional<WakeReason> checkStart(Starting starting, Status status, long now) {
    if (status.hasLeader()) {
      wake(now);
      return Optional.empty();
    }
    // Without a majority an election would only fail. Stores of older builds send no store
    // heartbeats, so the wait is limited.
    boolean possible = isMajority(status.voters(), store -> isUp(store, now))
        || now - starting.since() >= limits.refreshMillis();
    if (!possible) {
      return Optional.empty();
    }
    return Optional.of(
        status.wasCandidate() ? WakeReason.STARTED_AS_CANDIDATE : WakeReason.STARTED);
  }

  /** Returns the next state of a replica that is awake. */
  private State next(State seen, Status status, boolean crowded, long now) {
    if (status.settled().isEmpty()) {
      return AWAKE;
    }
    Position at = status.settled().get();
    if (seen instanceof Idle idle && idle.at().equals(at)) {
      return crowded || now - idle.since() >= limits.idleMillis() ? offering(at) : idle;
    }
    if (!(seen instanceof Offering offering) || !offering.at().equals(at)) {
      return new Idle(at, now);
    }
    Map<Long, Long> epochs = new HashMap<>();
    for (ReplicaProgress other : replica.progress()) {
      long store = other.replica().store();
      long epoch = liveness.epoch(store, now);
      // A member that is down is not waited for: its store's next epoch wakes the leader. But the
      // store of a new learner sends no heartbeats before the leader has created the replica.
      boolean ready = epoch == StoreLiveness.DOWN
          ? other.silentMillis() >= limits.electionMillis()
              && status.voters().contains(other.replica())
          : offering.accepted().contains(store);
      if (!ready) {
        return offering;
      }
      epochs.put(store, epoch);
    }
    return isMajority(
            status.voters(), store -> epochs.getOrDefault(store, 0L) != StoreLiveness.DOWN)
        ? new Leading(at, Map.copyOf(epochs), now)
        : offering;
  }

  private static Offering offering(Position at) {
    return new Offering(at, ConcurrentHashMap.newKeySet());
  }

  private boolean isUp(long store, long now) {
    return liveness.epoch(store, now) != StoreLiveness.DOWN;
  }

  private boolean isMajority(List<ReplicaId> voters, LongPredicate counts) {
    long found = voters.stream()
        .filter(voter -> voter.store() == self || counts.test(voter.store()))
        .count();
    return found > voters.size() / 2;
  }

  /** Returns whether the leader's heartbeat to that store offers sleep. */
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public boolean offers(long store, Position heartbeat) {
    if (state == AWAKE) {
      return false;
    }
    synchronized (this) {
      boolean offers = heartbeat.term() > endedTerm
          && ((state instanceof Offering offering && offering.at().equals(heartbeat))
              || (state instanceof Leading leading && leading.at().equals(heartbeat)));
      if (offers) {
        offered.add(store);
      }
      return offers;
    }
  }

  /** Called on the leader when a follower has accepted an offer. */
  public void onAccepted(long store, Position heartbeat) {
    if (state instanceof Offering offering && offering.at().equals(heartbeat)) {
      offering.accepted().add(store);
    }
  }

  /**
   * Called on a follower that has no work for a heartbeat with an offer. Returns whether it sleeps
   * now.
   *
   * @param epoch of the leader's store when the heartbeat arrived
   */
  public synchronized boolean accept(long leaderStore, long epoch, long term, long now) {
    if (epoch == StoreLiveness.DOWN || term <= endedTerm) {
      return false;
    }
    state = new Following(leaderStore, epoch, now);
    replica.pauseTimers();
    return true;
  }

  /** Wakes the replica for a message from that store. */
  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  public void onMessage(long fromStore, long now) {
    if (state != AWAKE) {
      wake(fromStore, now);
    }
  }

  /** Wakes the replica for a wake-up message; see {@link Replica#sendWakeUp}. */
  public synchronized void onWakeUp(long fromStore, long leaderEndedTerm, long now) {
    endedTerm = Math.max(endedTerm, leaderEndedTerm);
    wake(fromStore, now);
  }

  /** Wakes the replica for a request, or before it sends entries or asks for votes. */
  public void wake(long now) {
    onMessage(self, now);
  }

  /** Wakes the replica for the result of {@link #check}. */
  public synchronized void wake(WakeReason reason, long now) {
    State before = state;
    wake(self, now);
    if (reason == WakeReason.REFRESH && before instanceof Leading leading) {
      state = offering(leading.at());
    }
  }

  private synchronized void wake(long causedBy, long now) {
    State before = state;
    if (before instanceof Leading leading) {
      Set<Long> stores = new HashSet<>(leading.epochs().keySet());
      stores.removeIf(store -> leading.epochs().getOrDefault(store, 0L) == StoreLiveness.DOWN);
      lastSleep = new LastSleep(stores, now);
      replica.resumeAsLeader();
    } else if (before instanceof Following following) {
      replica.resumeAsFollower(liveness.silentMillis(following.leaderStore(), now));
      if (causedBy != following.leaderStore()) {
        // The follower needs heartbeats again.
        replica.sendWakeUp(following.leaderStore(), 0);
      }
    } else if (before instanceof Starting) {
      replica.resumeAfterStart();
    }
    state = AWAKE;
  }

  /** Wakes the followers of a leader that has stepped down, stopped or failed. */
  public synchronized void onLeadershipLost(long term, long now) {
    wake(self, now);
    endedTerm = Math.max(endedTerm, term);
    offered.forEach(store -> replica.sendWakeUp(store, term));
    offered.clear();
  }

  /**
   * Returns how long a member has been silent, as the leader sees it. While both sleep, the
   * heartbeats of its store count.
   *
   * @param responseMillis time since its last response
   */
  public long silentMillis(long store, long responseMillis, long now) {
    long ofStore = liveness.silentMillis(store, now);
    if (state instanceof Leading leading) {
      boolean slept = leading.epochs().getOrDefault(store, 0L) != StoreLiveness.DOWN;
      return slept ? Math.min(responseMillis, ofStore) : responseMillis;
    }
    LastSleep last = lastSleep;
    return last.stores().contains(store)
        ? Math.min(responseMillis, Math.max(ofStore, now - last.until()))
        : responseMillis;
  }
}
