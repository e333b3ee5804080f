package io.quorate.client.call;

import io.quorate.client.Authorization;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.retry.Attempt;
import io.quorate.client.retry.Failure;
import io.quorate.client.route.Route;
import io.quorate.client.store.Deliveries;
import io.quorate.client.store.StoreCall;
import io.quorate.concurrent.Futures;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.trace.RequestTracer;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One operation with its state over all attempts. Not thread-safe: owned by the caller until it is
 * submitted, then by an I/O loop. {@link RegionClient} hands it over.
 */
final class RegionCall<T> extends StoreCall implements Runnable {
  /** Estimated bytes around the body: ids, epoch, deadline. */
  private static final int HEAD_BYTES = 48;

  /**
   * Refusals that do not come from the log, and so say nothing about an earlier attempt. Only
   * stores before release 0.8 return them for a retry.
   */
  private static final Set<RefusalCode> NEVER_LOGGED = Set.of(
      RefusalCode.REQUEST_TOO_LARGE,
      RefusalCode.TOO_MANY_OPERATIONS,
      RefusalCode.PERMISSION_DENIED);

  private final CallOwner client;
  private final CompletableFuture<T> future = new CompletableFuture<>();
  private final long startNanos;
  private final long deadlineNanos;
  private final long sequence;
  private final boolean hasIdempotencyKey;
  private final RequestContext caller;

  private RegionOperation<T> operation;
  private @Nullable LockWait locks;
  private @Nullable Route route;
  private @Nullable Peer peer;
  private int failures;
  private @Nullable Failure lastFailure;
  private volatile @Nullable Throwable lookupRefusal;
  /** Newest revision that the client knew before the first attempt with an unknown outcome. */
  private long newestKnown;

  /** Revision of the users and roles that have permitted the last attempt. */
  private long authRevision;

  private RequestTracer.Span span = RequestTracer.Span.NONE;

  private boolean outcomeUnknown;
  private boolean slowScan;
  private @Nullable T value;
  private @Nullable QuorateException error;

  /**
   * Creates a call.
   *
   * @param sequence sequence number of a write; 0 for a read
   * @param hasIdempotencyKey whether the region receives an idempotency key, so that it recognizes
   *     a retried write
   */
  RegionCall(
      CallOwner client,
      RegionOperation<T> operation,
      long startNanos,
      long deadlineNanos,
      long sequence,
      boolean hasIdempotencyKey,
      RequestContext caller) {
    this.client = client;
    this.operation = operation;
    this.startNanos = startNanos;
    this.deadlineNanos = deadlineNanos;
    this.sequence = sequence;
    this.hasIdempotencyKey = hasIdempotencyKey;
    this.caller = caller;
  }

  /** Makes a span that ends with the call; those of stores and placement drivers belong to it. */
  void trace(RequestTracer tracer) {
    RequestTracer.Span started = tracer.begin(
        RequestTracer.Side.CLIENT, "quorate " + operation.kind().tag(), /* parent= */ "");
    span = started;
    Futures.onComplete(
        future, (done, failure) -> started.end(failure == null ? null : failure.toString()));
  }

  /** Returns the span of the call; one that records nothing if it is not traced. */
  RequestTracer.Span span() {
    return span;
  }

  @Override
  protected boolean isGet() {
    return operation.kind() == RequestKind.GET
        || operation.kind() == RequestKind.KEY_TIME_TO_LIVE
        || (operation instanceof RegionOperation.RangePart part && part.span().isSingle());
  }

  @Override
  protected long regionId() {
    return route == null ? 0 : route.region().id().value();
  }

  @Override
  protected Optional<RegionDescriptor> region() {
    return Optional.ofNullable(route).map(Route::region);
  }

  @Override
  protected boolean canBeRedirected(boolean sent) {
    return peer != null
        && (repeatable() || !sent)
        && ((operation.anyReplica() && failures == 0)
            || client.isLedElsewhere(operation.key(), peer.store()));
  }

  @Override
  protected boolean isUrgent() {
    return operation.kind().isUrgent();
  }

  @Override
  protected boolean isAbandoned() {
    return caller.callerLeft().getAsBoolean();
  }

