package io.quorate.gateway.watch;

import io.grpc.Status;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryExhaustedException;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One watch of an {@link EtcdWatchStream}: turns the updates of a {@link Subscription} into
 * responses. It has at most one unsent update, and requests the next one when the stream is ready.
 * A revision that arrives in fragments is collected in a {@link LargeMessage}, since a client must
 * receive all of it or nothing. The stream's lock guards all fields.
 */
final class ServedWatch implements Subscription.Listener {
  /**
   * Estimated heap of a watch without its keys. It includes a watch of the SDK, since each may have
   * to run by itself.
   */
  private static final int OBJECT_BYTES = 1536;

  private final EtcdWatchStream stream;
  private final long id;
  private final KeyRange range;
  private final long heapBytes;
  private final long startRevision;
  private final EventFilter filter;
  private final boolean fragments;
  private final boolean progressNotify;

  private @Nullable Subscription subscription;
  private boolean started;
  private boolean closed;

  /** The update that has not been sent completely, and its remaining events. */
  private @Nullable WatchUpdate update;

  private List<WatchEvent> events = List.of();
  private @Nullable LargeRevision large;

  /** The events of one revision so far. */
  private static final class LargeRevision {
    private final long revision;
    private final LargeMessage events;
    private boolean storing;
    private boolean complete;

    LargeRevision(long revision, LargeMessage events) {
      this.revision = revision;
      this.events = events;
    }
  }

  ServedWatch(EtcdWatchStream stream, long id, KeyRange range, WatchCreateRequest request) {
    this.stream = stream;
    this.id = id;
    this.range = range;
    this.heapBytes = heapBytes(request);
    this.startRevision = request.getStartRevision();
    this.filter = WatchRequests.filter(request);
    this.fragments = request.getFragment();
    this.progressNotify = request.getProgressNotify();
  }

  /** Estimates the heap that a watch takes while it is idle. */
  static long heapBytes(WatchCreateRequest request) {
    return OBJECT_BYTES + 2L * request.getKey().size() + request.getRangeEnd().size();
  }

  long heapBytes() {
    return heapBytes;
  }

  long id() {
    return id;
  }

  /** Returns the first revision that the client has requested; 0: the next one. */
  long startRevision() {
    return startRevision;
  }

  boolean isStarted() {
    return started;
  }

  boolean isClosed() {
    return closed;
  }

  /** Requests the next update. Subscribes after the last sent revision if that is necessary. */
  void requestUpdate() {
    if (closed) {
      return;
    }
    Subscription current = subscription;
    if (current == null) {
      started = true;
      current =
          new Subscription(range, filter, progressNotify, stream.progress().reached(this), this);
      subscription = current;
      if (stream.progress().waitsFor(this)) {
        requestProgress();
      }
    }
    stream.shared().request(current);
  }

  void requestProgress() {
    if (subscription != null
        && stream.shared().requestProgress(subscription, stream.progress().target())) {
      stream.whenReady(this);
    }
  }

  @Override
  public void onUpdate(WatchUpdate next) {
    stream.isolated(() -> {
      update = next;
      events = next.events();
      proceed();
    });
  }

  @Override
  public void onEnd(Throwable cause, long revision) {
    stream.isolated(() -> {
      if (!closed) {
        stream.progress().reached(this, revision);
        stream.ended(this, cause);
      }
    });
  }

  /** Sends as much of the update as the stream allows now. */
  void proceed() {
    WatchUpdate current = update;
    if (closed || current == null || !proceedWithLargeRevision(current)) {
      return;
    }
    long upTo = Math.min(current.revision(), stream.progress().limit());
    List<WatchEvent> taken = take(upTo);
    if (!send(taken)) {
      // No other update is in transit, since only one was requested. The events are read again
      // later.
      stream.progress().reached(this, taken.get(0).revision() - 1);
      unsubscribe();
      finishUpdate();
      return;
    }
    stream.progress().reached(this, events.isEmpty() ? current.revision() : upTo);
    if (events.isEmpty()) {
      if (current.isProgress() && !current.isFragment() && progressNotify) {
        notifyProgress(upTo);
      }
      finishUpdate();
    } else if (events.get(0).revision() <= current.revision()) {
      hold();
    } else if (subscription == null) {
      finishUpdate();
    } else {
      large = new LargeRevision(events.get(0).revision(), stream.newLargeMessage());
      proceed();
    }
  }

