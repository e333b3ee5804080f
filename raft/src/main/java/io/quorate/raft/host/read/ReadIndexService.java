package io.quorate.raft.host.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.proto.GroupTerm;
import io.quorate.raft.GroupId;
import io.quorate.raft.LogException;
import io.quorate.raft.LogException.Kind;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.Witness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One group's read barrier (Raft dissertation 6.4), in place of jraft's. {@link LeadershipChecks}
 * starts the rounds of all groups of a store together, so that they share messages. Owned by the
 * group; asked from any thread, answered on raft's threads.
 *
 * <p>A round of the leader of term T starts after the reads that it serves have arrived. It reads
 * the commit index. Then it asks each voter, including itself, "do you know a later term than T?".
 * Suppose a majority answers no (a majority of both sets during a joint configuration). Then no
 * leader of a later term existed when the reads arrived. Such a leader would need a vote from one
 * of these voters, and the voter had not given it yet. A vote counts from before it becomes
 * durable, and therefore from before any other replica knows it
 * ({@link io.quorate.raft.storage.SharedMetaStorage#highestStoredTerm}). So everything that was
 * committed when the reads arrived was committed in T or earlier. Entries committed before T are in
 * this leader's log before its own first entry (Leader Completeness, Raft paper, 5.4.3). That entry
 * is committed and applied, since the replica would not be {@code leading} otherwise. Entries
 * committed in T were committed by this replica, up to the commit index that the round has read.
 * When this index is applied here, the reads see all of them.
 *
 * <p>No clock is involved. A leader may be paused (SIGSTOP) and replaced, and then process answers
 * from before the pause. These answers still prove the same. The reads of this round were pending
 * all the time, so it is correct to serve them from the older state. Reads that arrive after the
 * pause start a new round, which the majority rejects. An answer belongs to one round of one
 * stream, and a round to one term; neither is used again (etcd #20418).
 */
public final class ReadIndexService implements LeadershipChecks.Rounds {
  /** What a round needs to know of its group; looked up when the round starts. */
  public interface Group {
    GroupId id();

    ReplicaId self();

    /** Returns the term in which this replica serves as the leader; empty if it does not. */
    Optional<Long> leadingTerm();

    /** Returns whether this replica itself knows a later term. */
    boolean knowsLaterTerm(long term);

    long committedIndex();

    /**
     * Returns the voters of the newest configuration in the log: two sets during a joint
     * configuration.
     */
    Quorum quorum();

    /**
     * Adds a request to the next message for the voter's store. If the stream is lost, the answer
     * is false.
     *
     * @param round grows with each round of the group
     */
    void requestConfirmation(
        ReplicaId voter, GroupTerm query, long round, Consumer<Boolean> onResponse);

    /** Called after all requests of the round were added. */
    void onRoundRequested(List<ReplicaId> voters);

    /**
     * Says whether the group has a round under way, which {@link #expire} must be called for.
     * Called under a lock.
     */
    void inProgress(boolean any);
  }

  /** A round. Guarded by the service's lock. */
  private static final class Round {
    final long term;
    final long index;
    final Quorum quorum;
    final List<CompletableFuture<ReadPoint>> reads;
    final long startedNanos = System.nanoTime();
    final Set<ReplicaId> confirmed = new HashSet<>();
    final Set<ReplicaId> refused = new HashSet<>();

    /** The voters that are asked only if the fastest ones refuse, or stay silent. */
    final List<ReplicaId> spare = new ArrayList<>();

    Round(long term, long index, Quorum quorum, List<CompletableFuture<ReadPoint>> reads) {
      this.term = term;
      this.index = index;
      this.quorum = quorum;
      this.reads = reads;
    }
  }

  private final Group group;
  private final LeadershipChecks checks;
  private final AppliedWait applied;
  private final int maxReads;
  private final long timeoutNanos;
  private final AtomicInteger open = new AtomicInteger();

  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private List<CompletableFuture<ReadPoint>> waiting = new ArrayList<>();

  @GuardedBy("lock")
  private @Nullable Round round;

  @GuardedBy("lock")
  private final FastestVoters fastest = new FastestVoters();

  @GuardedBy("lock")
  private @Nullable String ended;

  public ReadIndexService(
      Group group, LeadershipChecks checks, AppliedWait applied, int maxReads, long timeoutNanos) {
    this.group = group;
    this.checks = checks;
    this.applied = applied;
    this.maxReads = maxReads;
    this.timeoutNanos = timeoutNanos;
  }

  public CompletableFuture<ReadPoint> arrive() {
    if (group.leadingTerm().isEmpty()) {
      return CompletableFuture.failedFuture(new LogException(
          Kind.NOT_LEADER, "group=" + group.id() + " has no leader on this store"));
    }
    if (open.incrementAndGet() > maxReads) {
      open.decrementAndGet();
      return CompletableFuture.failedFuture(
          new LogException(Kind.BUSY, maxReads + " ReadIndex requests are pending"));
    }
    CompletableFuture<ReadPoint> read = new CompletableFuture<>();
    boolean first;
    lock.lock();
    try {
      first = waiting.isEmpty();
      waiting.add(read);
    } finally {
      lock.unlock();
    }
    if (first) {
      checks.request(this);
    }
    return read;
  }

  /**
   * Serves reads that bring the word of a voter with them. If each such voter is a majority
   * together with this replica, no round is needed. Otherwise the reads wait for one.
   */
  public CompletableFuture<ReadPoint> arrive(Set<Witness> witnesses) {
    long term = group.leadingTerm().orElse(0L);
    if (term == 0) {
      return arrive();
    }
    ReadPoint point = new ReadPoint(term, group.committedIndex());
    // The term is checked last: the index and the voters were then those of this term.
    if (!group.quorum().isConfirmedByEach(witnesses, group.self(), term)
        || group.knowsLaterTerm(term)) {
      return arrive();
    }
    CompletableFuture<ReadPoint> read = new CompletableFuture<>();
    if (open.incrementAndGet() > maxReads) {
      fail(List.of(read), Kind.BUSY, maxReads + " ReadIndex requests are pending");
    } else {
      applied.await(point.index(), done -> finish(List.of(read), point, done));
    }
    return read;
  }

  /**
   * Asks the remaining voters of a round, and fails it if it was not confirmed in time. Called
   * periodically during a round.
   */
  public void expire(long nowNanos) {
    Round late;
    boolean over;
    lock.lock();
    try {
      late = round;
      if (late == null) {
        return;
      }
      over = nowNanos - late.startedNanos >= timeoutNanos;
      if (over) {
        clearRound();
      }
    } finally {
      lock.unlock();
    }
    if (over) {
      fail(
          late.reads,
          Kind.NOT_LEADER,
          "leadership of term " + late.term + " not confirmed in time");
      ended(false);
    } else {
      requestFromSpareVoters(late);
    }
  }

  /** Fails all reads after the group has stopped. */
  public void end(String reason) {
    List<CompletableFuture<ReadPoint>> reads = new ArrayList<>();
    lock.lock();
    try {
      ended = reason;
      reads.addAll(waiting);
      if (round != null) {
        reads.addAll(round.reads);
      }
      waiting = new ArrayList<>();
      clearRound();
    } finally {
      lock.unlock();
    }
    checks.forget(this);
    fail(reads, Kind.REFUSED, reason);
  }

  /** Starts a round for the reads that wait, with the rounds of other groups. */
  @Override
  public boolean start() {
    Round next = begin();
    if (next == null) {
      return false;
    }
    if (next.quorum.reachedBy(next.confirmed)) {
      // The only voter needs no answer.
      close(next);
      confirmed(next);
      ended(true);
    } else {
      requestConfirmation(next, chooseVoters(next));
    }
    return true;
  }

  /**
   * Starts a round for the waiting reads. Returns null if a round is in progress or this replica is
   * not the leader.
   */
  private @Nullable Round begin() {
    List<CompletableFuture<ReadPoint>> reads;
    lock.lock();
    try {
      if (round != null || waiting.isEmpty()) {
        return null;
      }
      reads = waiting;
      waiting = new ArrayList<>();
      round = ended == null ? open(reads) : null;
      if (round != null) {
        group.inProgress(true);
        return round;
      }
    } finally {
      lock.unlock();
    }
    fail(reads, Kind.NOT_LEADER, "group=" + group.id() + " lost its leader on this store");
    return null;
  }

  private void close(Round over) {
    lock.lock();
    try {
      if (round == over) {
        clearRound();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Under the lock. */
  @GuardedBy("lock")
  private void clearRound() {
    round = null;
    group.inProgress(false);
  }

  /**
   * Must follow every round: reads that arrived during it have no other way into the next check.
   */
  private void ended(boolean confirmed) {
    boolean more;
    lock.lock();
    try {
      more = !waiting.isEmpty();
    } finally {
      lock.unlock();
    }
    if (more) {
      checks.request(this);
    }
    checks.ended(this, confirmed);
  }

  /**
   * Every look-up of a round comes after the arrival of its reads. Null where this replica does not
   * lead.
   */
  private @Nullable Round open(List<CompletableFuture<ReadPoint>> reads) {
    long term = group.leadingTerm().orElse(0L);
    if (term == 0) {
      return null;
    }
    Round opened = new Round(term, group.committedIndex(), group.quorum(), reads);
    (group.knowsLaterTerm(term) ? opened.refused : opened.confirmed).add(group.self());
    return opened;
  }

  /** Returns the voters to ask now, and keeps the others in the round as spare ones. */
  private List<ReplicaId> chooseVoters(Round of) {
    List<ReplicaId> others = new ArrayList<>(of.quorum.voters());
    others.remove(group.self());
    lock.lock();
    try {
      Optional<Set<ReplicaId>> majority = fastest.onRound(of.quorum, of.startedNanos);
      if (majority.isPresent() && of.refused.isEmpty()) {
        of.spare.addAll(others);
        of.spare.removeAll(majority.get());
        others.removeAll(of.spare);
      }
    } finally {
      lock.unlock();
    }
    return others;
  }

  private void requestFromSpareVoters(Round of) {
    List<ReplicaId> spare;
    lock.lock();
    try {
      spare = round == of ? List.copyOf(of.spare) : List.of();
      of.spare.clear();
    } finally {
      lock.unlock();
    }
    if (!spare.isEmpty()) {
      requestConfirmation(of, spare);
    }
  }

  private void requestConfirmation(Round started, List<ReplicaId> others) {
    GroupTerm.Builder query =
        GroupTerm.newBuilder().setGroupId(group.id().value()).setTerm(started.term);
    for (ReplicaId voter : others) {
      group.requestConfirmation(
          voter,
          query.setReplicaId(voter.replica()).build(),
          started.startedNanos,
          yes -> onResponse(started, voter, yes));
    }
    group.onRoundRequested(others);
  }

  private void onResponse(Round of, ReplicaId voter, boolean yes) {
    boolean reached;
    boolean open;
    lock.lock();
    try {
      if (round != of) {
        return;
      }
      (yes ? of.confirmed : of.refused).add(voter);
      reached = of.quorum.reachedBy(of.confirmed);
      open = !reached && !of.quorum.deniedBy(of.refused);
      if (reached) {
        fastest.onConfirmed(of.confirmed);
      }
      if (!open) {
        clearRound();
      }
    } finally {
      lock.unlock();
    }
    if (open) {
      if (!yes) {
        requestFromSpareVoters(of);
      }
      return;
    }
    if (reached) {
      confirmed(of);
    } else {
      fail(of.reads, Kind.NOT_LEADER, "leadership of term " + of.term + " was not confirmed");
    }
    ended(reached);
  }

  private void confirmed(Round of) {
    ReadPoint point = new ReadPoint(of.term, of.index);
    applied.await(of.index, done -> finish(of.reads, point, done));
  }

  private void finish(List<CompletableFuture<ReadPoint>> reads, ReadPoint point, boolean done) {
    if (!done) {
      fail(reads, Kind.REFUSED, "group=" + group.id() + " stopped");
      return;
    }
    open.addAndGet(-reads.size());
    reads.forEach(read -> read.complete(point));
  }

  private void fail(List<CompletableFuture<ReadPoint>> reads, Kind kind, String reason) {
    if (reads.isEmpty()) {
      return;
    }
    open.addAndGet(-reads.size());
    LogException failure = new LogException(kind, reason);
    reads.forEach(read -> read.completeExceptionally(failure));
  }
}
