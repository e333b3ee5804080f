package io.quorate.raft.sim;

import io.quorate.model.Bytes;
import io.quorate.raft.GroupId;
import io.quorate.raft.Leadership;
import io.quorate.raft.LogEntry;
import io.quorate.raft.LogException;
import io.quorate.raft.LogListener;
import io.quorate.raft.Membership;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.SettledLeader;
import io.quorate.raft.StateMachine;
import io.quorate.raft.Witness;
import io.quorate.raft.host.read.Quorum;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One replica of a {@link SimGroup}. Not thread-safe; runs on the group's scheduler, and futures
 * complete within its tasks.
 *
 * @param <R> type of the state machine's results
 */
public final class SimLog<R> implements ReplicatedLog<R> {
  private static final int MAX_BATCH = 8;

  private final SimGroup<R> group;
  private final ReplicaId self;
  private final StateMachine<R> machine;
  private final Map<Long, CompletableFuture<R>> proposed = new HashMap<>();
  private final List<Waiting> waiting = new ArrayList<>();

  private long term;
  private @Nullable ReplicaId leader;
  private boolean leading;
  private long leadsFrom = Long.MAX_VALUE;
  private long known;
  private long applied;
  private boolean applying;
  private boolean crashed;
  private boolean deaf;
  private long appendedAt;
  private long reportedTo;
  private LogListener listener = LogListener.NONE;
  private int replicating;
  /** The last index of a leader's log; {@code Long.MAX_VALUE} if it cannot commit an entry. */
  private long logEnd;

  private record Waiting(long index, long term, CompletableFuture<ReadPoint> future) {}

  SimLog(SimGroup<R> group, ReplicaId self, StateMachine<R> machine) {
    this.group = group;
    this.self = self;
    this.machine = machine;
    this.term = group.seed().term();
    this.applied = Math.max(machine.appliedIndex(), group.seed().index());
    this.known = applied;
  }

  @Override
  public GroupId group() {
    return group.seed().group();
  }

  @Override
  public ReplicaId self() {
    return self;
  }

  @Override
  public Leadership leadership() {
    return new Leadership(term, Optional.ofNullable(leader), leading && applied >= leadsFrom);
  }

  @Override
  public Membership membership() {
    return group.seed().membership();
  }

  @Override
  public long appliedIndex() {
    return applied;
  }

  @Override
  public CompletableFuture<R> propose(byte[] data, long expectedTerm) {
    CompletableFuture<R> future = new CompletableFuture<>();
    if (crashed) {
      return future;
    }
    if (!leading) {
      return CompletableFuture.failedFuture(
          new LogException(LogException.Kind.NOT_LEADER, self + " does not lead"));
    }
    if (expectedTerm != term) {
      return CompletableFuture.failedFuture(new LogException(
          LogException.Kind.STALE_TERM, "term " + expectedTerm + " is over, it is " + term));
    }
    replicating++;
    listener.beforeAppend();
    Bytes entry = Bytes.copyOf(data);
    long inTerm = term;
    // One round trip to a majority, during which the leader may be replaced. The rounds of one
    // leader end in order.
    if (group.leads(self, inTerm)) {
      group.append(entry);
    }
    append(() -> replicate(inTerm, future));
    return future;
  }

  private void append(Runnable task) {
    SimScheduler scheduler = group.scheduler();
    appendedAt = Math.max(scheduler.nanos() + group.delay(), appendedAt + 1);
    scheduler.after(appendedAt - scheduler.nanos(), task);
  }

  private void replicate(long inTerm, CompletableFuture<R> future) {
    SimScheduler scheduler = group.scheduler();
    replicating--;
    if (crashed || !group.leads(self, inTerm)) {
      logEnd = inTerm == term ? Long.MAX_VALUE : logEnd;
      fail(future, "deposed before it was committed");
      return;
    }
    Bytes entry = group.takeNext();
    if (scheduler.chance(group.faults().lostProposals())) {
      fail(future, "lost");
      return;
    }
    boolean reported = !scheduler.chance(group.faults().unknownOutcomes());
    long index = group.commit(entry);
    logEnd = index;
    if (reported) {
      proposed.put(index, future);
    } else {
      fail(future, "its answer was lost");
    }
  }

  private void fail(CompletableFuture<R> future, String reason) {
    group.scheduler().after(group.delay(), () -> {
      if (!crashed) {
        future.completeExceptionally(new LogException(
            LogException.Kind.INDETERMINATE, "unknown whether applied: " + reason));
      }
    });
  }

  @Override
  public CompletableFuture<ReadPoint> readIndex() {
    CompletableFuture<ReadPoint> future = new CompletableFuture<>();
    if (crashed) {
      return future;
    }
    if (!leading || applied < leadsFrom) {
      return CompletableFuture.failedFuture(
          new LogException(LogException.Kind.NOT_LEADER, self + " does not lead"));
    }
    group.countRound();
    long inTerm = term;
    // Read the index at the request and confirm the leadership afterwards.
    long index = group.leads(self, inTerm) ? group.lastIndex() : known;
    group.scheduler().after(group.delay(), () -> confirm(inTerm, index, future));
    return future;
  }

