package io.quorate.region.serve.write;

import io.quorate.concurrent.Futures;
import io.quorate.model.RegionError;
import io.quorate.raft.LogException;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.WriteDelay;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Outcome;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleException;
import io.quorate.region.oracle.RevisionBatch;
import io.quorate.region.order.Footprint;
import io.quorate.region.order.GroupCommitPolicy;
import io.quorate.region.order.InFlightBatch;
import io.quorate.region.serve.call.Alarm;
import io.quorate.region.serve.call.Call;
import io.quorate.region.serve.call.LogFailures;
import io.quorate.region.serve.call.OutcomeHandler;
import io.quorate.region.serve.call.RegionContext;
import io.quorate.region.serve.call.RegionHostConfig;
import io.quorate.region.serve.call.StageTimes;
import io.quorate.region.serve.call.WriteQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write path of one region. Queues commands, requests their revisions from the oracle, and
 * proposes them in the order of these requests. Each batch belongs to the term in which its
 * revisions were requested. Runs on the region's mailbox.
 */
public final class WriteLoop implements WriteQueue {
  private static final Logger LOG = LoggerFactory.getLogger(WriteLoop.class);

  /** Number of commands in flight at which later ones wait and share an entry. */
  private static final int FEW_COMMANDS = 8;

  /** Interval of the checks of a replica that is behind. It has megabytes to write meanwhile. */
  private static final long REPLICA_CHECK_NANOS = 5_000_000;

  private final RegionContext context;
  private final RegionHostConfig config;
  private final Oracle oracle;
  private final ReplicatedLog<EntryResult> raft;
  private final Alarm alarm;
  private final GroupCommitPolicy groupCommitPolicy;
  private final InFlightWrites inFlight;
  private final WriteResponder responder;

  private final ArrayDeque<Call> queue = new ArrayDeque<>();
  private long queuedBytes;
  /** Batches that are not proposed yet, in the order of their requests to the oracle. */
  private final ArrayDeque<Batch> awaitingProposal = new ArrayDeque<>();
  /**
   * The term in which this replica is the leader and has applied all earlier entries; 0 if none.
   */
  private long term;

  private long lastProposed;
  /** Whether {@link #alarm} is set. */
  private boolean alarmed;

  /** What holds the queued writes back; null if they wait only for earlier ones. */
  private @Nullable WriteDelay delay;

  public WriteLoop(
      RegionContext context,
      RegionHostConfig config,
      Oracle oracle,
      ReplicatedLog<EntryResult> raft,
      Alarm alarm,
      InFlightWrites inFlight,
      WriteResponder responder) {
    this.context = context;
    this.config = config;
    this.oracle = oracle;
    this.raft = raft;
    this.alarm = alarm;
    this.inFlight = inFlight;
    this.responder = responder;
    this.groupCommitPolicy = new GroupCommitPolicy(config.groupCommitDelay().toNanos());
  }

  public int queued() {
    return queue.size();
  }

  public boolean isIdle() {
    return queue.isEmpty() && inFlight.isEmpty();
  }

  @Override
  public void add(Call call) {
    if (term == 0) {
      // This replica was the leader when the call was admitted. Now it could not propose the call.
      call.fail(context.errors().notLeader());
      return;
    }
    if (join(call)) {
      return;
    }
    if (queue.size() >= config.maxQueuedWrites()
        || queuedBytes + call.bytes() > config.maxQueuedWriteBytes()) {
      call.fail(context.errors().busy("the region's write queue is full"));
      return;
    }
    if (delay != null) {
      call.request().setDelay(delay, context.now());
    }
    queue.addLast(call);
    queuedBytes += call.bytes();
  }

