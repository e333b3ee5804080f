package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.model.Protocol;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.ClusterEpoch;
import io.quorate.proto.OracleRequest;
import io.quorate.proto.OracleResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RevisionRequest;
import io.quorate.proto.RevisionResponse;
import io.quorate.proto.WitnessedTerm;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Requests revisions from PD over one stream. Requests that arrive while others are in flight are
 * combined into one, so the number of messages does not grow with the number of callers. Requests
 * survive a change of PD's leader; revisions whose response was lost stay unused. Owned by
 * {@link PlacementClient}. Thread-safe. Futures complete on the placement client's loop, which must
 * never be blocked.
 *
 * <p>A future completes only with the response to a request that was sent after the call. A
 * response with a lower term, or with a lower revision than was known when the request was sent, is
 * rejected, and the request is retried.
 *
 * @hidden
 */
@Internal
public final class OracleClient {
  private static final Executor AFTER_MESSAGE_WAIT =
      CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, Runnable::run);

  private final LeaderFinder finder;
  private final PlacementClientConfig config;
  private final ScheduledExecutorService loop;
  private final LeaderStream<OracleRequest, OracleResponse> stream;

  private final Queue<Waiter> arrivals = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean woken = new AtomicBoolean();
  private final AtomicInteger pending = new AtomicInteger();
  private final AtomicLong seen = new AtomicLong();
  private volatile OracleState newest = OracleState.NONE;
  private volatile NamespaceTable namespaces = NamespaceTable.EMPTY;
  private volatile boolean withNamespaces;
  private volatile int gatewayPort;
  private final Runnable wake = this::wake;
  private volatile Supplier<Optional<WitnessedTerm>> witness = Optional::empty;
  private volatile Executor sends = Runnable::run;
  private volatile Executor responses = Runnable::run;

  // The fields below are confined to the loop.
  private final ArrayDeque<Waiter> nextWaiters = new ArrayDeque<>();
  private final ArrayDeque<Waiter> currentWaiters = new ArrayDeque<>();
  private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();
  private long lastRequestId;
  private long highestTerm;
  private boolean started;
  private boolean watchdogArmed;
  private boolean closed;

  OracleClient(LeaderFinder finder, PlacementClientConfig config, ScheduledExecutorService loop) {
    this.finder = finder;
    this.config = config;
    this.loop = loop;
    this.stream = new LeaderStream<>(
        finder,
        config,
        loop,
        PlacementServiceGrpc.getOracleMethod(),
        OracleResponse::getError,
        new StreamHandler());
  }

  /**
   * Lets a caller that works in batches keep them together.
   *
   * @param sends runs the task that sends new requests; may delay it until the calling thread has
   *     made all its requests
   * @param responses runs the task that completes all futures of a response, immediately and on the
   *     calling thread
   */
  public void batchWith(Executor sends, Executor responses) {
    this.sends = sends;
    this.responses = responses;
  }

  /**
   * Sets the source of the term of this process's PD member. It is read for each message, after the
   * calls that it serves.
   */
  public void witnessWith(Supplier<Optional<WitnessedTerm>> source) {
    witness = source;
  }

  /**
   * Requests consecutive new revisions.
   *
   * @param count number of revisions, 1 or more
   * @return fails with {@link PlacementException} if PD does not respond in time
   */
  public CompletableFuture<RevisionBlock> next(int count) {
    return next(count, traces());
  }

  /**
   * Same as {@link #next(int)}, for traced requests.
   *
   * @param traces W3C traceparent of each
   */
  public CompletableFuture<RevisionBlock> next(int count, List<String> traces) {
    if (count < 1) {
      throw new IllegalArgumentException("count must be 1 or more, not " + count);
    }
    return request(count, traces, sends).block;
  }

  /**
   * Requests the highest assigned revision. The request is sent after this call.
   *
   * @return fails with {@link PlacementException} if PD does not respond in time
   */
  public CompletableFuture<OracleState> current() {
    return current(traces());
  }

  /**
   * Same as {@link #current()}, for traced requests.
   *
   * @param traces W3C traceparent of each
   */
  public CompletableFuture<OracleState> current(List<String> traces) {
    return request(0, traces, sends).state;
  }

  /**
   * Same as {@link #current()}, but shares the next message that another call sends, and waits a
   * moment for one. PD confirms one message at a time, so a message of its own would delay a write
   * that follows it by a round trip.
   */
  CompletableFuture<OracleState> currentWithNextMessage() {
    return request(0, List.of(), AFTER_MESSAGE_WAIT).state;
  }

  private List<String> traces() {
    String trace = config.tracer().current();
    return trace.isEmpty() ? List.of() : List.of(trace);
  }

  /** Returns the newest state from any response. Sends no request. */
  public OracleState newestKnown() {
    return newest;
  }

  /**
   * Makes the responses to all later requests update {@link #namespaces}. Only for processes of the
   * cluster.
   */
  public void followNamespaces() {
    withNamespaces = true;
  }

  /**
   * Reports with all later requests that this process is a gateway, whose port no namespace may
   * get.
   */
  public void reportGatewayPort(int port) {
    gatewayPort = port;
  }

  /**
   * Returns the epoch of the cluster, at least as of every completed request. Sends no request.
   *
   * @hidden
   */
  public ClusterEpoch epoch() {
    return finder.identity().epoch();
  }

  /** Returns the namespaces, at least as of every completed request. Sends no request. */
  public NamespaceTable namespaces() {
    return namespaces;
  }

  /** Records a revision from another source. PD's revision must be at or above it. */
  public void observe(long revision) {
    if (revision > seen.get()) {
      seen.accumulateAndGet(revision, Math::max);
    }
  }

  private Waiter request(int count, List<String> traces, Executor sender) {
    Waiter waiter =
        new Waiter(count, System.nanoTime() + config.requestTimeout().toNanos(), traces);
    if (pending.getAndIncrement() >= config.maxPendingRevisionRequests()) {
      pending.decrementAndGet();
      waiter.fail(new PlacementException(
          PlacementError.Code.BUSY,
          "more than " + config.maxPendingRevisionRequests()
              + " revision requests are pending (maxPendingAsks)"));
      return waiter;
    }
    arrivals.add(waiter);
    sender.execute(wake);
    return waiter;
  }

  private void wake() {
    if (woken.compareAndSet(false, true)) {
      try {
        loop.execute(this::flush);
      } catch (RejectedExecutionException loopHasEnded) {
        woken.set(false);
        failAll(arrivals);
      }
    }
  }

  void close() {
    closed = true;
    stream.close();
    takeArrivals();
    requeueInFlight();
    failAll(nextWaiters);
    failAll(currentWaiters);
  }

  private void failAll(Queue<Waiter> waiters) {
    for (Waiter waiter; (waiter = waiters.poll()) != null; ) {
      pending.decrementAndGet();
      waiter.fail(LeaderFinder.closedNow());
    }
  }

  private void takeArrivals() {
    woken.set(false);
    for (Waiter waiter; (waiter = arrivals.poll()) != null; ) {
      (waiter.count == 0 ? currentWaiters : nextWaiters).add(waiter);
    }
  }

  private void flush() {
    takeArrivals();
    if (closed) {
      failAll(nextWaiters);
      failAll(currentWaiters);
      return;
    }
    if (!started) {
      started = true;
      stream.start();
    }
    armWatchdog();
    while ((!nextWaiters.isEmpty() || !currentWaiters.isEmpty())
        && inFlight.size() < config.maxOracleBatches()
        && stream.isReady()) {
      sendBatch();
    }
    if (!inFlight.isEmpty()) {
      stream.awaitResponse();
    }
  }

  private void sendBatch() {
    long known = seen.get();
    OracleRequest.Builder request = OracleRequest.newBuilder()
        .setEnvelope(finder.identity().envelope())
        .setWithNamespaces(withNamespaces)
        .setGatewayPort(gatewayPort);
    Batch batch = new Batch(known, System.nanoTime());
    if (!currentWaiters.isEmpty()) {
      batch.currentId = ++lastRequestId;
      batch.currents.addAll(currentWaiters);
      currentWaiters.clear();
      request.addAsks(request(batch.currents).setAskId(batch.currentId).setSeen(known));
    }
    if (!nextWaiters.isEmpty()) {
      batch.nextId = ++lastRequestId;
      while (!nextWaiters.isEmpty() && batch.hasCapacityFor(nextWaiters.element())) {
        Waiter waiter = nextWaiters.remove();
        batch.nextCount += waiter.count;
        batch.nexts.add(waiter);
      }
      request.addAsks(
          request(batch.nexts).setAskId(batch.nextId).setCount(batch.nextCount).setSeen(known));
    }
    witness.get().ifPresent(request::setWitness);
    inFlight.add(batch);
    stream.send(request.build());
  }

  private static RevisionRequest.Builder request(List<Waiter> waiters) {
    RevisionRequest.Builder request = RevisionRequest.newBuilder();
    waiters.forEach(waiter -> request.addAllTraces(waiter.traces));
    return request;
  }

  private void onResponse(OracleResponse response) {
    PlacementError error = response.getError();
    if (error.getCode() != PlacementError.Code.OK) {
      stream.restart(error.getCode() + " " + error.getMessage());
      // A leader that was found before it had created the cluster refuses the missing id.
      if (error.getCode() == PlacementError.Code.WRONG_CLUSTER && epoch().getId() != 0) {
        failWaiters(new PlacementException(error.getCode(), error.getMessage()));
      }
      return;
    }
    if (response.getTerm() < highestTerm) {
      stream.restart("term " + response.getTerm() + " is older than " + highestTerm);
      return;
    }
    highestTerm = response.getTerm();
    if (response.hasEpoch()) {
      finder.onEpoch(response.getEpoch());
    }
    if (response.hasNamespaces()) {
      namespaces = namespaces.with(response.getNamespaces());
    }
    for (RevisionResponse reply : response.getAnswersList()) {
      if (!accept(response, reply)) {
        stream.restart("revision " + reply.getRevision() + " is older than one already known");
        return;
      }
    }
    inFlight.removeIf(Batch::isDone);
    flush();
  }

  /**
   * Processes a response. Returns false if it is outdated. A response without a pending request is
   * ignored.
   */
  private boolean accept(OracleResponse response, RevisionResponse reply) {
    for (Batch batch : inFlight) {
      boolean current = batch.currentId == reply.getAskId() && !batch.currents.isEmpty();
      boolean next = batch.nextId == reply.getAskId() && !batch.nexts.isEmpty();
      if (!current && !next) {
        continue;
      }
      long first = reply.getRevision() - (next ? batch.nextCount : 0) + 1;
      if (next ? first <= batch.known : reply.getRevision() < batch.known) {
        return false;
      }
      OracleState state = new OracleState(
          reply.getRevision(),
          response.getCompacted(),
          response.getAuthRevision(),
          response.getFeatureLevel(),
          response.getTerm());
      observe(reply.getRevision());
      if (state.revision() >= newest.revision()) {
        newest = state;
      }
      if (current) {
        complete(batch.currents, 0, state);
      } else {
        complete(batch.nexts, first, state);
      }
      return true;
    }
    return true;
  }

  private void complete(List<Waiter> waiters, long first, OracleState state) {
    List<Waiter> served = List.copyOf(waiters);
    waiters.clear();
    pending.addAndGet(-served.size());
    long from = first;
    for (Waiter waiter : served) {
      waiter.complete(from, state);
      from += waiter.count;
    }
  }

  /** Queues the requests of a closed stream again, before later ones. */
  private void requeueInFlight() {
    for (Batch batch; (batch = inFlight.pollLast()) != null; ) {
      for (int i = batch.nexts.size() - 1; i >= 0; i--) {
        nextWaiters.addFirst(batch.nexts.get(i));
      }
      for (int i = batch.currents.size() - 1; i >= 0; i--) {
        currentWaiters.addFirst(batch.currents.get(i));
      }
    }
  }

  private void armWatchdog() {
    if (!watchdogArmed && pending.get() > 0) {
      watchdogArmed = true;
      Futures.schedule(
          loop,
          this::watch,
          Math.max(1, config.attemptTimeout().toMillis() / 4),
          TimeUnit.MILLISECONDS);
    }
  }

  private void watch() {
    watchdogArmed = false;
    if (closed) {
      return;
    }
    long now = System.nanoTime();
    Batch oldest = inFlight.peek();
    if (oldest != null && now - oldest.sentNanos > config.attemptTimeout().toNanos()) {
      stream.restart("no response from the revision oracle within "
          + config.attemptTimeout().toMillis() + " ms");
    }
    expire(nextWaiters, now);
    expire(currentWaiters, now);
    flush();
  }

  private void failWaiters(PlacementException refusal) {
    fail(nextWaiters, waiter -> true, () -> refusal);
    fail(currentWaiters, waiter -> true, () -> refusal);
  }

  private void expire(ArrayDeque<Waiter> waiters, long now) {
    fail(
        waiters,
        waiter -> waiter.deadlineNanos - now <= 0,
        () -> new PlacementException(
            PlacementError.Code.UNAVAILABLE,
            "no placement driver returned a revision within "
                + config.requestTimeout().toMillis() + " ms"));
  }

  private void fail(
      ArrayDeque<Waiter> waiters, Predicate<Waiter> which, Supplier<PlacementException> cause) {
    List<Waiter> failed = new ArrayList<>();
    waiters.removeIf(waiter -> which.test(waiter) && failed.add(waiter));
    for (Waiter waiter : failed) {
      pending.decrementAndGet();
      waiter.fail(cause.get());
    }
  }

  private final class StreamHandler implements LeaderStream.Handler<OracleResponse> {
    @Override
    public void opened() {
      // ready() follows and sends the waiting requests.
    }

    @Override
    public void received(OracleResponse message) {
      responses.execute(() -> onResponse(message));
    }

    @Override
    public void ready() {
      flush();
    }

    @Override
    public void broken(String reason) {
      requeueInFlight();
    }

    @Override
    public void onRefused(PlacementException refusal) {
      failWaiters(refusal);
    }
  }

  /** Content of one request to the revision oracle. Confined to the placement client's loop. */
  private static final class Batch {
    /** Highest revision known when the request was sent. Responses must not be below it. */
    final long known;

    final long sentNanos;
    final List<Waiter> currents = new ArrayList<>();
    final List<Waiter> nexts = new ArrayList<>();
    long currentId;
    long nextId;
    int nextCount;

    Batch(long known, long sentNanos) {
      this.known = known;
      this.sentNanos = sentNanos;
    }

    /**
     * Returns whether PD accepts the request with the waiter's revisions added. The first waiter
     * always fits.
     */
    boolean hasCapacityFor(Waiter waiter) {
      return nexts.isEmpty() || waiter.count <= Protocol.MAX_REVISIONS_PER_REQUEST - nextCount;
    }

    boolean isDone() {
      return currents.isEmpty() && nexts.isEmpty();
    }
  }

  /** Request of one caller. A {@code count} of 0 requests the current state. */
  private static final class Waiter {
    final int count;
    final long deadlineNanos;
    /** W3C traceparents of the traced requests that wait. */
    final List<String> traces;

    final CompletableFuture<RevisionBlock> block = new CompletableFuture<>();
    final CompletableFuture<OracleState> state = new CompletableFuture<>();

    Waiter(int count, long deadlineNanos, List<String> traces) {
      this.count = count;
      this.deadlineNanos = deadlineNanos;
      this.traces = traces;
    }

    void complete(long first, OracleState response) {
      if (count == 0) {
        state.complete(response);
      } else {
        block.complete(new RevisionBlock(first, first + count - 1, response));
      }
    }

    void fail(PlacementException failure) {
      state.completeExceptionally(failure);
      block.completeExceptionally(failure);
    }
  }
}