  /** Uses only what the replica can know: unlike a round, it does not ask who really leads. */
  @Override
  public CompletableFuture<ReadPoint> readIndex(Set<Witness> witnesses) {
    if (!leadership().leading()
        || group.witness(self).term() > term
        || !new Quorum(List.of(membership().voters())).isConfirmedByEach(witnesses, self, term)) {
      return readIndex();
    }
    CompletableFuture<ReadPoint> future = new CompletableFuture<>();
    waiting.add(new Waiting(group.leads(self, term) ? group.lastIndex() : known, term, future));
    respondToWaiting();
    return future;
  }

  private void confirm(long inTerm, long index, CompletableFuture<ReadPoint> future) {
    if (crashed) {
      return;
    }
    if (!group.leads(self, inTerm) || group.scheduler().chance(group.faults().failedBarriers())) {
      future.completeExceptionally(
          new LogException(LogException.Kind.NOT_LEADER, self + " could not be confirmed"));
    } else {
      waiting.add(new Waiting(index, inTerm, future));
      respondToWaiting();
    }
  }

  private void respondToWaiting() {
    List<Waiting> ready = new ArrayList<>();
    waiting.removeIf(one -> one.index <= applied && ready.add(one));
    ready.forEach(one -> one.future.complete(new ReadPoint(one.term, one.index)));
  }

  /** Uses only what the replica can know: a deposed leader may be settled. */
  @Override
  public Optional<SettledLeader> settled() {
    return leadership().leading() && replicating == 0 && applied >= logEnd && confirms(term)
        ? Optional.of(new SettledLeader(term, membership().voters()))
        : Optional.empty();
  }

  @Override
  public boolean confirms(long inTerm) {
    return !crashed && group.witness(self).term() <= inTerm;
  }

  @Override
  public void setListener(LogListener newListener) {
    listener = newListener;
  }

  void onTermRaised() {
    listener.beforeTermChange();
  }

  @Override
  public CompletableFuture<Membership> change(MembershipChange change) {
    return CompletableFuture.failedFuture(
        new LogException(LogException.Kind.REFUSED, "members of a simulated group are fixed"));
  }

  @Override
  public CompletableFuture<Void> transferLeadership(ReplicaId to) {
    if (!leading) {
      return CompletableFuture.failedFuture(
          new LogException(LogException.Kind.NOT_LEADER, self + " does not lead"));
    }
    group.scheduler().after(group.delay(), () -> group.log(to).ifPresent(SimLog::campaign));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void campaign() {
    group.scheduler().after(group.delay(), () -> {
      if (!crashed) {
        group.elect(self);
      }
    });
  }

  /** Isolates or pauses this replica: it receives no commits until it learns of the new leader. */
  void deafen() {
    deaf = true;
  }

  void lead(long newTerm, long from) {
    loseLeadership();
    receiveAgain();
    term = newTerm;
    leader = self;
    leading = true;
    leadsFrom = from;
    logEnd = from;
    reachLeading();
  }

  void follow(long newTerm, ReplicaId newLeader) {
    boolean old = newTerm < term || (newTerm == term && leader != null);
    if (crashed || old) {
      return;
    }
    loseLeadership();
    term = newTerm;
    leader = newLeader;
    group.promise(self, newTerm);
    receiveAgain();
  }

  private void receiveAgain() {
    deaf = false;
    committedUpTo(group.lastIndex());
  }

  private void loseLeadership() {
    if (leading) {
      boolean served = applied >= leadsFrom;
      leading = false;
      leadsFrom = Long.MAX_VALUE;
      if (served) {
        machine.onLeadershipLost(term);
      }
      waiting.forEach(one -> one.future.completeExceptionally(
          new LogException(LogException.Kind.NOT_LEADER, self + " was deposed")));
      waiting.clear();
    }
  }

  private void reachLeading() {
    if (leading && applied >= leadsFrom && reportedTo != term) {
      reportedTo = term;
      machine.onLeading(term);
    }
  }

  void committedUpTo(long index) {
    if (crashed || deaf || index <= known) {
      return;
    }
    known = index;
    if (!applying) {
      applying = true;
      group.scheduler().after(group.delay(), this::applyNext);
    }
  }

  private void applyNext() {
    if (crashed) {
      return;
    }
    int most = 1 + group.scheduler().random().nextInt(MAX_BATCH);
    List<LogEntry> entries = group.entries(applied, known, most);
    long upTo = entries.size() < most ? known : entries.get(entries.size() - 1).index();
    List<R> responses = entries.isEmpty() ? List.of() : machine.apply(entries);
    if (responses.size() != entries.size()) {
      throw new IllegalStateException(
          entries.size() + " entries were answered by " + responses.size() + " answers");
    }
    applied = upTo;
    for (int i = 0; i < entries.size(); i++) {
      CompletableFuture<R> future = proposed.remove(entries.get(i).index());
      if (future != null) {
        future.complete(responses.get(i));
      }
    }
    reachLeading();
    respondToWaiting();
    applying = applied < known && !crashed;
    if (applying) {
      group.scheduler().after(group.delay(), this::applyNext);
    }
  }

  void crash() {
    crashed = true;
    listener.beforeTermChange();
    leading = false;
    leader = null;
  }
}