  @Override
  public boolean join(Call retry) {
    if (!JoinedRetries.mayJoin(retry)) {
      return false;
    }
    for (Batch batch : inFlight.batches()) {
      if (batch.stage == Batch.Stage.PROPOSED
          && batch.inFlightBatch.term() == term
          && batch.retries.join(retry, batch.proposed)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether no batch waits for revisions or for the log. */
  boolean isSettled() {
    return inFlight.active() == 0;
  }

  /**
   * Returns whether all batches in flight still wait for revisions, so that none of them can be in
   * the log.
   */
  boolean waitsForOracleOnly() {
    return inFlight.waitForOracleOnly();
  }

  /** Returns whether no queued write and no write in flight may change what the reader reads. */
  public boolean touchesNothing(Footprint reader) {
    return queue.isEmpty() && !inFlight.blocks(0, Long.MAX_VALUE, reader);
  }

  /** Starts new batches from the queue, up to the limit of entries in flight. */
  public void pump(long now) {
    while (term != 0
        && inFlight.active() < config.maxInFlightEntries()
        && !queue.isEmpty()
        && isWorthAnEntry()
        && !waitsForMore(now)) {
      Optional<WriteDelay> behind = raft.proposalDelay();
      if (behind.isPresent()) {
        // The commands wait here: a refusal by the log would make their clients send them again.
        setDelay(behind.get(), now);
        pumpAfter(REPLICA_CHECK_NANOS);
        return;
      }
      List<Call> calls = take(now);
      if (!calls.isEmpty()) {
        requestRevisions(calls, now);
      }
    }
    setDelay(null, now);
  }

  /**
   * Returns whether the queued commands start a new entry now instead of waiting for the entries in
   * flight: if few writes are in flight in the region, or the queue fills an entry. An entry costs
   * the replicas, the oracle and the disks about the same, whatever its size. With many writers,
   * few large entries are faster; with few writers, many small parallel ones are.
   */
  private boolean isWorthAnEntry() {
    return inFlight.active() == 0 || inFlight.activeCommands() < FEW_COMMANDS || fillsAnEntry();
  }

  private boolean fillsAnEntry() {
    return queue.size() >= config.maxBatchCommands() || queuedBytes >= config.maxBatchBytes();
  }

  /** Returns whether the queued commands wait for more commands although nothing is in flight. */
  private boolean waitsForMore(long now) {
    if (inFlight.active() > 0 || fillsAnEntry() || !groupCommitPolicy.waits(queue.size(), now)) {
      return false;
    }
    pumpAfter(groupCommitPolicy.until() - now);
    return true;
  }

  private void setDelay(@Nullable WriteDelay cause, long now) {
    if (cause != delay) {
      delay = cause;
      queue.forEach(call -> call.request().setDelay(cause, now));
    }
  }

  private void pumpAfter(long nanos) {
    if (!alarmed) {
      alarmed = true;
      alarm.after(nanos, () -> context.postNonBlocking(() -> alarmed = false));
    }
  }

  private List<Call> take(long now) {
    List<Call> calls = new ArrayList<>(Math.min(queue.size(), config.maxBatchCommands()));
    int bytes = 0;
    while (!queue.isEmpty() && calls.size() < config.maxBatchCommands()) {
      Call call = queue.getFirst();
      if (!calls.isEmpty() && bytes + call.bytes() > config.maxBatchBytes()) {
        break;
      }
      queue.removeFirst();
      queuedBytes -= call.bytes();
      expire(call, now, /* proposed= */ false);
      if (!call.hasResponded()) {
        calls.add(call);
        bytes += call.bytes();
      }
    }
    return calls;
  }

  private void requestRevisions(List<Call> calls, long now) {
    calls.forEach(call -> call.reached(StageTimes.Stage.QUEUE, now));
    if (!Batch.needsRevisions(calls)) {
      Batch withoutRevisions = new Batch(calls, InFlightBatch.withoutRevisions(term), now);
      inFlight.add(withoutRevisions);
      awaitingProposal.addLast(withoutRevisions);
      withoutRevisions.enter(Batch.Stage.REVISIONS_ASSIGNED, now);
      proposeInOrder();
      return;
    }
    List<Footprint> writes = new ArrayList<>(calls.size());
    for (Call call : calls) {
      writes.add(Footprint.writesOf(call.command()));
    }
    InFlightBatch inFlightBatch =
        InFlightBatch.awaitingRevisions(term, oracle.newestKnown().revision(), writes);
    Batch batch = new Batch(calls, inFlightBatch, now);
    inFlight.add(batch);
    awaitingProposal.addLast(batch);
    batch.requestHints(context);
    Futures.onComplete(
        oracle.next(Math.max(1, calls.size()), Call.traces(calls)),
        (revisionBatch, failure) ->
            context.postNonBlocking(() -> onRevisions(batch, revisionBatch, failure)));
  }

  private void onRevisions(
      Batch batch, @Nullable RevisionBatch revisionBatch, @Nullable Throwable failure) {
    if (batch.stage != Batch.Stage.REQUESTING_REVISIONS) {
      return;
    }
    if (revisionBatch == null || revisionBatch.first() < batch.inFlightBatch.lowest()) {
      awaitingProposal.remove(batch);
      inFlight.end(batch);
      RegionError error = context
          .errors()
          .noOracle(
              revisionBatch == null
                  ? String.valueOf(failure)
                  : "it returned " + revisionBatch.first() + ", below a revision seen before");
      batch.calls.forEach(call -> call.fail(error));
    } else {
      inFlight.onRevisionsAssigned(batch, revisionBatch);
    }
    proposeInOrder();
  }

  private void proposeInOrder() {
    while (!awaitingProposal.isEmpty()
        && awaitingProposal.getFirst().stage == Batch.Stage.REVISIONS_ASSIGNED) {
      propose(awaitingProposal.removeFirst());
    }
  }

  private void propose(Batch batch) {
    if (batch.hasRevisions() && batch.revisionBatch().first() <= lastProposed) {
      // A later request received smaller revisions, as after a change of PD's leader.
      inFlight.end(batch);
      retryWithNewRevisions(batch.calls);
      return;
    }
    long epochVersion = context.descriptor().epoch().version();
    List<Call> calls = new ArrayList<>(batch.calls.size());
    List<LoggedCommand> commands = new ArrayList<>(batch.calls.size());
    for (int i = 0; i < batch.calls.size(); i++) {
      Call call = batch.calls.get(i);
      if (batch.hasRevisions()) {
        call.requirePermittedBy(batch.revisionBatch().state().authRevision());
        call.requireCurrentRun(oracle::isFilledBy);
      }
      if (!call.hasResponded()) {
        calls.add(call);
        commands.add(batch.command(i, epochVersion, oracle.lastingRetriesFrom()));
      }
    }
    if (batch.isFence()) {
      commands.add(batch.fence(epochVersion));
    } else if (commands.isEmpty()) {
      inFlight.end(batch);
      return;
    }
    if (batch.hasRevisions()) {
      lastProposed = batch.revisionBatch().last();
    }
    batch.proposed = calls;
    long now = context.now();
    batch.enter(Batch.Stage.PROPOSED, now);
    calls.forEach(call -> call.reached(StageTimes.Stage.REVISION, now));
    boolean handled = batch.hasOutcomeHandler();
    LogCommands entry =
        LogCommands.of(oracle.featureLevel(), context.descriptor().epoch(), commands);
    Futures.onComplete(raft.propose(batch.encode(entry), term), (result, failure) -> {
      Runnable task = () -> onProposed(batch, result, failure);
      // Outcome handlers may read leases from disk.
      if (handled) {
        context.post(task);
      } else {
        context.postNonBlocking(task);
      }
    });
  }

  private void onProposed(Batch batch, @Nullable EntryResult result, @Nullable Throwable failure) {
    if (result != null) {
      inFlight.end(batch);
      long now = context.now();
      groupCommitPolicy.onCompleted(
          batch.proposed.size(), queue.size(), now - batch.startNanos, now);
      if (!batch.isFence()) {
        respond(batch.proposed, result.outcomes());
        batch.retries.forEach(
            (place, retry) -> respondToRetry(retry, result.outcomes().get(place)));
      }
      inFlight.dropSuperseded(term);
      return;
    }
    LogException.Kind kind = LogFailures.unwrap(failure).kind();
    if (kind == LogException.Kind.INDETERMINATE) {
      inFlight.outcomeUnknown(batch);
      inFlight.dropSuperseded(term);
    } else {
      inFlight.end(batch);
    }
    RegionError error = context.errors().of(kind, String.valueOf(failure), true);
    batch.proposed.forEach(call -> call.fail(error));
    // An entry with an unknown outcome stays in flight.
    batch.retries.drain((place, retry) -> queueAgain(retry));
  }

  private void respondToRetry(Call retry, Outcome ofEarlierAttempt) {
    if (JoinedRetries.isFinal(retry.command(), ofEarlierAttempt)) {
      responder.respond(retry, ofEarlierAttempt);
    } else {
      queueAgain(retry);
    }
  }

  /** The range may have changed while the retry waited. */
  private void queueAgain(Call retry) {
    reject(retry);
    if (!retry.hasResponded()) {
      add(retry);
    }
  }

  private void respond(List<Call> calls, List<Outcome> outcomes) {
    if (calls.size() != outcomes.size()) {
      throw new IllegalStateException(
          calls.size() + " commands produced " + outcomes.size() + " outcomes");
    }
    List<Call> again = new ArrayList<>(0);
    for (int i = 0; i < calls.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.RevisionTooLow) {
        again.add(calls.get(i));
      } else if (outcomes.get(i) instanceof Outcome.EpochMismatch) {
        // The command was certainly not executed. If the region still contains its keys, it is
        // proposed again.
        if (context.ownsKeys(calls.get(i))) {
          again.add(calls.get(i));
        } else {
          calls.get(i).fail(context.errors().epochMismatch());
        }
      } else {
        respond(calls.get(i), outcomes.get(i));
      }
    }
    if (!again.isEmpty()) {
      retryWithNewRevisions(again);
    }
  }

  private void respond(Call call, Outcome outcome) {
    OutcomeHandler handler = call.outcomeHandler();
    if (handler == null || !handler.handle(call, outcome)) {
      responder.respond(call, outcome);
    }
  }

  /** Puts the calls back at the head of the queue, in order, so that they receive new revisions. */
  private void retryWithNewRevisions(List<Call> calls) {
    for (int i = calls.size() - 1; i >= 0; i--) {
      Call call = calls.get(i);
      if (call.hasResponded()) {
        continue;
      }
      if (term == 0) {
        call.fail(context.errors().notLeader());
      } else if (call.countRevisionRetry() > config.maxRevisionRetries()) {
        call.fail(context
            .errors()
            .busy("no revision above the written keys was obtained after "
                + config.maxRevisionRetries() + " tries"));
      } else {
        queue.addFirst(call);
        queuedBytes += call.bytes();
      }
    }
  }

  /**
   * Called when this replica is the leader of the term and has applied everything that earlier
   * terms committed.
   */
  public void onLeading(long newTerm) {
    term = newTerm;
    lastProposed = context.appliedRevision();
    requeueUnproposed();
    inFlight.dropSuperseded(term);
  }

  public void onLeadershipLost() {
    term = 0;
    requeueUnproposed();
    RegionError error = context.errors().notLeader();
    queue.forEach(call -> call.fail(error));
    queue.clear();
    queuedBytes = 0;
  }

  /**
   * Responds to all proposed writes before the replica is closed, since their outcomes will not be
   * reported any more. They may still be applied.
   */
  public void abandon() {
    RegionError error =
        new RegionError.Indeterminate("the replica stopped before the write was applied");
    for (Batch batch : inFlight.batches()) {
      batch.proposed.forEach(call -> call.fail(error));
      batch.retries.forEach((place, retry) -> retry.fail(error));
    }
  }

  /**
   * Queues all batches again that are not proposed yet. Revisions are valid only in the term in
   * which they were requested.
   */
  private void requeueUnproposed() {
    while (!awaitingProposal.isEmpty()) {
      Batch last = awaitingProposal.removeLast();
      inFlight.end(last);
      retryWithNewRevisions(last.calls);
    }
  }

  /**
   * Called after the range has changed. Redirects waiting writes for moved keys. Proposed writes
   * are checked when they are applied.
   */
  public void onSplit() {
    for (Call call : queue) {
      reject(call);
    }
    for (Batch batch : awaitingProposal) {
      batch.calls.forEach(this::reject);
    }
  }

  private void reject(Call call) {
    if (!call.hasResponded() && !context.ownsKeys(call)) {
      call.fail(context.errors().epochMismatch());
    }
  }

  /** Fails calls and requests to the oracle whose deadline has passed. */
  public void tick(long now) {
    for (Call call : queue) {
      expire(call, now, false);
    }
    for (Batch batch : List.copyOf(inFlight.batches())) {
      boolean proposed = batch.stage == Batch.Stage.PROPOSED;
      for (Call call : proposed ? batch.proposed : batch.calls) {
        expire(call, now, proposed);
      }
      batch.retries.forEach((place, retry) -> expire(retry, now, /* proposed= */ true));
      if (batch.stage == Batch.Stage.REQUESTING_REVISIONS
          && now - batch.since > config.oracleTimeout().toNanos()) {
        onRevisions(
            batch, null, new OracleException("no response within " + config.oracleTimeout()));
      }
    }
    fence(now);
  }

  private void expire(Call call, long now, boolean proposed) {
    if (!call.hasResponded() && call.isPast(now)) {
      call.fail(
          proposed
              ? new RegionError.Indeterminate(
                  "the write was proposed but not applied before the deadline")
              : new RegionError.DeadlineExceeded("the write was not proposed before the deadline"));
    }
  }

  /**
   * Proposes an empty entry after a proposal with an unknown outcome. When it is applied, the
   * outcome is decided.
   */
  private void fence(long now) {
    inFlight.dropSuperseded(term);
    if (term == 0 || inFlight.active() > 0) {
      return;
    }
    for (Batch batch : inFlight.batches()) {
      if (batch.inFlightBatch.term() == term
          && now - batch.since > config.fenceAfter().toNanos()) {
        LOG.info(
            "proposal has an unknown outcome, fencing it: region={} highest_revision={}",
            context.descriptor().id(),
            batch.inFlightBatch.highest());
        requestRevisions(List.of(), now);
        return;
      }
    }
  }
}
