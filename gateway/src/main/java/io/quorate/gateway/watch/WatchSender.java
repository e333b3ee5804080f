package io.quorate.gateway.watch;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.client.watch.WatchEvent;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.http.ClientConnection;
import io.quorate.gateway.large.EncodedMessage;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.MessagePart;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the responses of one stream of etcd's Watch service in order, and counts the memory of
 * those that wait. The fragments of a response follow each other directly, since etcd's Go client
 * drops other responses between them. Owned by its {@link EtcdWatchStream}, whose lock guards it.
 */
final class WatchSender {
  /** A large revision that is sent as fragments with these common fields. */
  private record Fragments(LargeMessage events, WatchResponse common) {}

  /** Size up to which events fit into the buffers of a stream that is ready. */
  private static final int BUFFERED_BYTES = 32 << 10;

  /** Memory of a response without events in the buffers of its connection. */
  private static final int NOTICE_BYTES = 512;

  private final ServerCallStreamObserver<Object> call;
  private final LargeEventMemory largeEvents;
  private final SharedEncodings encodings;
  private final boolean sharesEvents = EncodedMessage.ACCEPTED.get();
  private final MemoryPool memory;
  private final MemoryPool noticeMemory;
  private final Runnable disconnect = ClientConnection.closer();
  private final Executor locked;
  private final Consumer<Throwable> onFailure;

  /**
   * Responses and fragmented responses, from the first fragmented one that has not been sent
   * completely.
   */
  private final Deque<Object> queue = new ArrayDeque<>();

  private final List<LargeMessage> large = new ArrayList<>();

  /** Size of the events that were sent while the stream was not ready. */
  private long unwritten;

  /** Memory of the responses that were sent while the stream was not ready, without events. */
  private long unwrittenNotices;

  private boolean reading;
  private boolean ended;

  /**
   * Creates the sender of the call that the current thread serves.
   *
   * @param locked runs a task under the stream's lock, and lets the stream continue afterwards
   */
  WatchSender(
      ServerCallStreamObserver<Object> call,
      RequestMemory memory,
      SharedEncodings encodings,
      Executor locked,
      Consumer<Throwable> onFailure) {
    this.call = call;
    this.encodings = encodings;
    this.memory = memory.pool(Part.WATCHES);
    this.noticeMemory = memory.pool(RequestMemory.State.OPEN_CALLS);
    this.locked = locked;
    this.largeEvents = new LargeEventMemory(memory, disconnect, locked);
    this.onFailure = onFailure;
  }

  boolean isReady() {
    return queue.isEmpty() && call.isReady();
  }

  /** Returns whether the watches should read further events. */
  boolean acceptsUpdates() {
    return isReady() && !largeEvents.isWaiting();
  }

  /**
   * Sends events with the fields that their responses have in common. Returns false if there is no
   * memory for them.
   */
  boolean trySend(List<WatchEvent> events, boolean fragments, WatchResponse common) {
    long bytes = WatchResponses.bytes(events);
    if (sharesEvents && bytes > BUFFERED_BYTES && acceptsUpdates()) {
      Optional<SharedEncodings.Encoding> found = encodings
          .join(events, fragments)
          .or(() -> largeEvents.holdOrWait(bytes)
              ? Optional.of(encodings.encode(events, fragments))
              : Optional.empty());
      found.ifPresent(encoding -> {
        largeEvents.share(encoding, bytes);
        encoding
            .parts()
            .forEach(part -> enqueue(new EncodedMessage(common.toByteString().concat(part))));
      });
      return found.isPresent();
    }
    if (!tryReserve(bytes)) {
      return false;
    }
    WatchResponses.events(events, fragments)
        .forEach(part -> send(part.mergeFrom(common).build()));
    return true;
  }

  /**
   * Returns whether events can be sent: they are few and the stream is ready, or there is memory
   * for them.
   */
  private boolean tryReserve(long bytes) {
    if (isReady()) {
      return bytes <= BUFFERED_BYTES || largeEvents.holdOrWait(bytes);
    }
    if (!memory.tryGrow(bytes)) {
      return false;
    }
    unwritten += bytes;
    return true;
  }

  /**
   * Sends a response. A client causes one with each request, and none can be dropped. So it is
   * disconnected if it leaves more of them unread than there is memory for.
   */
  void send(WatchResponse response) {
    if (response.getEventsCount() == 0 && !ended && !isReady()) {
      if (!noticeMemory.tryGrow(NOTICE_BYTES)) {
        onFailure.accept(EtcdErrors.TOO_MANY_REQUESTS.asRuntimeException());
        disconnect.run();
        return;
      }
      unwrittenNotices += NOTICE_BYTES;
    }
    enqueue(response);
  }

  private void releaseUnwritten() {
    memory.release(unwritten);
    noticeMemory.release(unwrittenNotices);
    unwritten = 0;
    unwrittenNotices = 0;
  }

  /** Sends one response and closes it afterwards. */
  void send(LargeMessage response) {
    own(response);
    enqueue(response);
  }

  /** Sends events as fragments and closes them afterwards. */
  void sendFragments(LargeMessage events, WatchResponse common) {
    own(events);
    enqueue(new Fragments(events, common));
  }

  private void own(LargeMessage message) {
    large.removeIf(LargeMessage::isClosed);
    large.add(message);
    message.limitReadTime(disconnect);
  }

  private void enqueue(Object response) {
    if (!ended) {
      queue.add(response);
      proceed();
    }
  }

  /** Sends what can be sent now. */
  void proceed() {
    while (!queue.isEmpty() && !(queue.element() instanceof Fragments)) {
      call.onNext(queue.remove());
    }
    if (queue.peek() instanceof Fragments fragments && !reading && call.isReady()) {
      reading = true;
      Futures.onComplete(
          CompletableFuture.completedFuture(fragments)
              .thenApplyAsync(WatchSender::next, fragments.events().executor()),
          (fragment, failure) -> locked.execute(() -> sendFragment(fragments, fragment, failure)));
    }
    if (isReady()) {
      largeEvents.onWritten();
      releaseUnwritten();
    }
  }

  /**
   * Returns the next fragments: one for each part, since two parts together may be too large for
   * the client.
   */
  private static List<WatchResponse> next(Fragments fragments) {
    List<WatchResponse> next = new ArrayList<>();
    List<MessagePart> parts = fragments.events().next();
    for (MessagePart part : parts) {
      boolean last = next.size() == parts.size() - 1 && !fragments.events().hasNext();
      next.add(fragments.common().toBuilder()
          .mergeFrom(((MessagePart.Fields) part).decode())
          .setFragment(!last)
          .build());
    }
    return next;
  }

  private void sendFragment(
      Fragments fragments, List<WatchResponse> next, @Nullable Throwable failure) {
    if (failure != null) {
      onFailure.accept(failure);
    } else if (!ended) {
      next.forEach(call::onNext);
      reading = false;
      if (!fragments.events().hasNext()) {
        queue.remove();
        fragments.events().close();
      }
    }
  }

  /** Releases everything at the end of the stream. */
  void end() {
    ended = true;
    queue.clear();
    largeEvents.close();
    large.forEach(LargeMessage::closeUnlessDetached);
    releaseUnwritten();
  }
}
