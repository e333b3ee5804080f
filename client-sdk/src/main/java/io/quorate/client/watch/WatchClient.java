package io.quorate.client.watch;

import io.quorate.api.Internal;
import io.quorate.client.ClientClosedException;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.retry.RetryPolicy;
import io.quorate.client.route.RegionDirectory;
import io.quorate.client.store.LeaderSearch;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.concurrent.Futures;
import io.quorate.memory.ShrinkingMap;
import io.quorate.model.KeyRange;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.Envelope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages all watches of one client. They share one stream per store, and one loop to which this
 * class is confined unless noted otherwise. Owned by {@link io.quorate.client.QuorateClient}.
 *
 * @hidden
 */
@Internal
public final class WatchClient implements AutoCloseable {
  private static final long TICK_MILLIS = 250;
  private static final long ORACLE_PAUSE_MILLIS = 100;

  /**
   * Components of the client that its watches use.
   *
   * @param clientId random id of the client
   * @param user user name in messages
   * @param callbacks runs the listeners
   */
  public record Dependencies(
      PlacementClient placement,
      ChannelFactory channels,
      RegionDirectory directory,
      RetryPolicy retry,
      WatchLimits limits,
      long clientId,
      String user,
      Executor callbacks) {}

  private final Dependencies context;
  private final LeaderSearch leaders;
  private final ScheduledExecutorService loop;
  private final Map<StoreId, WatchStream> streams = new HashMap<>();
  private final Set<WatchSession> sessions = ShrinkingMap.newSet();
  private final EventDecoder decoder = new EventDecoder();
  private final Set<WatchSession> touched = ShrinkingMap.newSet();
  private final WatchStarts<WatchSession> starts = new WatchStarts<>(this::onLoop);

  /** The request to PD that the loop sends next. Thread-safe. */
  private final AtomicReference<@Nullable CompletableFuture<Long>> nextRevision =
      new AtomicReference<>();

  private boolean stepping;
  private boolean ticking;
  /** Size of the undelivered updates of all watches in bytes. */
  private final AtomicLong bufferedBytes;

  private boolean closed;

  public WatchClient(Dependencies context, LeaderSearch leaders) {
    this(context, leaders, new AtomicLong());
  }

  /** Creates a client whose watches share the limit of buffered bytes with those of another one. */
  public WatchClient(Dependencies context, LeaderSearch leaders, WatchClient other) {
    this(context, leaders, other.bufferedBytes);
  }

  private WatchClient(Dependencies context, LeaderSearch leaders, AtomicLong bufferedBytes) {
    this.leaders = leaders;
    this.bufferedBytes = bufferedBytes;
    this.context = context;
    this.loop = context.channels().loop();
  }

  /**
   * Starts a watch. Thread-safe.
   *
   * @param range must not be empty
   * @param demand number of updates to deliver before more are requested
   */
  public WatchSubscription open(
      KeyRange range, WatchOptions options, WatchListener listener, long demand) {
    if (range.isEmpty()) {
      throw new IllegalArgumentException("the range contains no key: " + range);
    }
    WatchSession session = new WatchSession(this, range, options, listener, demand);
    // The revision is requested now, so that a watch that waits for its turn misses no events.
    CompletableFuture<Long> before =
        options.start() > 0 ? CompletableFuture.completedFuture(options.start() - 1) : current();
    if (!starts.add(session, () -> begin(session, before))) {
      session.reportEnd(closedNow());
    }
    return new WatchSubscription(session, session::request);
  }

  /**
   * A watch with flow control.
   *
   * @param request requests a number of further updates
   */
  public record WatchSubscription(Watch watch, LongConsumer request) {}

  private void begin(WatchSession session, CompletableFuture<Long> before) {
    if (closed) {
      session.end(closedNow());
      return;
    }
    sessions.add(session);
    if (!ticking) {
      ticking = true;
      later(TICK_MILLIS, this::tick);
    }
    Futures.onComplete(before, (revision, failure) -> {
      if (!session.endIfPermanent(failure)) {
        session.begin(revision + 1);
      }
    });
  }

  /** Removes a watch that waits for its turn. Returns false if it does not wait. Thread-safe. */
  boolean withdraw(WatchSession session) {
    return starts.withdraw(session);
  }

  /** Called when a store has responded to the session, or it has ended. */
  void onStarted(WatchSession session) {
    starts.onStarted(session);
  }

