package io.quorate.region.watch;

import io.quorate.memory.MemoryPool;
import io.quorate.memory.PreemptiveAccount;
import io.quorate.model.RegionError;
import io.quorate.model.RegionId;
import io.quorate.model.WatchErrors;
import io.quorate.namespace.KeyMapping;
import io.quorate.proto.GroupProgress;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.WatchResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watches of one client stream. Serves them in turn while the stream can take data. Owned by
 * the transport, which closes it. Thread-safe. Messages are sent on the watch threads, one at a
 * time.
 */
public final class WatchConnection {
  private static final Logger LOG = LoggerFactory.getLogger(WatchConnection.class);
  /** Number of responses after which the thread may serve another connection. */
  private static final int RESPONSES_PER_RUN = 32;

  /** Estimated heap of an idle watch, without its keys. */
  private static final int WATCH_BYTES = 768;

  private final WatchLimits limits;
  private final WatchSink sink;
  private final KeyMapping keys;
  private final Executor threads;
  private final LongSupplier compacted;
  private final Consumer<WatchRegistration> router;
  private final PreemptiveAccount watchMemory;
  private final MemoryPool eventMemory;
  /** Unlike a hash table, it keeps no memory for watches that have ended. */
  private final Map<Long, Cursor> cursors = new ConcurrentSkipListMap<>();

  private final ConcurrentLinkedQueue<Cursor> scheduled = new ConcurrentLinkedQueue<>();
  private final FinalResponseQueue finalResponses;

  private final WatchGroups groups = new WatchGroups(this::wake);
  private final AtomicInteger wakes = new AtomicInteger();
  private volatile boolean closed;

  WatchConnection(
      WatchLimits limits,
      MemoryPool events,
      PreemptiveAccount watchMemory,
      WatchSink sink,
      Executor threads,
      LongSupplier compacted,
      Consumer<WatchRegistration> router) {
    this.limits = limits;
    this.sink = sink;
    this.keys = new KeyMapping(sink.namespace());
    this.threads = threads;
    this.compacted = compacted;
    this.router = router;
    this.eventMemory = events.child(events.name(), limits.connectionBytes());
    this.watchMemory = watchMemory;
    this.finalResponses = new FinalResponseQueue(sink.responseMemory());
  }

  // ------------------------------------------------------------------ calls from the client

  /**
   * Starts a watch. Its first response confirms the creation or ends the watch.
   *
   * @param epochVersion epoch version of the region that the client knows
   */
  public void create(WatchSpec spec, RegionId region, long epochVersion) {
    create(spec, 0, region, epochVersion);
  }

  /**
   * Starts a watch inside its first revision.
   *
   * @param startSub earlier events of the first revision are not read from disk
   */
  public void create(WatchSpec spec, int startSub, RegionId region, long epochVersion) {
    create(spec, startSub, /* rank= */ 0, region, epochVersion);
  }

  /**
   * Starts a watch that may take the memory of newer ones in its namespace.
   *
   * @param rank lower for an older watch; 0 if the client sends none
   */
  public void create(WatchSpec spec, int startSub, long rank, RegionId region, long epochVersion) {
    Cursor cursor = new Cursor(spec, startSub, rank, this, limits.watcherBytes(), eventMemory);
    if (spec.id() == 0 || spec.range().isEmpty() || spec.start() < 1) {
      sendFinal(refused(
          spec.id(),
          "a watch needs an id, a range that is not empty and a start revision above 0"));
    } else if (cursors.size() >= limits.watches()) {
      sendNoMemory(spec, rank, "the connection has " + limits.watches() + " watches");
    } else if (cursors.putIfAbsent(spec.id(), cursor) != null) {
      sendFinal(refused(spec.id(), "watch " + spec.id() + " already exists on this stream"));
    } else if (watchMemory.tryReserve(cursor, heapBytes(spec))) {
      router.accept(new WatchRegistration(this, cursor, region, epochVersion));
    } else if (remove(cursor)) {
      sendNoMemory(spec, rank, "close watches, or raise --memory");
    }
  }

  private void sendNoMemory(WatchSpec spec, long rank, String detail) {
    var error = WatchErrors.noMemory(detail);
    // A client without ranks would keep its other regions while it retries this one for ever.
    sendFinal(
        rank == 0 && groups.isMember(spec.id())
            ? refused(spec.id(), RefusalCode.NO_SPACE, error.getMessage())
            : WatchCancelResponses.moved(spec, error));
  }

  /** Ends a watch whose memory an older one has taken. */
  void onPreempted(Cursor cursor) {
    if (leave(cursor)) {
      sendFinal(WatchCancelResponses.moved(cursor.spec(), WatchErrors.preempted()));
    }
  }

  /**
   * Adds a watch to a group, before the watch is created.
   *
   * @param group chosen by the client for watches whose events it merges; 0: none
   */
  public void addToGroup(long id, long group) {
    groups.add(id, group);
  }

  /** Refuses a watch for a reason that does not concern its region. */
  public void refuse(long id, RefusalCode code, String reason) {
    sendFinal(refused(id, code, reason));
  }

  private static WatchResponse refused(long id, String reason) {
    return refused(id, RefusalCode.INVALID_ARGUMENT, reason);
  }

