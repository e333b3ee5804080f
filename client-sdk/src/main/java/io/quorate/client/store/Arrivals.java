package io.quorate.client.store;

import io.quorate.admission.QueueLimit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Hands requests from their callers to a connection's loop without locks, and limits the memory of
 * those that have not ended. Thread-safe.
 */
final class Arrivals {
  static final long MAX_BYTES = 64 << 20;

  /** Approximate size of the objects of a call. */
  private static final int CALL_BYTES = 400;

  private final int alwaysAccepted;
  private final AtomicReference<@Nullable StoreCall> newest = new AtomicReference<>();
  private final AtomicInteger outstanding = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  /** @param alwaysAccepted number of requests that are accepted whatever their size */
  Arrivals(int alwaysAccepted) {
    this.alwaysAccepted = alwaysAccepted;
  }

  /** Adds a request unless the limit is reached. A burst leaves room for urgent requests. */
  boolean offer(StoreCall call) {
    call.bytes = call.sizeBytes();
    long used = bytes.addAndGet(CALL_BYTES + call.bytes);
    long limit = call.isUrgent() ? 2 * MAX_BYTES : MAX_BYTES;
    if (outstanding.incrementAndGet() > alwaysAccepted && used > limit) {
      ended(call);
      return false;
    }
    StoreCall head;
    do {
      head = newest.get();
      call.next = head;
      call.arrivalsBefore = head == null ? 0 : head.arrivalsBefore + 1;
    } while (!newest.compareAndSet(head, call));
    return true;
  }

  /** Returns whether many requests have arrived since the last {@link #drain}. */
  boolean isLoopBehind() {
    StoreCall head = newest.get();
    return head != null && head.arrivalsBefore >= QueueLimit.MIN_LENGTH;
  }

  /** Removes the new requests, and passes them on in the order of their arrival. */
  void drain(Consumer<StoreCall> each) {
    StoreCall call = newest.getAndSet(null);
    StoreCall oldest = null;
    while (call != null) {
      StoreCall following = call.next;
      call.next = oldest;
      oldest = call;
      call = following;
    }
    while (oldest != null) {
      StoreCall following = oldest.next;
      oldest.next = null;
      each.accept(oldest);
      oldest = following;
    }
  }

  /** Called before an accepted request is answered or fails. */
  void ended(StoreCall call) {
    outstanding.decrementAndGet();
    bytes.addAndGet(-(CALL_BYTES + call.bytes));
  }

  int outstanding() {
    return outstanding.get();
  }
}