  @Override
  protected String flow() {
    return caller.flow();
  }

  /** Returns whether a retry after the failure adds to the load of a store that cannot keep up. */
  boolean needsRetryBudget(Failure failure) {
    return failure instanceof Failure.Rejected regionFailure
        && regionFailure.error() instanceof RegionError.ServerBusy
        && !isUrgent();
  }

  @Override
  protected boolean isPut() {
    RequestKind kind = operation.kind();
    return kind == RequestKind.PUT || kind == RequestKind.UPDATE || kind == RequestKind.APPEND;
  }

  RegionOperation<T> operation() {
    return operation;
  }

  CompletableFuture<T> future() {
    return future;
  }

  @Override
  public long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns whether an earlier attempt may have been executed, or may still be. */
  boolean outcomeUnknown() {
    return outcomeUnknown;
  }

  /** Returns whether the operation may be retried although it may have been executed. */
  boolean repeatable() {
    return hasIdempotencyKey || !operation.writes();
  }

  /** Records whether the failed attempt of a write has an unknown outcome. */
  void recordOutcome(Failure failure) {
    if (operation.writes() && failure.mayHaveHappened()) {
      outcomeUnknown = true;
    }
  }

  int failures() {
    return failures;
  }

  /** Returns the failure of the last attempt; null before the first one. */
  @Nullable
  Failure lastFailure() {
    return lastFailure;
  }

  /** Records a permanent failure of a lookup, which prevents the next attempt. Thread-safe. */
  void onLookupRefused(Throwable failure) {
    lookupRefusal = failure;
  }

  @Nullable
  Throwable lookupRefusal() {
    return lookupRefusal;
  }

  Attempt countFailure(Failure failure, long remainingMillis) {
    lastFailure = failure;
    slowScan |= operation instanceof RegionOperation.RangePart && !isGet() && ranOutOfTime(failure);
    return new Attempt(++failures, repeatable(), outcomeUnknown, remainingMillis);
  }

  private static boolean ranOutOfTime(Failure failure) {
    return (failure instanceof Failure.TimedOut late && late.sent())
        || (failure instanceof Failure.Rejected regionFailure
            && regionFailure.error() instanceof RegionError.DeadlineExceeded);
  }

  /**
   * Returns whether this is a read of many keys that has outlasted an attempt. It may just be long,
   * and each further attempt would start it again.
   */
  boolean isSlowScan() {
    return slowScan;
  }

  @Nullable
  Route route() {
    return route;
  }

  @Nullable
  Peer peer() {
    return peer;
  }

  void setTarget(Route to, Peer target, long attemptDeadlineNanos) {
    route = to;
    peer = target;
    setAttemptDeadlineNanos(attemptDeadlineNanos);
  }

  /**
   * Records a lock conflict. A range read is then bound to the revision at which it met the locks.
   */
  LockWait onLockConflict(long revision) {
    if (revision > 0) {
      operation = operation.at(revision);
    }
    LockWait conflict = locks == null ? new LockWait(operation.lockWait()) : locks;
    locks = conflict;
    if (conflict.isOvertakenGet()) {
      // The transactions that it may pass commit above an earlier revision, so they are dropped.
      operation = operation.asSnapshot();
      locks = null;
    }
    return conflict;
  }

  void fail(QuorateException cause, Deliveries deliveries) {
    error = cause;
    finish(deliveries);
  }

  /** Ends the call without a further attempt. The cause says nothing about the earlier ones. */
  void reject(QuorateException cause, Deliveries deliveries) {
    fail(
        outcomeUnknown
            ? new OutcomeUnknownException(
                "the outcome of the write is unknown: " + cause.getMessage())
            : cause,
        deliveries);
  }

  @Override
  public void run() {
    QuorateException failed = error;
    if (failed != null) {
      future.completeExceptionally(failed);
    } else {
      // A result is null only for Void operations, and there are none.
      @SuppressWarnings("NullAway")
      var _ = future.complete(value);
    }
  }

