package io.quorate.gateway.watch;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.Status;
import io.quorate.client.watch.NonBlockingListener;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryExhaustedException;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchCreateRequest.FilterType;
import io.quorate.proto.etcd.WatchResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One watch of an {@link EtcdWatchStream}: turns the updates of a watch of the SDK into responses.
 * It has at most one unsent update, and requests the next one when the stream is ready. A revision
 * that arrives in fragments is collected in a {@link LargeMessage}, since a client must receive all
 * of it or nothing. The stream's lock guards all fields.
 */
final class ServedWatch implements NonBlockingListener {
  /** Estimated heap of a watch with that of the SDK, without its keys. */
  private static final int OBJECT_BYTES = 1536;

  private final EtcdWatchStream stream;
  private final long id;
  private final KeyRange range;
  private final long heapBytes;
  private final WatchCreateRequest request;

  private @Nullable WatchSubscription subscription;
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
    // Unknown fields and repeated filters could have any size, and the range has the keys.
    this.request = request.toBuilder()
        .clearKey()
        .clearRangeEnd()
        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
        .clearFilters()
        .addAllFilters(Stream.of(FilterType.NOPUT, FilterType.NODELETE)
            .filter(request.getFiltersList()::contains)
            .toList())
        .build();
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
    return request.getStartRevision();
  }

  boolean isStarted() {
    return started;
  }

  boolean isClosed() {
    return closed;
  }

  /**
   * Requests the next update. Starts the SDK's watch after the last sent revision if it is not
   * running.
   */
  void requestUpdate() {
    if (closed) {
      return;
    }
    if (subscription != null) {
      subscription.request().accept(1);
      return;
    }
    started = true;
    subscription = stream.subscribe(range, request, stream.progress().reached(this) + 1, this);
    if (stream.progress().waitsFor(this)) {
      requestProgress();
    }
  }

  void requestProgress() {
    if (subscription != null) {
      subscription.watch().requestProgress(stream.progress().target());
    }
  }

  @Override
  public void onUpdate(WatchUpdate next) {
    stream.locked(() -> {
      update = next;
      // With both filters no event passes, but progress is still reported.
      events = WatchRequests.isMute(request) ? List.of() : next.events();
      proceed();
    });
  }

  @Override
  public void onEnd(Throwable cause) {
    stream.locked(() -> stream.ended(this, cause));
  }

  /** Sends as much of the update as the stream allows now. */
  void proceed() {
    WatchUpdate current = update;
    if (closed || current == null || !proceedWithLargeRevision(current)) {
      return;
    }
    long upTo = Math.min(current.revision(), stream.progress().limit());
    if (!send(take(upTo))) {
      // No other update is in transit, since only one was requested. The events are read again
      // later.
      unsubscribe();
      finishUpdate();
      return;
    }
    stream.progress().reached(this, events.isEmpty() ? current.revision() : upTo);
    if (events.isEmpty()) {
      if (current.isProgress() && request.getProgressNotify()) {
        notifyProgress(upTo);
      }
      finishUpdate();
    } else if (events.get(0).revision() > current.revision()) {
      large = new LargeRevision(events.get(0).revision(), stream.newLargeMessage());
      proceed();
    } else {
      stream.hold(this, WatchResponses.bytes(events));
    }
  }

  private void finishUpdate() {
    update = null;
    events = List.of();
    stream.whenReady(this);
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
    if (!stream.sender().tryReserve(WatchResponses.bytes(taken))) {
      return false;
    }
    long last = taken.get(taken.size() - 1).revision();
    stream.progress().sent(last);
    WatchResponse common = stream.response(id, last).build();
    for (WatchResponse.Builder part : WatchResponses.events(taken, request.getFragment())) {
      stream.sender().send(part.mergeFrom(common).build());
    }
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
      if (events.isEmpty()) {
        finishUpdate();
      } else {
        store(revision, take(revision.revision), current.revision() >= revision.revision);
      }
      return false;
    }
    if (revision.revision > stream.progress().limit()) {
      stream.progress().reached(this, revision.revision - 1);
      stream.hold(this, WatchResponses.bytes(events));
      return false;
    }
    large = null;
    stream.progress().sent(revision.revision);
    stream.progress().reached(this, revision.revision);
    if (request.getFragment()) {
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
                  if (last && !request.getFragment()) {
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
      if (!request.getFragment()) {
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
      subscription.watch().close();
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
