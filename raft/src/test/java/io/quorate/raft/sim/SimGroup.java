package io.quorate.raft.sim;

import io.quorate.model.Bytes;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.LogEntry;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.StateMachine;
import io.quorate.raft.Witness;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A simulated group without the Raft algorithm. It has one committed log that all replicas see, one
 * real leader at a time, and former leaders that do not know yet that they were replaced. Raft's
 * guarantees hold by construction. Everything that Raft does not guarantee fails as often as
 * {@link SimFaults} defines. The membership is fixed. Not thread-safe; runs on its scheduler.
 *
 * @param <R> type of the state machines' results
 */
public final class SimGroup<R> {
  /**
   * Maximum number of delays before a replica learns of a new leader. This is as long as the pause
   * of a process.
   */
  private static final int UNAWARE = 60;

  private final SimScheduler scheduler;
  private final GroupSeed seed;
  private SimFaults faults;
  private final Map<ReplicaId, SimLog<R>> running = new LinkedHashMap<>();
  private final List<LogEntry> committed = new ArrayList<>();
  /**
   * Entries in the leader's log that have not reached a majority, in log order. The next leader may
   * have the first few of them.
   */
  private final Deque<Bytes> uncertain = new ArrayDeque<>();

  /** The highest term in which each replica has voted or followed. It survives a crash. */
  private final Map<ReplicaId, Long> votedTerms = new LinkedHashMap<>();

  private long lastIndex;
  private long term;
  private int rounds;
  private @Nullable ReplicaId leader;

  public SimGroup(SimScheduler scheduler, GroupSeed seed, SimFaults faults) {
    this.scheduler = scheduler;
    this.seed = seed;
    this.faults = faults;
    this.lastIndex = seed.index();
    this.term = seed.term();
  }

  /** Starts or restarts a replica. It applies the entries that its state machine lacks. */
  public SimLog<R> start(ReplicaId self, StateMachine<R> machine) {
    if (!seed.membership().voters().contains(self)) {
      throw new IllegalArgumentException(self + " is no member");
    }
    stop(self);
    SimLog<R> log = new SimLog<>(this, self, machine);
    running.put(self, log);
    log.committedUpTo(lastIndex);
    if (leader != null) {
      log.follow(term, leader);
    }
    return log;
  }

  /**
   * Stops a replica like a crash: none of its tasks runs any more, and none of its futures
   * completes.
   */
  public void stop(ReplicaId replica) {
    SimLog<R> log = running.remove(replica);
    if (log != null) {
      log.crash();
    }
    if (replica.equals(leader)) {
      leader = null;
    }
  }

  /**
   * Makes a running replica the leader of a new term. The previous leader learns of it after a
   * random delay. Until then it accepts proposals, which may be lost or committed by the new
   * leader.
   */
  public void elect(ReplicaId replica) {
    SimLog<R> elected = running.get(replica);
    if (elected == null) {
      throw new IllegalArgumentException(replica + " does not run");
    }
    term++;
    collectVotes(replica);
    leader = replica;
    // The next leader either commits an uncertain entry together with all entries before it, or
    // never. Its own no-op entry then replaces it in the log (Raft paper, 5.4.2).
    while (!uncertain.isEmpty() && scheduler.chance(0.5)) {
      commit(uncertain.removeFirst());
    }
    uncertain.clear();
    long now = term;
    // The no-op entry of the new leader.
    lastIndex++;
    announce();
    for (SimLog<R> log : running.values()) {
      if (log == elected) {
        log.lead(now, lastIndex);
      } else {
        if (scheduler.chance(0.5)) {
          log.deafen();
        }
        scheduler.after(delay() * scheduler.pick(1, UNAWARE), () -> log.follow(now, replica));
      }
    }
  }

  /**
   * Only a bare majority learns of the term. The previous leader is not among it, unless it is
   * needed.
   */
  private void collectVotes(ReplicaId candidate) {
    List<ReplicaId> voters = seed.membership().voters();
    voters.stream()
        .sorted(Comparator.comparing((ReplicaId voter) -> !voter.equals(candidate))
            .thenComparing(voter -> voter.equals(leader)))
        .limit(voters.size() / 2 + 1)
        .forEach(voter -> promise(voter, term));
  }

  /** Lets a replica vote in a term, whether or not a leader is elected in it. */
  public void promise(ReplicaId replica, long inTerm) {
    if (inTerm > witness(replica).term()) {
      votedTerms.put(replica, inTerm);
      log(replica).ifPresent(SimLog::onTermRaised);
    }
  }

  void countRound() {
    rounds++;
  }

  /** Returns the number of ReadIndex rounds so far. */
  public int rounds() {
    return rounds;
  }

  /** Reads the term of a replica. */
  public Witness witness(ReplicaId replica) {
    return new Witness(replica, votedTerms.getOrDefault(replica, seed.term()));
  }

  /** Elects a random running replica, if there is one. */
  public void electAny() {
    List<ReplicaId> candidates = new ArrayList<>(running.keySet());
    if (!candidates.isEmpty()) {
      elect(candidates.get(scheduler.random().nextInt(candidates.size())));
    }
  }

  /** Returns the real leader. */
  public Optional<ReplicaId> leader() {
    return Optional.ofNullable(leader);
  }

  /** Returns the log of a replica if it is running. */
  public Optional<SimLog<R>> log(ReplicaId replica) {
    return Optional.ofNullable(running.get(replica));
  }

  /** Returns all committed entries except no-ops. */
  public List<LogEntry> committed() {
    return Collections.unmodifiableList(committed);
  }

  public GroupSeed seed() {
    return seed;
  }

  SimScheduler scheduler() {
    return scheduler;
  }

  /** Changes the faults of later messages. */
  public void setFaults(SimFaults next) {
    faults = next;
  }

  SimFaults faults() {
    return faults;
  }

  long delay() {
    return scheduler.pick(faults.minDelayNanos(), faults.maxDelayNanos());
  }

  boolean leads(ReplicaId replica, long inTerm) {
    return replica.equals(leader) && term == inTerm;
  }

  long lastIndex() {
    return lastIndex;
  }

  /** Appends a proposal to the real leader's log. */
  void append(Bytes data) {
    uncertain.addLast(data);
  }

  /** Removes the next proposal, which has reached a majority or was dropped. */
  Bytes takeNext() {
    return uncertain.removeFirst();
  }

  /** Commits a proposal that reached a majority before its leader was replaced. */
  long commit(Bytes data) {
    lastIndex++;
    committed.add(new LogEntry(lastIndex, term, data));
    announce();
    return lastIndex;
  }

  private void announce() {
    long index = lastIndex;
    for (SimLog<R> log : running.values()) {
      scheduler.after(delay(), () -> log.committedUpTo(index));
    }
  }

  /**
   * Returns committed entries with an index above {@code above} and up to {@code upTo}.
   *
   * @param most maximum number of entries
   */
  List<LogEntry> entries(long above, long upTo, int most) {
    List<LogEntry> found = new ArrayList<>();
    int at = Collections.binarySearch(
        committed,
        new LogEntry(above + 1, 0, Bytes.EMPTY),
        (left, right) -> Long.compare(left.index(), right.index()));
    for (int i = at < 0 ? -at - 1 : at; i < committed.size() && found.size() < most; i++) {
      if (committed.get(i).index() > upTo) {
        break;
      }
      found.add(committed.get(i));
    }
    return found;
  }
}
