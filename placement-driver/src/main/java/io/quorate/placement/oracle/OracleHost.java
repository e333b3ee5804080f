package io.quorate.placement.oracle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ExtendRevisions;
import io.quorate.placement.cluster.PlacementCodec;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RevisionRequest;
import io.quorate.proto.RevisionResponse;
import io.quorate.raft.LogException;
import io.quorate.raft.ReadPoint;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.Witness;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns revisions on PD's leader. A request is answered only after a ReadIndex that started after
 * the request arrived, and only in the term that the ReadIndex confirmed. One ReadIndex serves all
 * requests that are waiting when it starts. Requests that arrive during it form the next batch, so
 * the batch size follows the load without a timer.
 *
 * <p><b>Unique.</b> See {@link RevisionWindow}: the upper bound comes from the log and is proposed
 * in the leader's own term.
 *
 * <p><b>In real-time order.</b> Suppose request B begins after the write with revision a was
 * acknowledged. If one leader assigned both revisions, its counter orders them. Otherwise, let s be
 * the term that assigned a, and t the term confirmed for B after B arrived. If t &lt; s, the leader
 * of s was elected before it assigned a, and therefore before B arrived. A majority would then have
 * refused to confirm t. So t &gt; s, and the first revision of t is above every bound of s.
 *
 * <p><b>A pause between confirmation and response</b> (SIGSTOP, garbage collection) is safe,
 * although a later leader may respond to others meanwhile. The revisions of the confirmed term are
 * lower than those of the later term. But the request had arrived before the later term assigned
 * its first revision; otherwise the ReadIndex would have failed. So every revision of the later
 * term is concurrent with the caller's operation, which may be ordered before it. The same holds
 * for requests for the current revision: writes that a read at an older revision misses were
 * acknowledged after the read began. Stores reject responses with a lower term than they have seen,
 * which also bounds how long such a response can be used.
 *
 * <p><b>A witness</b> replaces the round: a follower in the caller's process whose term was read
 * after the caller's operation began. It proves the same for the time at which it was read, which
 * suffices above.
 *
 * <p>Thread-safe. {@code lock} guards the state. Responses are sent without the lock.
 */
public final class OracleHost {
  private static final Logger LOG = LoggerFactory.getLogger(OracleHost.class);

  private final ReplicatedLog<ProposalResult> log;
  private final RepeatedFailureLog failedProposals =
      new RepeatedFailureLog("persisting the revision limit failed", LOG::warn);
  private final Supplier<ClusterImage> image;
  private final Supplier<String> leaderAddress;
  private final LongSupplier nanoTime;
  private final OracleLimits limits;
  private final PlacementMetrics metrics;

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final ArrayDeque<PendingRevisionRequest> pendingRevisionRequest = new ArrayDeque<>();

  @GuardedBy("lock")
  private int waitingRequests;

  @GuardedBy("lock")
  private @Nullable RevisionWindow window;

  @GuardedBy("lock")
  private boolean settling;

  @GuardedBy("lock")
  private RevisionReserve reserve;

  @GuardedBy("lock")
  private boolean exhausted;
  /**
   * Term in which an extension of the bound was proposed and is not applied yet; 0 if there is
   * none.
   */
  @GuardedBy("lock")
  private long extendingTerm;

  /**
   * @param image returns the newest applied cluster state
   * @param leaderAddress returns the address of PD's leader, empty if unknown
   * @param nanoTime monotonic clock, for metrics and the size of the reserve
   */
  public OracleHost(
      ReplicatedLog<ProposalResult> log,
      Supplier<ClusterImage> image,
      Supplier<String> leaderAddress,
      LongSupplier nanoTime,
      OracleLimits limits,
      PlacementMetrics metrics) {
    this.log = log;
    this.image = image;
    this.leaderAddress = leaderAddress;
    this.nanoTime = nanoTime;
    this.limits = limits;
    this.metrics = metrics;
    this.reserve = new RevisionReserve(limits.windowSize(), 0, 0);
  }

  /**
   * Starts to assign revisions in this term. The records of all earlier terms are applied. Called
   * on the apply thread.
   */
  public void onLeading(long term) {
    synchronized (lock) {
      if (window != null && window.term() >= term) {
        return;
      }
      window = RevisionWindow.startOf(term, image.get().revisionBound());
      reserve = new RevisionReserve(limits.windowSize(), window.counter(), nanoTime.getAsLong());
      exhausted = false;
      LOG.info("revision oracle started: term={} revision={}", term, window.counter());
    }
    extendIfDue();
  }

  /** Stops assigning revisions in this term. The call may be late. */
  public void onLeadershipLost(long term) {
    List<PendingRevisionRequest> orphans;
    synchronized (lock) {
      if (window == null || window.term() > term) {
        return;
      }
      window = null;
      exhausted = false;
      orphans = takeWaiting();
    }
    refuse(orphans, notLeader());
  }

  /**
   * Returns whether this member believes that it is the leader. Requests are answered only after a
   * confirmation.
   */
  public boolean isLeading() {
    synchronized (lock) {
      return window != null;
    }
  }

