package io.quorate.client.call;

import io.quorate.auth.AuthError;
import io.quorate.client.ClientClosedException;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.SortOrder;
import io.quorate.client.Timeouts;
import io.quorate.client.UnavailableException;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.retry.Decision;
import io.quorate.client.retry.Failure;
import io.quorate.client.route.RegionDirectory;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable.Piece;
import io.quorate.client.store.Deliveries;
import io.quorate.client.store.LeaderSearch;
import io.quorate.client.store.RetryBudget;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.StatusRule;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RequestKind;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.TxnValidation;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.trace.RequestTracer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends operations to the region that owns their keys: it finds the route, sends the request and
 * retries according to the retry policy. Owned by a client. Thread-safe, never blocks.
 */
public final class RegionClient implements CallOwner {
  private final ClientConfig config;
  private final RegionDirectory directory;
  private final Executor callbacks;
  private final ClientMetrics metrics;
  private final ScheduledExecutorService loop;
  private final Supplier<LockConflicts> lockConflicts;
  private final ClusterLimits limits;
  private final Witnesses witnesses;
  private final AtomicLong sequence = new AtomicLong();
  private final AtomicLong newestRevision = new AtomicLong();
  private final StoreConnections connections;
  private final RetryBudget retryBudget = new RetryBudget();
  // Calls that wait for a delay or a route. The thread that removes a call from the set owns it.
  private final Set<RegionCall<?>> parked = ConcurrentHashMap.newKeySet();
  private final CancellableDelays cancellableDelays;
  private volatile boolean closed;

  /**
   * @param lockConflicts called at each conflict. Its result sends requests through this client, so
   *     it is created later
   */
  public RegionClient(
      ClientConfig config,
      PlacementClient placement,
      ChannelFactory channels,
      Executor callbacks,
      ClientMetrics metrics,
      long clientId,
      Supplier<LockConflicts> lockConflicts) {
    this.lockConflicts = lockConflicts;
    this.config = config;
    this.callbacks = callbacks;
    this.metrics = metrics;
    this.loop = channels.loop();
    this.cancellableDelays = new CancellableDelays(loop);

    this.directory = new RegionDirectory(placement, loop, metrics::lookedUp);
    this.connections = new StoreConnections(
        config, directory, placement::clusterId, channels, callbacks, clientId);
    directory.onStore(channels::addRelay);
    this.witnesses = new Witnesses(channels.localReplicas(), placement.oracle());
    this.limits = new ClusterLimits(this, placement, config.maxRequestBytes());
  }

  public Witnesses witnesses() {
    return witnesses;
  }

  public ClusterLimits limits() {
    return limits;
  }

  public boolean isClosed() {
    return closed;
  }

  public CancellableDelays cancellableDelays() {
    return cancellableDelays;
  }

  public RegionDirectory directory() {
    return directory;
  }

  public LeaderSearch leaderSearch() {
    return connections.leaders();
  }

  public long deadlineNanos(Optional<Duration> timeout) {
    return System.nanoTime()
        + timeout.map(Timeouts::limited).orElse(config.requestTimeout()).toNanos();
  }

  /** Starts an operation for code that never blocks. */
  public <T> CompletableFuture<T> execute(RegionOperation<T> operation, long deadlineNanos) {
    return execute(operation, deadlineNanos, RequestContext.INLINE);
  }

  /** Starts an operation for a caller. */
  public <T> CompletableFuture<T> execute(
      RegionOperation<T> operation, long deadlineNanos, RequestContext caller) {
    RegionCall<T> call = new RegionCall<>(
        this,
        operation,
        System.nanoTime(),
        deadlineNanos,
        operation.writes() ? sequence.incrementAndGet() : 0,
        operation.hasIdempotencyKey() && config.retriesWrites(),
        caller);
    if (!config.tracer().equals(RequestTracer.NONE)) {
      call.trace(config.tracer());
    }
    if (limits.admits(operation)) {
      start(call);
    } else {
      Futures.onComplete(limits.admit(operation, deadlineNanos), (open, failure) -> {
        if (failure == null) {
          start(call);
        } else {
          reject(
              call,
              CallResults.unwrap(failure) instanceof QuorateException cause ? cause : closedNow());
        }
      });
    }
    return call.future();
  }