  /** Waits for a progress notification. Events without memory are read again afterwards. */
  private void hold() {
    stream.hold(this);
    if (!events.isEmpty() && !stream.tryReserveHeld(WatchResponses.bytes(events))) {
      update = new WatchUpdate(List.of(), events.get(0).revision() - 1, 0);
      events = List.of();
      unsubscribe();
    }
  }

  private void finishUpdate() {
    // Equal watches wait for each other inside a revision, so this one must not wait for its
    // client.
    boolean inside = subscription != null && update != null && update.isFragment();
    update = null;
    events = List.of();
    if (inside) {
      requestUpdate();
    } else {
      stream.whenReady(this);
    }
  }

  /** Removes and returns the events up to a revision. */
  private List<WatchEvent> take(long upTo) {
    int count = 0;
    while (count < events.size() && events.get(count).revision() <= upTo) {
      count++;
    }
    List<WatchEvent> taken = events.subList(0, count);
    events = events.subList(count, events.size());
    return taken;
  }

  /** Returns false if there is no memory for the events. */
  private boolean send(List<WatchEvent> taken) {
    if (taken.isEmpty()) {
      return true;
    }
    long last = taken.getLast().revision();
    if (!stream.sender().trySend(taken, fragments, stream.response(id, last).build())) {
      return false;
    }
    stream.progress().sent(last);
    return true;
  }

  private void notifyProgress(long revision) {
    // A watch of the future has passed revisions that do not exist yet. As in etcd, it reports
    // nothing.
    if (revision >= startRevision() || revision <= stream.newestKnown()) {
      stream.progress().sent(revision);
      stream.sender().send(stream.response(id, revision).build());
    }
  }

  /** Stores or sends a large revision. Returns whether none is left. */
  private boolean proceedWithLargeRevision(WatchUpdate current) {
    LargeRevision revision = large;
    if (revision == null) {
      return true;
    }
    if (revision.storing) {
      return false;
    }
    if (!revision.complete) {
      if (events.isEmpty() && current.revision() < revision.revision) {
        finishUpdate();
      } else {
        store(revision, take(revision.revision), current.revision() >= revision.revision);
      }
      return false;
    }
    if (revision.revision > stream.progress().limit()) {
      stream.progress().reached(this, revision.revision - 1);
      hold();
      return false;
    }
    large = null;
    stream.progress().sent(revision.revision);
    stream.progress().reached(this, revision.revision);
    if (current.isFragment() && !stream.sender().isReady()) {
      // Otherwise a slow client would have one large revision after another collected.
      unsubscribe();
    }
    if (fragments) {
      stream
          .sender()
          .sendFragments(revision.events, stream.response(id, revision.revision).build());
    } else {
      stream.sender().send(revision.events);
    }
    return true;
  }

  private void store(LargeRevision revision, List<WatchEvent> taken, boolean last) {
    revision.storing = true;
    WatchResponse common = stream.response(id, revision.revision).build();
    Futures.onComplete(
        CompletableFuture.completedFuture(revision.events)
            .thenAcceptAsync(
                message -> {
                  WatchResponses.parts(taken, LargeMessage.PART_BYTES)
                      .forEach(part -> message.add(part.build()));
                  if (last && !fragments) {
                    message.add(common);
                  }
                },
                revision.events.executor()),
        (done, failure) -> stream.locked(() -> {
          revision.storing = false;
          revision.complete = last;
          stored(revision, failure);
        }));
  }

  private void stored(LargeRevision revision, @Nullable Throwable failure) {
    if (closed) {
      return;
    }
    if (failure != null) {
      // The client resumes its watches on a new stream, perhaps at another store.
      stream.fail(
          Status.UNAVAILABLE.withDescription(EtcdErrors.text(failure)).asRuntimeException());
      return;
    }
    try {
      if (!fragments) {
        revision.events.requireOneMessage();
      }
    } catch (MemoryExhaustedException tooLarge) {
      stream.ended(this, tooLarge);
      return;
    }
    proceed();
  }

  private void unsubscribe() {
    if (subscription != null) {
      stream.shared().cancel(subscription);
      subscription = null;
    }
  }

  void close() {
    closed = true;
    unsubscribe();
    if (large != null) {
      large.events.close();
    }
  }
}