  /**
   * Returns the newest revision without confirming leadership; empty if this member does not
   * believe that it is the leader.
   */
  public OptionalLong newest() {
    synchronized (lock) {
      return window == null ? OptionalLong.empty() : OptionalLong.of(window.counter());
    }
  }

  /**
   * Returns the window of this member, whose leadership is not confirmed; empty if it assigns no
   * revisions.
   */
  public Optional<RevisionWindow> unconfirmed() {
    synchronized (lock) {
      return Optional.ofNullable(window)
          .filter(now -> now.counter() >= image.get().marks().termBase());
    }
  }

  /** Stops assigning revisions up to this number. The log must already contain a greater bound. */
  public void raise(long to) {
    synchronized (lock) {
      if (window != null) {
        window = window.raisedTo(to);
      }
    }
    extendIfDue();
  }

  /** Answers the requests of one message, immediately or after leadership is confirmed. */
  public void handleRequests(OracleSink sink, List<RevisionRequest> requests) {
    handleRequests(sink, requests, Optional.empty());
  }

  /**
   * Same, for a message that may have a witness. It then does not wait for the confirmations of
   * other messages.
   */
  public void handleRequests(
      OracleSink sink, List<RevisionRequest> requests, Optional<Witness> witness) {
    if (requests.isEmpty()) {
      return;
    }
    for (RevisionRequest request : requests) {
      if (request.getCount() < 0 || request.getCount() > limits.countMax()) {
        String message = "a request for " + Integer.toUnsignedString(request.getCount())
            + " revisions exceeds the limit of " + limits.countMax();
        refuse(
            List.of(new PendingRevisionRequest(sink, requests)),
            error(PlacementError.Code.INVALID, message));
        return;
      }
    }
    PlacementError refusal = null;
    boolean drain = false;
    boolean witnessed = false;
    synchronized (lock) {
      if (window == null) {
        refusal = notLeader();
      } else if (witness.isPresent() && !exhausted) {
        witnessed = true;
      } else if (waitingRequests + requests.size() > limits.waitingRequestsMax()) {
        refusal = error(
            PlacementError.Code.BUSY,
            waitingRequests + " revision requests are already queued; retry later");
      } else {
        pendingRevisionRequest.add(new PendingRevisionRequest(sink, requests));
        waitingRequests += requests.size();
        drain = mayDrain();
      }
    }
    if (refusal != null) {
      refuse(List.of(new PendingRevisionRequest(sink, requests)), refusal);
    }
    if (witnessed) {
      List<PendingRevisionRequest> batch = List.of(new PendingRevisionRequest(sink, requests));
      long startedAt = nanoTime.getAsLong();
      Futures.onComplete(
          log.readIndex(Set.of(witness.orElseThrow())),
          (point, failure) -> settleOrLog(batch, startedAt, point, failure));
    }
    if (drain) {
      drain();
    }
  }

  /** Repeats an extension of the bound whose result was lost. The node calls it periodically. */
  public void tick() {
    extendIfDue();
  }

  /**
   * Claims the processing of batches if there is work and no other thread processes them. Requires
   * the lock.
   */
  @GuardedBy("lock")
  private boolean mayDrain() {
    if (settling || exhausted || pendingRevisionRequest.isEmpty()) {
      return false;
    }
    settling = true;
    return true;
  }

  /**
   * Confirms leadership and processes batches until no request is waiting. Only the thread that
   * claimed {@code settling} runs it.
   */
  private void drain() {
    while (true) {
      List<PendingRevisionRequest> batch;
      synchronized (lock) {
        if (exhausted || pendingRevisionRequest.isEmpty()) {
          settling = false;
          return;
        }
        batch = takeWaiting();
      }
      long startedAt = nanoTime.getAsLong();
      CompletableFuture<ReadPoint> barrier = log.readIndex();
      if (!barrier.isDone()) {
        Futures.onComplete(barrier, (point, failure) -> {
          settleOrLog(batch, startedAt, point, failure);
          drain();
        });
        return;
      }
      Futures.onComplete(
          barrier, (point, failure) -> settleOrLog(batch, startedAt, point, failure));
    }
  }

  /**
   * Catches all exceptions: the oracle must not stay claimed forever after a defect. Runs on the
   * thread that completes the ReadIndex.
   */
  private void settleOrLog(
      List<PendingRevisionRequest> batch,
      long startedAt,
      @Nullable ReadPoint point,
      @Nullable Throwable failure) {
    try {
      settle(batch, startedAt, point, failure);
    } catch (RuntimeException e) {
      LOG.error("revision requests failed: requests={}", count(batch), e);
      refuse(
          batch,
          error(
              PlacementError.Code.UNAVAILABLE,
              "PD could not process the revision request: " + e.getMessage()));
    }
  }