  /** Splits a range into one piece per region. Loads missing routes first. */
  public CompletableFuture<List<Piece>> plan(KeyRange range, long deadlineNanos) {
    if (closed) {
      return CompletableFuture.failedFuture(closedNow());
    }
    List<Piece> pieces = directory.table().split(range);
    for (Piece piece : pieces) {
      if (piece.route() == null) {
        return bounded(directory.load(piece.range().start()), deadlineNanos)
            .thenCompose(loaded -> plan(range, deadlineNanos));
      }
    }
    if (pieces.size() > 1 && TxnValidation.isKeyMissing(pieces.getFirst().range())) {
      // The region before the byte 00 can hold no key, and refuses its own range as the empty key.
      pieces = pieces.subList(1, pieces.size());
    }
    return CompletableFuture.completedFuture(pieces);
  }

  /** Returns the piece of {@link #plan} at which a scan begins. The range must not be empty. */
  public CompletableFuture<Piece> planFirst(KeyRange range, SortOrder order, long deadlineNanos) {
    if (closed) {
      return CompletableFuture.failedFuture(closedNow());
    }
    Piece piece = order == SortOrder.ASCENDING
        ? directory.table().first(range)
        : directory.table().last(range);
    if (TxnValidation.isKeyMissing(piece.range()) && !piece.range().equals(range)) {
      return planFirst(KeyRange.of(piece.range().end(), range.end()), order, deadlineNanos);
    }
    return piece.route() != null
        ? CompletableFuture.completedFuture(piece)
        : bounded(directory.load(piece.range().start()), deadlineNanos)
            .thenCompose(loaded -> planFirst(range, order, deadlineNanos));
  }

  /**
   * Returns the result of the future, or {@link UnavailableException} at the deadline, or
   * {@link ClientClosedException} when the client is closed.
   */
  public <T> CompletableFuture<T> bounded(CompletableFuture<T> future, long deadlineNanos) {
    CompletableFuture<T> bounded = new CompletableFuture<>();
    CompletableFuture<Void> timeout = cancellableDelays.pause(deadlineNanos - System.nanoTime());
    Futures.onComplete(timeout, (over, ended) -> {
      if (ended == null) {
        bounded.completeExceptionally(
            new UnavailableException("the placement driver did not respond before the deadline"));
      } else if (ended instanceof ClientClosedException) {
        bounded.completeExceptionally(ended);
      }
    });
    Futures.onComplete(future, (value, failure) -> {
      timeout.cancel(false);
      if (failure == null) {
        bounded.complete(value);
      } else {
        bounded.completeExceptionally(closed ? closedNow() : CallFailures.ofPlacement(failure));
      }
    });
    return bounded;
  }

  /**
   * Sends the next attempt of a call. Never throws: the call has no timer yet that would end it.
   */
  @Override
  public void start(RegionCall<?> call) {
    try {
      send(call);
    } catch (RuntimeException | Error e) {
      parked.remove(call);
      reject(
          call, e instanceof RejectedExecutionException ? closedNow() : CallFailures.unexpected(e));
    }
  }

  private void send(RegionCall<?> call) {
    if (closed) {
      reject(call, closedNow());
      return;
    }
    Throwable refusal = call.lookupRefusal();
    if (refusal != null) {
      reject(call, CallFailures.ofPlacement(refusal));
      return;
    }
    Route route = directory.table().find(call.operation().key());
    if (route == null) {
      call.span().run(() -> park(call, directory.load(call.operation().key())));
      return;
    }
    KeyRange span = call.operation().span();
    if (span != null && !route.region().range().contains(span)) {
      reject(
          call,
          new RefusedException(
              RefusalCode.SPANS_REGIONS,
              "the keys " + span
                  + " are in several regions: one request can change keys of only one region"));
      return;
    }
    Peer peer = selectPeer(route, call);
    StoreDescriptor store = directory.store(peer.store());
    if (store == null) {
      retryLater(call, new Failure.NoRoute("the address of store " + peer.store() + " is unknown"));
      return;
    }
    call.setTarget(route, peer, attemptDeadline(call));
    connections.get(store).submit(call);
  }

  /**
   * Selects the replica for the next attempt. If any replica may serve the request, the choice
   * alternates between a near or random replica and the leader, since only one of them may be up.
   */
  private Peer selectPeer(Route route, RegionCall<?> call) {
    int failures = call.failures();
    if (!call.operation().anyReplica() || failures % 2 == 1) {
      Peer next = route.nextPeer(failures);
      boolean guessed = route.leader() == null || call.operation().anyReplica();
      return failures == 0 && !guessed ? next : avoidingFailed(route, next, failures, guessed);
    }
    Peer any = route
        .voterOn(config.nearStore())
        .filter(near -> failures == 0 || ThreadLocalRandom.current().nextBoolean())
        .orElseGet(() -> route.anyPeer(ThreadLocalRandom.current()));
    return avoidingFailed(route, any, failures, /* guessed= */ true);
  }

