package io.quorate.gateway.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.auth.AuthError;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.ShrinkingMap;
import io.quorate.model.KeyRange;
import io.quorate.model.WatchErrors;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One stream of etcd's Watch service. It maps the client's watch ids to their {@link ServedWatch}.
 * Owned by its call. Requests arrive on the port's I/O threads and updates on the SDK's. This
 * object's lock guards everything, and nothing blocks.
 */
final class EtcdWatchStream implements StreamObserver<WatchRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(EtcdWatchStream.class);

  /** Maximum time for which events wait for a progress notification. */
  private static final long HOLD_MILLIS = 500;

  /** Watch id of responses that concern no single watch. */
  private static final long NO_WATCH = -1;

  /** Heap of a stream beyond that of another call. */
  private static final int STREAM_BYTES = 1 << 10;

  private final WatchBackend backend;
  private final SharedWatches shared;
  private final Function<KeyRange, CompletableFuture<Optional<AuthError>>> permission;
  private final MemoryPool memory;
  private final MemoryPool watchMemory;
  private final MemoryPool callMemory;
  private final ServerCallStreamObserver<Object> call;
  private final WatchSender sender;
  private final Map<Long, ServedWatch> watches = new ShrinkingMap<>();
  private final StreamProgress<ServedWatch> progress = new StreamProgress<>();

  /** Watches that request their next update when the stream is ready. */
  private final Deque<ServedWatch> awaitingDemand = new ArrayDeque<>();

  /**
   * Watches whose events wait for a progress notification, with the limit at that time and their
   * size.
   */
  private final List<ServedWatch> held = new ArrayList<>();

  private long heldAt;
  private long heldBytes;

  private long lastId = -1;

  @GuardedBy("this")
  private int depth;

  @GuardedBy("this")
  private boolean changed;

  private boolean over;

  /**
   * Creates the stream of the call that the current thread serves.
   *
   * @param permission returns the error if the client may not watch a range
   */
  EtcdWatchStream(
      WatchBackend backend,
      SharedWatches shared,
      Function<KeyRange, CompletableFuture<Optional<AuthError>>> permission,
      RequestMemory memory,
      ServerCallStreamObserver<Object> call) {
    this.backend = backend;
    this.shared = shared;
    this.permission = permission;
    this.memory = memory.pool(Part.WATCHES);
    this.watchMemory = memory.pool(RequestMemory.State.ETCD_WATCHES);
    this.callMemory = memory.pool(RequestMemory.State.OPEN_CALLS);
    callMemory.add(STREAM_BYTES);
    this.call = call;
    this.sender = new WatchSender(call, memory, shared.encodings(), this::locked, this::fail);
    call.setOnReadyHandler(() -> locked(() -> {}));
    call.setOnCancelHandler(this::end);
    call.setOnCloseHandler(this::end);
  }

  /**
   * Runs a task under the stream's lock, and then everything that has become possible. Does nothing
   * after the end.
   */
  synchronized void locked(Runnable task) {
    if (over) {
      return;
    }
    changed = true;
    // A task can run inside another one, if a future is already complete. The outer one continues
    // for both.
    boolean outermost = depth++ == 0;
    try {
      task.run();
      while (outermost && changed && !over) {
        changed = false;
        proceed();
      }
    } finally {
      depth--;
    }
  }

  /**
   * Like {@link #locked}, for a caller that serves other streams too. A failure ends only this one.
   */
  synchronized void isolated(Runnable task) {
    try {
      locked(task);
    } catch (RuntimeException e) {
      LOG.warn("watch stream failed", e);
      try {
        fail(e);
      } catch (IllegalStateException closed) {
        // The call was closed before, which has caused the failure.
      }
    }
  }

  private void proceed() {
    progress.advance(ServedWatch::requestProgress, this::notifyProgress);
    while (!held.isEmpty() && progress.limit() != heldAt) {
      List<ServedWatch> released = List.copyOf(held);
      releaseHeld();
      released.forEach(ServedWatch::proceed);
      progress.advance(ServedWatch::requestProgress, this::notifyProgress);
    }
    sender.proceed();
    while (sender.acceptsUpdates() && !awaitingDemand.isEmpty()) {
      awaitingDemand.remove().requestUpdate();
    }
  }

  @Override
  public void onNext(WatchRequest request) {
    locked(() -> {
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> create(request.getCreateRequest());
        case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
        case PROGRESS_REQUEST -> after(backend.currentRevision(), progress::request);
        case REQUESTUNION_NOT_SET -> {
          // etcd also ignores it.
        }
      }
    });
  }

  /** The client sends no more requests. Its watches continue. */
  @Override
  public void onCompleted() {}

  @Override
  public void onError(Throwable failure) {
    end();
  }

  private <T> void after(CompletableFuture<T> step, Consumer<T> then) {
    Futures.onComplete(
        step,
        (result, failure) -> locked(() -> {
          if (failure == null) {
            then.accept(result);
          } else {
            fail(failure);
          }
        }));
  }

  // ------------------------------------------------------------------ Create and cancel

  /** Results that are needed before a watch starts. */
  private record Admission(Optional<AuthError> denied, long revision) {}

  private void create(WatchCreateRequest request) {
    KeyRange range = WatchRequests.range(request);
    String refusal =
        WatchRequests.refusal(request, range, watches.containsKey(request.getWatchId()));
    CompletableFuture<Admission> admission =
        permission.apply(range).thenCombine(backend.currentRevision(), Admission::new);
    if (!refusal.isEmpty()) {
      // etcd checks the start revision, then the caller, and then the rest.
      after(
          admission,
          now -> refuse(
              now.revision(),
              now.denied()
                  .filter(denied -> request.getStartRevision() >= 0)
                  .map(WatchRequests::reason)
                  .orElse(refusal)));
      return;
    }
    if (!watchMemory.tryReserve(ServedWatch.heapBytes(request))) {
      after(
          admission,
          now -> refuse(
              now.revision(),
              "quorate: the namespace has too many watches on this server; close some, use another server, or raise --memory"));
      return;
    }
    ServedWatch watch = new ServedWatch(
        this, request.getWatchId() == 0 ? freeId() : request.getWatchId(), range, request);
    watches.put(watch.id(), watch);
    progress.reached(watch, 0);
    after(admission, now -> {
      if (now.denied().isPresent()) {
        remove(watch);
        refuse(now.revision(), WatchRequests.reason(now.denied().get()));
      } else {
        begin(watch, now.revision());
      }
    });
  }

  private long freeId() {
    do {
      lastId++;
    } while (watches.containsKey(lastId));
    return lastId;
  }

  private void refuse(long revision, String reason) {
    sender.send(response(NO_WATCH, revision)
        .setCreated(true)
        .setCanceled(true)
        .setCancelReason(reason)
        .build());
  }

  /**
   * Starts a watch. Without a start revision it receives exactly the events after the revision in
   * this header.
   */
  private void begin(ServedWatch watch, long now) {
    sender.send(response(watch.id(), now).setCreated(true).build());
    if (watch.isClosed()) {
      sender.send(cancellation(watch).build());
      return;
    }
    progress.sent(now);
    progress.reached(watch, watch.startRevision() == 0 ? now : watch.startRevision() - 1);
    watch.requestUpdate();
  }

  private void cancel(long id) {
    ServedWatch watch = watches.get(id);
    if (watch != null) {
      remove(watch);
      if (watch.isStarted()) {
        sender.send(cancellation(watch).build());
      }
    }
  }

  /** Cancels a watch that cannot continue. */
  void ended(ServedWatch watch, Throwable cause) {
    if (watch.isClosed()) {
      return;
    }
    if (EtcdErrors.isStop(cause)) {
      // A client resumes after the end of its stream, but not after a cancellation.
      fail(cause);
      return;
    }
    long reached = progress.reached(watch);
    remove(watch);
    WatchResponse.Builder last = cancellation(watch);
    if (cause instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED) {
      last.setCompactRevision(refused.compacted());
    } else if (cause instanceof UnavailableException unavailable && unavailable.isBusy()) {
      last.setHeader(backend.header(
              reached < watch.startRevision() ? Math.min(reached, newestKnown()) : reached))
          .setCancelReason("quorate: " + WatchErrors.NO_MEMORY
              + ": close watches, or raise --memory; watch again from revision " + (reached + 1));
    } else {
      last.setCancelReason(EtcdErrors.text(cause));
    }
    sender.send(last.build());
  }

  private void remove(ServedWatch watch) {
    if (watches.remove(watch.id(), watch)) {
      watchMemory.release(watch.heapBytes());
    }
    progress.remove(watch);
    watch.close();
  }

  private WatchResponse.Builder cancellation(ServedWatch watch) {
    return response(watch.id(), newestKnown()).setCanceled(true);
  }

  // ------------------------------------------------------------------ Progress

  private void notifyProgress(long revision) {
    // A client would resume a watch of the future too early. As in etcd, the request gets no
    // response then.
    if (watches.values().stream().allMatch(watch -> watch.startRevision() <= revision + 1)) {
      sender.send(response(NO_WATCH, revision).build());
    }
  }

  /** Lets a watch continue after the next progress notification, or after a timeout. */
  void hold(ServedWatch watch) {
    long limit = progress.limit();
    if (held.isEmpty()) {
      heldAt = limit;
      backend.schedule(
          HOLD_MILLIS,
          () -> locked(() -> {
            if (progress.limit() == limit) {
              progress.release();
            }
          }));
    }
    held.add(watch);
  }

  /** Reserves memory for events until the hold ends. Returns false if there is none. */
  boolean tryReserveHeld(long bytes) {
    boolean reserved = memory.tryGrow(bytes);
    if (reserved) {
      heldBytes += bytes;
    }
    return reserved;
  }

  private void releaseHeld() {
    held.clear();
    memory.release(heldBytes);
    heldBytes = 0;
  }

  // ------------------------------------------------------------------ Used by the watches

  StreamProgress<ServedWatch> progress() {
    return progress;
  }

  WatchSender sender() {
    return sender;
  }

  SharedWatches shared() {
    return shared;
  }

  LargeMessage newLargeMessage() {
    return backend.newLargeMessage();
  }

  long newestKnown() {
    return Math.max(backend.newestKnownRevision(), progress.newest());
  }

  WatchResponse.Builder response(long watch, long revision) {
    return WatchResponse.newBuilder().setHeader(backend.header(revision)).setWatchId(watch);
  }

  /** Lets a watch request its next update when the stream is ready. */
  void whenReady(ServedWatch watch) {
    awaitingDemand.add(watch);
  }

  /** Ends the stream with an error. */
  void fail(Throwable failure) {
    if (!over) {
      end();
      call.onError(EtcdErrors.of(failure));
    }
  }

  private synchronized void end() {
    if (!over) {
      callMemory.release(STREAM_BYTES);
    }
    over = true;
    sender.end();
    releaseHeld();
    watches.values().forEach(ServedWatch::close);
    watchMemory.release(
        watches.values().stream().mapToLong(ServedWatch::heapBytes).sum());
    watches.clear();
    awaitingDemand.clear();
  }
}