  private void settle(
      List<PendingRevisionRequest> batch,
      long startedAt,
      @Nullable ReadPoint point,
      @Nullable Throwable failure) {
    if (point == null) {
      refuse(batch, unconfirmed(failure));
      return;
    }
    metrics.confirmed(count(batch), nanoTime.getAsLong() - startedAt);
    RevisionAllocation revisionAllocation;
    boolean confirmed;
    synchronized (lock) {
      // Under the lock, so that no revision of a new epoch is sent with the previous one.
      ClusterImage now = image.get();
      revisionAllocation = new RevisionAllocation(now, point.term());
      // The leader that applied a rebuild or a new epoch has a window below its first revision.
      confirmed = window != null
          && window.term() == point.term()
          && window.counter() >= now.marks().termBase();
      if (window != null && confirmed) {
        List<PendingRevisionRequest> rest = revisionAllocation.assign(batch, window);
        window = revisionAllocation.window();
        for (int i = rest.size() - 1; i >= 0; i--) {
          pendingRevisionRequest.addFirst(rest.get(i));
          waitingRequests += rest.get(i).requests().size();
          exhausted = true;
        }
      }
    }
    if (!confirmed) {
      refuse(batch, notLeader());
      return;
    }
    extendIfDue();
    metrics.onResponse(revisionAllocation.responseCount(), revisionAllocation.revisionCount());
    revisionAllocation.send();
    refuse(revisionAllocation.ahead(), behind(revisionAllocation));
  }

  private void extendIfDue() {
    RevisionWindow from;
    long bound;
    synchronized (lock) {
      if (window == null
          || extendingTerm == window.term()
          || !(exhausted || window.isExtensionDue(reserve.size()))) {
        return;
      }
      from = window;
      extendingTerm = from.term();
      reserve = reserve.next(limits.windowSize(), from.counter(), nanoTime.getAsLong());
      bound = Math.max(from.bound(), from.counter() + reserve.size());
    }
    Futures.onComplete(
        log.propose(PlacementCodec.encode(new ExtendRevisions(bound)), from.term()),
        (proposalResult, failure) -> extended(from.term(), bound, failure));
  }

  private void extended(long term, long bound, @Nullable Throwable failure) {
    boolean drain = false;
    synchronized (lock) {
      if (extendingTerm == term) {
        extendingTerm = 0;
      }
      if (failure == null && window != null && window.term() == term) {
        window = window.extendedTo(bound);
        exhausted = false;
        drain = mayDrain();
      }
    }
    if (failure != null) {
      failedProposals.failed("term=" + term + " limit=" + bound + " cause=" + failure.getMessage());
    } else {
      metrics.windowExtended();
    }
    if (drain) {
      drain();
    }
  }

  @GuardedBy("lock")
  private List<PendingRevisionRequest> takeWaiting() {
    List<PendingRevisionRequest> taken = List.copyOf(pendingRevisionRequest);
    pendingRevisionRequest.clear();
    waitingRequests = 0;
    return taken;
  }

  private void refuse(List<PendingRevisionRequest> batch, PlacementError error) {
    if (batch.isEmpty()) {
      return;
    }
    metrics.refused(count(batch));
    for (PendingRevisionRequest refused : batch) {
      OracleResponse.Builder response = OracleResponse.newBuilder().setError(error);
      refused
          .requests()
          .forEach(request ->
              response.addAnswers(RevisionResponse.newBuilder().setAskId(request.getAskId())));
      refused.sink().reply(response.build());
    }
  }

  private static int count(List<PendingRevisionRequest> batch) {
    int requestCount = 0;
    for (PendingRevisionRequest one : batch) {
      requestCount += one.requests().size();
    }
    return requestCount;
  }

  private PlacementError unconfirmed(@Nullable Throwable failure) {
    if (failure instanceof LogException refused && refused.kind() == LogException.Kind.NOT_LEADER) {
      return notLeader();
    }
    return error(
        PlacementError.Code.UNAVAILABLE,
        "PD could not confirm its leadership: "
            + (failure == null ? "no response" : failure.getMessage()));
  }

  private PlacementError notLeader() {
    return error(PlacementError.Code.NOT_LEADER, "this PD is not the leader").toBuilder()
        .setLeaderAddress(leaderAddress.get())
        .build();
  }

  /**
   * Returns the error for a store that has seen a revision which this PD has not assigned. PD's
   * data is then older than the cluster's.
   */
  private static PlacementError behind(RevisionAllocation revisionAllocation) {
    String message = "PD's revision is below a revision that a store has seen: PD is at "
        + revisionAllocation.window().counter()
        + ", the store has seen " + revisionAllocation.seen()
        + ". PD's data was lost or restored from an old copy: restore the latest copy, or start PD with --rebuild";
    if (!revisionAllocation.ahead().isEmpty()) {
      LOG.error(
          "revision oracle rejected a request: term={} cause={}",
          revisionAllocation.window().term(),
          message);
    }
    return error(PlacementError.Code.UNAVAILABLE, message);
  }

  private static PlacementError error(PlacementError.Code code, String message) {
    return PlacementError.newBuilder().setCode(code).setMessage(message).build();
  }
}