  /**
   * Replaces a peer whose store has just failed. Another voter holds the request until the new
   * leader is known.
   *
   * @param guessed whether another voter is as good a choice, so that a silent store is avoided too
   */
  private Peer avoidingFailed(Route route, Peer next, int failures, boolean guessed) {
    long now = System.nanoTime();
    Predicate<Peer> failed = peer -> connections.hasJustFailed(peer.store(), now)
        || (guessed && connections.isSilent(peer.store(), now));
    if (!failed.test(next)) {
      return next;
    }
    List<Peer> others = route.region().peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER && !failed.test(peer))
        .toList();
    return others.isEmpty() ? next : others.get(failures % others.size());
  }

  private long attemptDeadline(RegionCall<?> call) {
    if (!call.repeatable() || call.isSlowScan()) {
      return call.deadlineNanos();
    }
    // Ten doublings of a longer timeout could overflow.
    long first = Math.min(config.attemptTimeout().toNanos(), TimeUnit.DAYS.toNanos(1));
    long timeout = first << Math.min(call.failures(), 10);
    long attempt = System.nanoTime() + timeout;
    return attempt - call.deadlineNanos() < 0 ? attempt : call.deadlineNanos();
  }

  /**
   * Returns the newest revision that any store has returned. A request sent now is executed after
   * it.
   */
  @Override
  public long newestRevision() {
    return newestRevision.get();
  }

  @Override
  public boolean isLedElsewhere(Bytes key, StoreId store) {
    return directory.isLedElsewhere(key, store);
  }

  @Override
  public void addWitness(Request.Builder request) {
    witnesses.addTo(request);
  }

  @Override
  public void observeRevision(long revision) {
    if (revision > newestRevision.get()) {
      newestRevision.accumulateAndGet(revision, Math::max);
    }
  }

  /**
   * Handles a successful attempt. If the route had no leader, the responding replica is the leader.
   */
  @Override
  public void succeeded(RegionCall<?> call) {
    retryBudget.succeeded();
    Route route = call.route();
    Peer peer = call.peer();
    if (route != null
        && peer != null
        && route.leader() == null
        && !call.operation().anyReplica()) {
      directory.leaderIs(route.region(), peer);
    }
  }

  @Override
  public void finished(RequestKind kind, long startNanos, @Nullable QuorateException error) {
    metrics.finished(kind, startNanos, error);
  }

  /** Handles a failed attempt: updates the routes, then retries or gives up. */
  @Override
  public void failed(RegionCall<?> call, Failure failure, Deliveries deliveries) {
    if (failure instanceof Failure.Rejected regionFailure) {
      directory.learn(regionFailure.error(), call.route(), call.peer());
    }
    call.recordOutcome(failure);
    if (AuthError.ofLogin(failure.message()).isPresent()
        || StatusRule.refusesIdentity(failure.message())) {
      reject(call, CallFailures.ofReason(failure.message()));
      return;
    }
    long remaining = TimeUnit.NANOSECONDS.toMillis(call.deadlineNanos() - System.nanoTime());
    Decision decision = config
        .retry()
        .decide(
            call.countFailure(failure, remaining),
            closed ? new Failure.Closed(failure.mayHaveHappened(), failure.message()) : failure,
            ThreadLocalRandom.current().nextDouble());
    if (decision instanceof Decision.Retry retry && call.needsRetryBudget(failure)) {
      decision = retryBudget.limit(
          retry, failure, call.outcomeUnknown(), System.nanoTime(), call.deadlineNanos());
    }
    metrics.decided(decision, call.outcomeUnknown());
    if (decision instanceof Decision.GiveUp giveUp) {
      call.fail(CallFailures.exception(giveUp), deliveries);
    } else if (decision instanceof Decision.Retry retry) {
      retry(call, retry);
    }
  }

  /**
   * Handles a lock conflict. The request was certainly not executed, and is sent again after its
   * locks were resolved.
   */
  @Override
  public void locked(RegionCall<?> call, Response response) {
    LockWait wait = call.onLockConflict(response.getRevision());
    Future<?> timer = parkUntilDeadline(
        call,
        "the request did not finish before the deadline because of locks: "
            + response.getRefusal().getMessage());
    Futures.onComplete(
        wait.unblock(
            lockConflicts.get(),
            response.getRefusal(),
            response.getRevision(),
            call.deadlineNanos()),
        (done, failure) -> {
          timer.cancel(false);
          if (parked.remove(call)) {
            start(call);
          }
        });
    rejectIfClosed(call);
  }

  /** Sends a write again when its caller has passed the current users and roles. */
  @Override
  public void reauthorize(RegionCall<?> call, CompletableFuture<Void> permitted) {
    Future<?> timer = parkUntilDeadline(
        call, "the permissions of the user could not be checked before the deadline");
    Futures.onComplete(permitted, (done, failure) -> {
      timer.cancel(false);
      if (!parked.remove(call)) {
        return;
      }
      if (failure == null) {
        start(call);
      } else {
        reject(
            call,
            CallResults.unwrap(failure) instanceof QuorateException cause
                ? cause
                : CallFailures.ofPlacement(failure));
      }
    });
    rejectIfClosed(call);
  }

  private void retry(RegionCall<?> call, Decision.Retry retry) {
    Route route = call.route();
    Peer peer = call.peer();
    if (route != null) {
      if (retry.otherPeer() && peer != null) {
        directory.leaderFailed(route.region(), peer);
      }
      if (retry.refresh()) {
        call.span().run(() -> refresh(call, route));
      }
    }
    if (retry.pauseMillis() == 0) {
      start(call);
      return;
    }
    parked.add(call);
    Futures.schedule(
        loop,
        () -> {
          if (parked.remove(call)) {
            start(call);
          }
        },
        retry.pauseMillis(),
        TimeUnit.MILLISECONDS);
    rejectIfClosed(call);
  }

  /** The call does not wait for PD, since another replica may serve it. */
  private void refresh(RegionCall<?> call, Route route) {
    Futures.onComplete(directory.refresh(route.region()), (done, failure) -> {
      if (failure != null && CallFailures.isPermanent(failure)) {
        call.onLookupRefused(failure);
      }
    });
  }

  private void park(RegionCall<?> call, CompletableFuture<Void> loaded) {
    Failure last = call.lastFailure();
    Future<?> timer = parkUntilDeadline(
        call,
        "no placement driver of " + config.placement()
            + " returned the region of the key before the deadline"
            + (last == null ? "" : "; last: " + last.message()));
    Futures.onComplete(loaded, (done, failure) -> {
      timer.cancel(false);
      if (!parked.remove(call)) {
        return;
      }
      if (failure == null) {
        if (directory.table().find(call.operation().key()) != null) {
          start(call);
        } else {
          retryLater(call, new Failure.NoRoute("the placement driver knows no region for the key"));
        }
        return;
      }
      String reason = String.valueOf(CallResults.unwrap(failure).getMessage());
      if (CallFailures.isPermanent(failure)) {
        reject(call, CallFailures.ofPlacement(failure));
      } else {
        retryLater(call, new Failure.NoRoute(reason));
      }
    });
    rejectIfClosed(call);
  }

  /** Parks a call. If it is still parked at its deadline, it fails with the given reason. */
  private Future<?> parkUntilDeadline(RegionCall<?> call, String reason) {
    parked.add(call);
    return loop.schedule(
        () -> {
          if (parked.remove(call)) {
            reject(call, new UnavailableException(reason));
          }
        },
        Math.max(0, call.deadlineNanos() - System.nanoTime()),
        TimeUnit.NANOSECONDS);
  }

  private void retryLater(RegionCall<?> call, Failure failure) {
    Deliveries deliveries = new Deliveries(callbacks);
    failed(call, failure, deliveries);
    deliveries.flush();
  }

  private void reject(RegionCall<?> call, QuorateException cause) {
    Deliveries deliveries = new Deliveries(callbacks);
    call.reject(cause, deliveries);
    deliveries.flush();
  }

  private void rejectIfClosed(RegionCall<?> call) {
    if (closed && parked.remove(call)) {
      reject(call, closedNow());
    }
  }

  /** Fails all parked calls and closes all connections. */
  public void close() {
    closed = true;
    cancellableDelays.close();
    List.copyOf(parked).forEach(this::rejectIfClosed);
    directory.close();
    connections.close();
  }

  public static ClientClosedException closedNow() {
    return new ClientClosedException("the client was closed");
  }
}
