package io.quorate.client.store;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.client.retry.Failure;
import io.quorate.client.transport.LoopChannel;
import io.quorate.concurrent.Futures;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.proto.Envelope;
import io.quorate.proto.RequestBatch;
import io.quorate.proto.Response;
import io.quorate.proto.ResponseBatch;
import io.quorate.proto.StoreServiceGrpc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream of a client to one store. Owned by the client that opened it. {@link #submit} and
 * {@link #close} are thread-safe. Everything else is confined to the channel's loop.
 *
 * @hidden
 */
@Internal
/*
 * A caller pushes its request onto a lock-free stack and wakes the loop if necessary. While the stream is ready, the
 * loop writes all waiting requests as one message. So a single request is sent immediately, and under load each message
 * contains the requests that arrived while the previous one was written. Only SendPolicy delays a message. A request
 * counts as sent when it is passed to a ready stream, that is, to an established connection. Requests that fail before
 * were certainly not executed. The channel never retries or queues calls itself.
 */
public final class StoreConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreConnection.class);

  /** About the time in which the other replicas elect new leaders. */
  private static final long AVOID_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * Pause between two scans for deadlines, for each request. A scan at every deadline would take
   * quadratic time.
   */
  private static final long SCAN_PAUSE_NANOS = 500;

  private static final int MESSAGES_REQUESTED = 1024;
  private static final Failure ABANDONED =
      new Failure.Closed(/* sent= */ false, "the caller has left");

  private final StoreDescriptor store;
  private final LoopChannel channel;
  private final ScheduledExecutorService loop;
  private final StoreLink link;
  private final SilenceMonitor silence;
  private final StoreLimits limits;
  private final Executor executor;
  private final Failure tooLate;
  private final Arrivals arrivals;
  private final AtomicBoolean woken = new AtomicBoolean();
  /**
   * Cause of the last disconnection in the log, to avoid repeated lines. Reset by the next
   * response. Confined to the loop.
   */
  private @Nullable String lastLoggedCause;

  private final Runnable flush = this::flush;

  // Confined to the loop.
  private final Deliveries deliveries;
  private final ArrayDeque<StoreCall> waiting = new ArrayDeque<>();
  private final RegionWindows windows = new RegionWindows(this::enqueue);
  private final InFlight inFlight;
  private final SendPolicy sendPolicy;
  private @Nullable ClientCall<RequestBatch, ResponseBatch> stream;
  private int generation;
  private boolean connected;
  private volatile long avoidedUntilNanos = System.nanoTime() - AVOID_NANOS;
  private boolean closed;
  private @Nullable String refusal;
  private long refusedUntilNanos;
  private final EarliestTimer delays;
  private final EarliestTimer deadlines;

  /** Creates the only connection of a client. */
  public StoreConnection(
      StoreDescriptor store,
      LoopChannel channel,
      Envelope envelope,
      StoreLimits limits,
      Executor executor) {
    this(store, channel, envelope, limits, executor, new ClientLoad());
  }

  /** Creates a connection whose requests wait for a silent store until their deadlines. */
  public StoreConnection(
      StoreDescriptor store,
      LoopChannel channel,
      Envelope envelope,
      StoreLimits limits,
      Executor executor,
      ClientLoad load) {
    this(store, channel, envelope, limits, executor, load, LeaderSearch.NONE);
  }

  /**
   * Creates a connection. The stream opens with the first request.
   *
   * @param channel closed with this connection
   * @param envelope sent with every message
   * @param executor runs callbacks that must not run on the loop
   * @param load shared by all connections of the client
   */
  public StoreConnection(
      StoreDescriptor store,
      LoopChannel channel,
      Envelope envelope,
      StoreLimits limits,
      Executor executor,
      ClientLoad load,
      LeaderSearch search) {
    this.store = store;
    this.channel = channel;
    this.loop = channel.loop();
    this.link = new StoreLink(channel, envelope);
    this.silence = SilenceMonitor.ofRequests(store.id(), link, search, new PendingCalls());
    this.limits = limits;
    this.executor = executor;
    this.tooLate = new Failure.Overloaded("requests for store " + store.id()
        + " run out of time behind earlier ones; send fewer at a time");
    this.deliveries = new Deliveries(executor);
    this.arrivals = new Arrivals(limits.maxInFlight());
    this.inFlight = new InFlight(limits.maxInFlight());
    this.sendPolicy = new SendPolicy(limits, load);
    this.delays = new EarliestTimer(loop, flush);
    this.deadlines = new EarliestTimer(loop, this::onDeadline);
  }

  public StoreDescriptor store() {
    return store;
  }

  public StoreLink link() {
    return link;
  }

  /** See {@link SilenceMonitor#isSilent}. */
  public boolean isSilent(long nowNanos) {
    return silence.isSilent(nowNanos);
  }

  /** Returns the number of waiting and sent requests. */
  public int outstanding() {
    return arrivals.outstanding();
  }

  /**
   * Submits a request. Its response or failure is handled on the loop. Only a request above a limit
   * fails immediately, on the caller's thread.
   */
  public void submit(StoreCall call) {
    if (arrivals.isLoopBehind() && windows.isOverloaded(call, System.nanoTime())) {
      // A loop that cannot keep up with refusing would serve nothing.
      refuse(call, tooLate);
    } else if (!arrivals.offer(call)) {
      refuse(
          call,
          new Failure.Overloaded("more than " + (Arrivals.MAX_BYTES >> 20)
              + " MiB of requests wait for store " + store.id() + "; send fewer at a time"));
    } else if (!woken.get() && woken.compareAndSet(false, true)) {
      try {
        loop.execute(flush);
      } catch (RejectedExecutionException loopEnded) {
        rejectArrivals();
      }
    }
  }

  private void refuse(StoreCall call, Failure failure) {
    Deliveries own = new Deliveries(executor);
    call.failed(failure, own);
    own.flush();
  }

  @Override
  public void close() {
    try {
      loop.execute(this::closeOnLoop);
    } catch (RejectedExecutionException loopEnded) {
      rejectArrivals();
    }
  }

  private void rejectArrivals() {
    Deliveries own = new Deliveries(executor);
    arrivals.drain(
        call -> call.failed(new Failure.Closed(/* sent= */ false, "the client was closed"), own));
    own.flush();
  }

  private void closeOnLoop() {
    closed = true;
    takeArrivals();
    endStream("closed");
    failAll(
        new Failure.Closed(/* sent= */ true, "the client was closed"),
        new Failure.Closed(/* sent= */ false, "the client was closed"));
    channel.close();
    deliver();
  }

  private void flush() {
    takeArrivals();
    if (closed) {
      Failure failure = new Failure.Closed(/* sent= */ false, "the client was closed");
      failAll(failure, failure);
    } else if (!waiting.isEmpty()) {
      if (stream == null) {
        open();
      }
      pump();
    }
    deliver();
  }

  private void takeArrivals() {
    woken.set(false);
    long now = System.nanoTime();
    arrivals.drain(call -> {
      if (windows.add(call, now)) {
        deadlines.runBy(call.deadlineNanos());
      }
    });
  }

  private void enqueue(StoreCall call) {
    if (isIdle()) {
      silence.onWaiting(System.nanoTime());
    }
    waiting.add(call);
    call.kind = SendLane.of(call);
    sendPolicy.queued(call.kind, call.bytes, call.sinceNanos);
    deadlines.runBy(call.attemptDeadlineNanos);
  }

  /** Frees what an attempt held. Called before its callbacks, which may submit it again. */
  private void release(StoreCall call, long now) {
    arrivals.ended(call);
    windows.ended(call, now);
  }

  /**
   * Fails the held requests that cannot finish in time, and completes the calls that have ended.
   */
  private void deliver() {
    for (StoreCall call : windows.takeLate()) {
      arrivals.ended(call);
      call.failed(tooLate, deliveries);
    }
    deliveries.flush();
  }

  /**
   * Returns whether the connection has failed a moment ago, so that another replica is a better
   * choice. Thread-safe.
   */
  public boolean hasJustFailed(long nowNanos) {
    return nowNanos - avoidedUntilNanos < 0;
  }

  private void open() {
    String known = refusal;
    if (known != null && refusedUntilNanos - System.nanoTime() > 0) {
      failWaiting(new Failure.Broken(/* sent= */ false, known));
      return;
    }
    int ownGeneration = ++generation;
    channel.channel().resetConnectBackoff();
    ClientCall<RequestBatch, ResponseBatch> opening =
        channel.channel().newCall(StoreServiceGrpc.getExchangeMethod(), CallOptions.DEFAULT);
    stream = opening;
    opening.start(new Listener(ownGeneration), new Metadata());
    opening.request(MESSAGES_REQUESTED);
    Futures.schedule(
        loop,
        () -> {
          if (ownGeneration == generation && !connected) {
            broken(
                "no connection within " + limits.connectTimeout().toMillis() + " ms",
                /* mayBeExecuted= */ true);
          }
        },
        limits.connectTimeout().toMillis(),
        TimeUnit.MILLISECONDS);
  }

  private void pump() {
    ClientCall<RequestBatch, ResponseBatch> current = stream;
    while (current != null && canSend() && current.isReady()) {
      if (!connected) {
        connected = true;
        refusal = null;
        LOG.debug("connected to store: store={} address={}", store.id(), store.clientAddress());
      }
      long now = System.nanoTime();
      long delay = sendPolicy.delayNanos(now);
      if (delay > 0) {
        delays.runBy(now + delay);
        return;
      }
      RequestBatch.Builder batch = RequestBatch.newBuilder().setEnvelope(link.envelope());
      int bytes = 0;
      while (canSend() && batch.getRequestsCount() < limits.maxBatchRequests()) {
        StoreCall call = waiting.element();
        if (call.attemptDeadlineNanos - now <= 0) {
          expire(dequeue(), /* sent= */ false);
          continue;
        }
        if (call.isAbandoned()) {
          release(dequeue(), now);
          call.failed(ABANDONED, deliveries);
          continue;
        }
        bytes += call.bytes;
        if (bytes > limits.maxBatchBytes() && batch.getRequestsCount() > 0) {
          break;
        }
        long id = inFlight.add(dequeue());
        sendPolicy.sent(call.kind);
        batch.addRequests(call.request(now).setRequestId(id).build());
      }
      if (batch.getRequestsCount() > 0) {
        current.sendMessage(batch.build());
      }
    }
  }

  private boolean canSend() {
    return !waiting.isEmpty() && inFlight.size() < limits.maxInFlight();
  }

  private boolean isIdle() {
    return waiting.isEmpty() && inFlight.size() == 0;
  }

  private StoreCall dequeue() {
    StoreCall call = waiting.remove();
    sendPolicy.dequeued(call.kind, call.bytes);
    return call;
  }

  /** Removes and returns a sent request; null if it has already ended. */
  private @Nullable StoreCall end(long requestId) {
    StoreCall call = inFlight.remove(requestId);
    if (call != null) {
      sendPolicy.ended(call.kind);
    }
    return call;
  }

  private void received(ResponseBatch batch) {
    List<Response> responses = batch.getResponsesList();
    if (!responses.isEmpty() && responses.get(0).getRegionError().hasMisdirected()) {
      // That store has refused the envelope, and so all requests of the stream.
      link.onMisdirected();
      broken(
          "Misdirected: " + responses.get(0).getRegionError().getMessage(),
          /* mayBeExecuted= */ false);
      return;
    }
    @Nullable StoreCall[] calls = new StoreCall[responses.size()];
    long now = System.nanoTime();
    silence.onReceived(now);
    sendPolicy.storeIsBusy(batch.getBusy());
    for (int i = 0; i < calls.length; i++) {
      // Null if the request has timed out; the response is then dropped.
      StoreCall call = end(responses.get(i).getRequestId());
      calls[i] = call;
      if (call != null) {
        if (responses.get(i).getRegionError().hasServerBusy()) {
          windows.refused(call);
        }
        sendPolicy.responded(call.kind, now - call.sinceNanos);
        release(call, now);
      }
    }
    for (int i = 0; i < calls.length; i++) {
      StoreCall call = calls[i];
      if (call != null) {
        call.onResponse(responses.get(i), deliveries);
      }
    }
    if (lastLoggedCause != null) {
      lastLoggedCause = null;
      LOG.info("store responds again: store={} address={}", store.id(), store.clientAddress());
    }
    deliver();
    if (!waiting.isEmpty()) {
      // After the requests that the responses lead to.
      loop.execute(flush);
    }
  }

  private void broken(String reason, boolean mayBeExecuted) {
    String message = "store " + store.id() + " at " + store.clientAddress() + ": " + reason;
    if (!message.equals(lastLoggedCause)) {
      lastLoggedCause = message;
      LOG.info(
          "disconnected from store: store={} address={} cause={}",
          store.id(),
          store.clientAddress(),
          reason);
    }
    refusal = message;
    refusedUntilNanos = System.nanoTime() + limits.reconnectPause().toNanos();
    endStream(reason);
    avoidedUntilNanos = System.nanoTime() + AVOID_NANOS;
    takeArrivals();
    failAll(
        new Failure.Broken(mayBeExecuted, message), new Failure.Broken(/* sent= */ false, message));
    deliver();
  }

  private void endStream(String reason) {
    generation++;
    connected = false;
    ClientCall<RequestBatch, ResponseBatch> old = stream;
    stream = null;
    if (old != null) {
      old.cancel(reason, null);
    }
  }

  private void failAll(Failure ofSent, Failure ofWaiting) {
    List<StoreCall> sent = new ArrayList<>(inFlight.size());
    inFlight.forEach(sent::add);
    failWaiting(ofWaiting);
    for (StoreCall call : sent) {
      end(call.requestId);
      release(call, System.nanoTime());
      call.failed(ofSent, deliveries);
    }
  }

  private void failWaiting(Failure failure) {
    List<StoreCall> unsent = windows.takeHeld();
    int held = unsent.size();
    while (!waiting.isEmpty()) {
      unsent.add(dequeue());
    }
    // The held requests are the newer ones.
    Collections.rotate(unsent, -held);
    for (StoreCall call : unsent) {
      release(call, System.nanoTime());
      call.failed(failure, deliveries);
    }
  }

  private void expire(StoreCall call, boolean sent) {
    release(call, System.nanoTime());
    call.failed(
        new Failure.TimedOut(
            sent,
            "store " + store.id() + " at " + store.clientAddress()
                + (sent ? " did not respond in time" : " did not accept the request in time")),
        deliveries);
  }

  /** Runs at the earliest deadline, although that request has usually been completed by then. */
  private void onDeadline() {
    long now = System.nanoTime();
    List<StoreCall> late = new ArrayList<>();
    long[] earliest = {Long.MAX_VALUE};
    inFlight.forEach(call -> {
      if (call.attemptDeadlineNanos - now <= 0) {
        late.add(call);
      } else {
        earliest[0] = Math.min(earliest[0], call.attemptDeadlineNanos - now);
      }
    });
    for (StoreCall call : late) {
      end(call.requestId);
      expire(call, /* sent= */ true);
    }
    for (int left = waiting.size(); left > 0; left--) {
      StoreCall call = waiting.element();
      if (call.attemptDeadlineNanos - now <= 0) {
        expire(dequeue(), /* sent= */ false);
      } else {
        earliest[0] = Math.min(earliest[0], call.attemptDeadlineNanos - now);
        waiting.add(waiting.remove());
      }
    }
    long next = Math.min(earliest[0], windows.expire(now));
    if (next != Long.MAX_VALUE) {
      deadlines.runBy(now + Math.max(next, arrivals.outstanding() * SCAN_PAUSE_NANOS));
    }
    flush();
  }

  /** The sent and the waiting requests. Those in the windows' queues follow as these leave. */
  private final class PendingCalls implements SilenceMonitor.Waiters {
    @Override
    public boolean isEmpty() {
      return isIdle();
    }

    @Override
    public Collection<RegionDescriptor> regions() {
      Map<Long, RegionDescriptor> regions = new HashMap<>();
      Consumer<StoreCall> add =
          call -> call.region().ifPresent(region -> regions.put(call.regionId(), region));
      inFlight.forEach(add);
      waiting.forEach(add);
      return regions.values();
    }

    @Override
    public void redirect() {
      List<StoreCall> sent = new ArrayList<>();
      inFlight.forEach(sent::add);
      for (StoreCall call : sent) {
        if (call.canBeRedirected(/* sent= */ true)) {
          end(call.requestId);
          leave(call, /* sent= */ true);
        }
      }
      // Each request that leaves may add one from a window's queue.
      List<StoreCall> kept = new ArrayList<>();
      while (!waiting.isEmpty()) {
        if (waiting.element().canBeRedirected(/* sent= */ false)) {
          leave(dequeue(), /* sent= */ false);
        } else {
          kept.add(waiting.remove());
        }
      }
      waiting.addAll(kept);
      flush();
    }

    private void leave(StoreCall call, boolean sent) {
      release(call, System.nanoTime());
      call.failed(
          new Failure.Broken(
              sent, "store " + store.id() + " at " + store.clientAddress() + " does not respond"),
          deliveries);
    }
  }

  /** Handles the events of one generation of the stream. Events of older ones are ignored. */
  private final class Listener extends ClientCall.Listener<ResponseBatch> {
    private final int ownGeneration;

    Listener(int ownGeneration) {
      this.ownGeneration = ownGeneration;
    }

    @Override
    public void onReady() {
      if (ownGeneration == generation) {
        pump();
        deliver();
      }
    }

    @Override
    public void onMessage(ResponseBatch batch) {
      ClientCall<RequestBatch, ResponseBatch> current = stream;
      if (ownGeneration == generation && current != null) {
        current.request(1);
        received(batch);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (ownGeneration == generation) {
        String description = status.getDescription();
        broken(
            status.getCode() + (description == null ? "" : " " + description),
            /* mayBeExecuted= */ true);
      }
    }
  }
}