  @Override
  protected Request.Builder request(long nowNanos) {
    Route to = route;
    Peer target = peer;
    if (to == null || target == null) {
      throw new IllegalStateException("the request has no route");
    }
    Request.Builder request = Request.newBuilder()
        .setRegionId(to.region().id().value())
        .setEpoch(to.wireEpoch())
        .setReplicaId(target.replica())
        .setTimeoutMs((int) Math.min(
            Integer.MAX_VALUE,
            Math.max(1, TimeUnit.NANOSECONDS.toMillis(attemptDeadlineNanos() - nowNanos))))
        .setSequence(sequence)
        .setFlow(flow())
        .setTrace(span.traceparent());
    if (hasIdempotencyKey) {
      if (!outcomeUnknown) {
        newestKnown = client.newestRevision();
      }
      request.setNewestKnown(newestKnown).setRepeated(outcomeUnknown);
    }
    if (!caller.authorization().equals(Authorization.NONE)) {
      authRevision = caller.authorization().revision();
      request.setAuthRevision(authRevision);
    }
    LockWait conflict = locks;
    if (conflict != null) {
      request.addAllPastTxns(conflict.passed());
    }
    operation.fill(request);
    client.addWitness(request);
    return request;
  }

  @Override
  protected int sizeBytes() {
    return operation.sizeBytes() + HEAD_BYTES + flow().length();
  }

  @Override
  protected void onResponse(Response response, Deliveries deliveries) {
    try {
      handle(response, deliveries);
    } catch (RuntimeException | Error e) {
      abort(e, deliveries);
    }
  }

  /**
   * Ends the call after an exception. Its connection has released it, and must go on with the other
   * calls.
   */
  private void abort(Throwable thrown, Deliveries deliveries) {
    fail(
        operation.writes()
            ? new OutcomeUnknownException("the outcome of the write is unknown: " + thrown)
            : CallFailures.unexpected(thrown),
        deliveries);
  }

  private void handle(Response response, Deliveries deliveries) {
    Response.BodyCase body = response.getBodyCase();
    client.observeRevision(response.getRevision());
    if (body == operation.responseType()) {
      client.succeeded(this);
      value = operation.result(response);
      finish(deliveries);
    } else if (body == Response.BodyCase.REFUSAL
        && response.getRefusal().getCode() == RefusalCode.LOCKED
        // An earlier attempt may still arrive, so only the same write may be sent again.
        && (operation.respectsLocks() || outcomeUnknown)) {
      client.locked(this, response);
    } else if (body == Response.BodyCase.REFUSAL) {
      refused(response.getRefusal(), deliveries);
    } else if (response.getAuthChanged() && !caller.authorization().equals(Authorization.NONE)) {
      client.reauthorize(this, caller.authorization().recheck(authRevision));
    } else if (body == Response.BodyCase.REGION_ERROR) {
      client.failed(this, new Failure.Rejected(Wire.error(response.getRegionError())), deliveries);
    } else {
      client.failed(
          this,
          new Failure.Rejected(new RegionError.Indeterminate(
              "the store responded to " + operation.kind() + " with " + body)),
          deliveries);
    }
  }

  private void refused(Refusal refusal, Deliveries deliveries) {
    Optional<RegionOperation<T>> next = operation.redirect(refusal, outcomeUnknown);
    if (next.isPresent()) {
      operation = next.get();
      locks = null;
      client.observeRevision(refusal.getConflict().getRevision());
      client.start(this);
    } else if (outcomeUnknown && NEVER_LOGGED.contains(refusal.getCode())) {
      fail(
          new OutcomeUnknownException(
              "the outcome of the write is unknown: " + refusal.getMessage()),
          deliveries);
    } else {
      fail(RefusedException.of(refusal), deliveries);
    }
  }

  @Override
  protected void failed(Failure failure, Deliveries deliveries) {
    try {
      client.failed(this, failure, deliveries);
    } catch (RuntimeException | Error e) {
      abort(e, deliveries);
    }
  }

  private void finish(Deliveries deliveries) {
    client.finished(operation.kind(), startNanos, error);
    if (caller.inline()) {
      run();
    } else {
      deliveries.add(this);
    }
  }
}