  /**
   * Requests PD's current revision, and retries until a response or a permanent failure. A burst of
   * calls shares one request, which is sent after all of them. Thread-safe. The future completes on
   * the loop, or never if the client is closed.
   */
  CompletableFuture<Long> current() {
    CompletableFuture<Long> fresh = new CompletableFuture<>();
    CompletableFuture<Long> shared = nextRevision.compareAndExchange(null, fresh);
    if (shared != null) {
      return shared;
    }
    onLoop(() -> {
      nextRevision.set(null);
      requestRevision(fresh);
    });
    return fresh;
  }

  private void requestRevision(CompletableFuture<Long> revision) {
    Futures.onComplete(
        context.placement().oracle().current(),
        (state, failure) -> onLoop(() -> {
          if (closed) {
            return;
          }
          if (state != null) {
            revision.complete(state.revision());
          } else if (failure instanceof PlacementException refusal && !refusal.isTemporary()) {
            revision.completeExceptionally(refusal);
          } else {
            later(ORACLE_PAUSE_MILLIS, () -> requestRevision(revision));
          }
        }));
  }

  private void tick() {
    if (closed) {
      return;
    }
    long now = System.nanoTime();
    for (WatchSession session : List.copyOf(sessions)) {
      session.tick(now);
    }
    starts.tick();
    later(TICK_MILLIS, this::tick);
  }

  // ------------------------------------------------------------------ Used by sessions and region
  // watches

  WatchLimits limits() {
    return context.limits();
  }

  Executor callbacks() {
    return context.callbacks();
  }

  EventDecoder decoder() {
    return decoder;
  }

  RegionDirectory directory() {
    return context.directory();
  }

  RetryPolicy retry() {
    return context.retry();
  }

  /**
   * Runs a task on the loop. Returns false if the loop has ended, as after the client was closed.
   * Thread-safe.
   */
  boolean onLoop(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  private static ClientClosedException closedNow() {
    return new ClientClosedException("the client was closed");
  }

  void later(long millis, Runnable task) {
    if (millis == 0) {
      onLoop(task);
      return;
    }
    try {
      Futures.schedule(loop, task, millis, TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The client was closed, which ends its watches before its loops.
    }
  }

  /** Schedules a step of the session after the current message is processed. */
  void touch(WatchSession session) {
    if (!session.ended() && touched.add(session) && !stepping) {
      stepping = true;
      onLoop(this::stepTouched);
    }
  }

  private void stepTouched() {
    stepping = false;
    List<WatchSession> now = List.copyOf(touched);
    touched.clear();
    now.forEach(WatchSession::step);
  }

  /**
   * Returns how many bytes a watch may buffer for its listener.
   *
   * @param change change of its buffered bytes since the last call
   */
  long bufferLimit(long change) {
    return limits().bufferLimit(bufferedBytes.addAndGet(change), sessions.size());
  }

  void forget(WatchSession session, long keptByIt) {
    bufferedBytes.addAndGet(-keptByIt);
    sessions.remove(session);
    touched.remove(session);
    onStarted(session);
  }

  /**
   * Returns the stream to a store. Opens a new one if the store has a new address or incarnation.
   */
  WatchStream stream(StoreDescriptor store) {
    WatchStream known = streams.get(store.id());
    if (known != null
        && known.store().incarnation() == store.incarnation()
        && context
            .channels()
            .addressOf(known.store())
            .equals(context.channels().addressOf(store))) {
      return known;
    }
    Envelope envelope =
        Wire.clientEnvelope(context.placement().clusterId(), context.clientId(), store.id())
            .toBuilder()
            .setToIncarnation(store.incarnation())
            .setUser(context.user())
            .build();
    WatchStream fresh = new WatchStream(
        store, context.channels().openToStore(store, loop), envelope, leaders, () -> {});
    streams.put(store.id(), fresh);
    if (known != null) {
      known.close();
    }
    return fresh;
  }

  /** Ends all watches. Thread-safe. */
  @Override
  public void close() {
    starts.close().forEach(session -> session.reportEnd(closedNow()));
    onLoop(() -> {
      closed = true;
      for (WatchSession session : List.copyOf(sessions)) {
        session.end(closedNow());
      }
      streams.values().forEach(WatchStream::close);
      streams.clear();
    });
  }

  /** Returns whether PD has reported this revision or a later one to this client. */
  boolean isAssigned(long revision) {
    return revision <= context.placement().oracle().newestKnown().revision();
  }
}