  private static WatchResponse refused(long id, RefusalCode code, String reason) {
    return WatchResponse.newBuilder()
        .setWatchId(id)
        .setRefused(Refusal.newBuilder().setCode(code).setMessage(reason))
        .build();
  }

  /** Cancels a watch. Has no effect if the watch has already received its final response. */
  public void cancel(long id) {
    Cursor cursor = cursors.get(id);
    if (cursor == null) {
      return;
    }
    WatchHub hub = cursor.hub();
    if (hub == null) {
      // The region has not admitted the watch yet. If it does so later, entered() finds the watch
      // cancelled.
      if (remove(cursor)) {
        sendFinal(WatchResponse.newBuilder().setWatchId(id).setCancelled(true).build());
      }
    } else {
      hub.cancel(cursor);
    }
  }

  /** Requests a resolved revision for a watch. */
  public void progress(long id) {
    Cursor cursor = cursors.get(id);
    WatchHub hub = cursor == null ? null : cursor.hub();
    if (cursor != null && hub != null) {
      hub.requestResolvedRevision(cursor);
    }
  }

  /** Requests one resolved revision for all watches of a group. */
  public void progress(GroupProgress request) {
    groups.request(request).forEach(this::progress);
  }

  /** Called when the stream was closed. */
  public void close() {
    closed = true;
    for (Cursor cursor : cursors.values()) {
      leave(cursor);
    }
    groups.close();
    finalResponses.close();
  }

  /** Removes a watch without a response. Returns false if it had ended before. */
  private boolean leave(Cursor cursor) {
    boolean removed = remove(cursor);
    WatchHub hub = cursor.hub();
    if (hub != null) {
      hub.drop(cursor);
    }
    return removed;
  }

  private boolean remove(Cursor cursor) {
    watchMemory.release(cursor);
    return cursors.remove(cursor.spec().id(), cursor);
  }

  private static long heapBytes(WatchSpec spec) {
    return WATCH_BYTES
        + (long) spec.range().start().length()
        + spec.range().end().length();
  }

  public int watches() {
    return cursors.size();
  }

  // ------------------------------------------------------------------ calls from the regions

  KeyMapping keys() {
    return keys;
  }

  long compacted() {
    return compacted.getAsLong();
  }

  void entered(Cursor cursor) {
    // Before the admission, the stream may have been closed, or the client may have cancelled the
    // watch.
    if (closed || cursors.get(cursor.spec().id()) != cursor) {
      leave(cursor);
    }
  }

  void onRejected(Cursor cursor, RegionError error) {
    if (remove(cursor)) {
      sendFinal(WatchCancelResponses.moved(cursor.spec(), error));
    }
  }

  /** Sends the final response of a watch, unless it has one already. For the thread that serves. */
  void end(Cursor cursor, WatchResponse last) {
    if (remove(cursor)) {
      send(last);
    }
  }

  /** Schedules a watcher that has data to send. */
  void schedule(Cursor cursor) {
    if (cursor.scheduled.compareAndSet(false, true)) {
      scheduled.add(cursor);
      wake();
    }
  }

  private void sendFinal(WatchResponse message) {
    if (finalResponses.offer(message)) {
      wake();
    } else {
      sink.onOverflow();
    }
  }

  // ------------------------------------------------------------------ sending

  /** Called when there is data to send, or when the stream can take data again. */
  public void wake() {
    if (wakes.getAndIncrement() == 0) {
      runAgain();
    }
  }

  private void runAgain() {
    try {
      threads.execute(this::serveScheduled);
    } catch (RejectedExecutionException e) {
      LOG.debug("watch task rejected: store is stopping");
    }
  }

  private void serveScheduled() {
    int seen = wakes.get();
    int given = 0;
    while (!closed && given < RESPONSES_PER_RUN && sink.ready()) {
      WatchResponse message = nextResponse();
      Cursor cursor = message == null ? scheduled.poll() : null;
      if (message != null) {
        send(message);
      } else if (cursor != null) {
        cursor.scheduled.set(false);
        serve(cursor);
      } else {
        break;
      }
      given++;
    }
    sink.flush();
    if (given == RESPONSES_PER_RUN || wakes.addAndGet(-seen) != 0) {
      runAgain();
    }
  }

  private @Nullable WatchResponse nextResponse() {
    WatchResponse last = finalResponses.poll();
    return last == null ? groups.poll() : last;
  }

  /** Sends a response, unless its group's response stands for it. For the thread that serves. */
  void send(WatchResponse response) {
    WatchResponse sent = response.hasGroupProgress() ? response : groups.filter(response);
    if (sent != null) {
      sink.send(sent);
    }
  }

  void flush() {
    sink.flush();
  }

  private void serve(Cursor cursor) {
    WatchHub hub = cursor.hub();
    if (hub == null) {
      return;
    }
    try {
      if (hub.serve(cursor)) {
        if (cursor.scheduled.compareAndSet(false, true)) {
          scheduled.add(cursor);
        }
      } else if (groups.isActive(cursor.spec().id())) {
        hub.idlePeriodFor(cursor)
            .ifPresent(period -> groups.join(cursor.spec().id(), period, cursor::onIdleEnded));
      }
    } catch (RuntimeException e) {
      // Catch all exceptions: the failure of one region must not end the watches of others.
      LOG.error("watch failed: range={}", cursor.spec().range(), e);
      hub.broken(cursor, e);
    }
  }
}
