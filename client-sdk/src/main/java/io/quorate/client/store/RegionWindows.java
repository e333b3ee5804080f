package io.quorate.client.store;

import io.quorate.admission.ConcurrencyLimit;
import io.quorate.admission.QueueLimit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Holds back the requests of a burst, so that a store receives only as many as it can finish soon.
 * Each region has its own window: one without a leader does not hold up the others. The time is an
 * argument. Confined to the connection's loop, except for {@link #isOverloaded}.
 */
final class RegionWindows {
  static final int WINDOW_REQUESTS = 1024;
  static final int STORE_REQUESTS = 2048;
  static final long WINDOW_BYTES = 4 << 20;

  /** The requests of one region. */
  static final class Window {
    private final long region;

    /** By flow; no queue is empty. The first flow is served next, and then becomes the last. */
    private final Map<String, ArrayDeque<StoreCall>> held = new LinkedHashMap<>();

    /**
     * After a split or an election, all held requests are redirected. None has the time to wait
     * twice.
     */
    private final ArrayDeque<StoreCall> retries = new ArrayDeque<>(0);

    private final QueueLimit queueLimit = new QueueLimit();
    private final ConcurrencyLimit limit = new ConcurrencyLimit(WINDOW_REQUESTS);
    private int requests;
    private long bytes;

    Window(long region) {
      this.region = region;
    }

    /** An overloaded region keeps its limits when all its requests end at once. */
    private boolean isUnused(long now) {
      return requests == 0 && !queueLimit.isLimited(now);
    }

    private boolean hasWaiting() {
      return !retries.isEmpty() || !held.isEmpty();
    }

    /** Returns the number of retries, and of the flow's held requests. */
    private int waiting(String flow) {
      ArrayDeque<StoreCall> own = held.get(flow);
      return retries.size() + (own == null ? 0 : own.size());
    }

    private StoreCall next() {
      if (!retries.isEmpty()) {
        return retries.remove();
      }
      ArrayDeque<StoreCall> first = held.values().iterator().next();
      StoreCall next = first.remove();
      held.remove(next.flow());
      if (!first.isEmpty()) {
        held.put(next.flow(), first);
      }
      return next;
    }
  }

  private final Map<Long, Window> windows = new ConcurrentHashMap<>();
  private final Consumer<StoreCall> send;
  private final List<StoreCall> late = new ArrayList<>();

  /** All regions of a store share its queue, so their windows also have a common limit. */
  private final ConcurrencyLimit storeLimit = new ConcurrencyLimit(STORE_REQUESTS);

  private int storeRequests;

  /** @param send receives each request when it may be sent */
  RegionWindows(Consumer<StoreCall> send) {
    this.send = send;
  }

  /** Passes the request on, holds it, or gives it up. Returns whether it is held. */
  boolean add(StoreCall call, long now) {
    call.sinceNanos = now;
    call.timeoutNanos = call.attemptDeadlineNanos - now;
    if (call.isUrgent()) {
      send.accept(call);
      return false;
    }
    Window window = windows.computeIfAbsent(call.regionId(), Window::new);
    if (!window.hasWaiting() && hasCapacity(window)) {
      admit(window, call);
      return false;
    }
    call.servedBefore = window.queueLimit.served();
    if (call.dequeued) {
      window.retries.add(call);
    } else if (window.queueLimit.admits(
        window.waiting(call.flow()), call.deadlineNanos() - now, now)) {
      window.held.computeIfAbsent(call.flow(), flow -> new ArrayDeque<>()).add(call);
    } else {
      late.add(call);
      return false;
    }
    return true;
  }

  /**
   * Returns whether the request is a new one for a region whose queue is kept short. One of a named
   * flow is judged by {@link #add}, since another flow may be the cause. Thread-safe.
   */
  boolean isOverloaded(StoreCall call, long now) {
    Window window = windows.get(call.regionId());
    return window != null
        && !call.dequeued
        && call.flow().isEmpty()
        && window.queueLimit.appliesTo(call.deadlineNanos() - now, now)
        && !call.isUrgent();
  }

  private boolean hasCapacity(Window window) {
    return window.bytes < WINDOW_BYTES
        && window.limit.admits(window.requests)
        && (window.requests < ConcurrencyLimit.MIN || storeLimit.admits(storeRequests));
  }

  private void giveUp(Window window, StoreCall call, long now) {
    window.queueLimit.onLate(call.servedBefore, now - call.sinceNanos, now);
    late.add(call);
  }

  private void admit(Window window, StoreCall call) {
    storeRequests++;
    window.requests++;
    window.bytes += call.bytes;
    call.window = window;
    call.dequeued = true;
    send.accept(call);
  }

  /** Called before {@link #ended} if the store was too busy for the request. */
  void refused(StoreCall call) {
    if (call.window != null) {
      call.window.limit.onRefused();
    }
  }

  /**
   * Called when an attempt that was passed on has ended. Passes on the requests for which there is
   * room now.
   */
  void ended(StoreCall call, long now) {
    Window window = call.window;
    if (window == null) {
      return;
    }
    call.window = null;
    storeRequests--;
    window.requests--;
    window.bytes -= call.bytes;
    long latency = now - call.sinceNanos;
    storeLimit.onEnded(latency, call.timeoutNanos);
    window.limit.onEnded(latency, call.timeoutNanos);
    while (hasCapacity(window) && window.hasWaiting()) {
      StoreCall next = window.next();
      long waited = now - next.sinceNanos;
      long left = next.deadlineNanos() - now;
      // In a queue that is always full, requests that start at their deadline would all be too
      // late.
      if (left <= waited
          && (left <= 2 * latency || window.queueLimit.appliesTo(left + waited, now))) {
        giveUp(window, next, now);
      } else {
        // The timeout of an attempt measures the store, not this queue.
        next.attemptDeadlineNanos = now + Math.min(left, next.timeoutNanos);
        next.sinceNanos = now;
        window.queueLimit.onServed();
        admit(window, next);
      }
    }
    if (window.isUnused(now)) {
      windows.remove(window.region);
    }
  }

  /**
   * Gives up the held requests whose deadline has passed. Returns the time until the next deadline,
   * or {@link Long#MAX_VALUE}.
   */
  long expire(long now) {
    windows.values().removeIf(window -> window.isUnused(now));
    long next = Long.MAX_VALUE;
    for (Window window : windows.values()) {
      next = Math.min(next, expire(window, window.retries, now));
      for (ArrayDeque<StoreCall> held : window.held.values()) {
        next = Math.min(next, expire(window, held, now));
      }
      window.held.values().removeIf(ArrayDeque::isEmpty);
    }
    return next;
  }

  private long expire(Window window, ArrayDeque<StoreCall> queue, long now) {
    long next = Long.MAX_VALUE;
    for (int i = queue.size(); i > 0; i--) {
      StoreCall call = queue.remove();
      long left = call.deadlineNanos() - now;
      if (left <= 0) {
        giveUp(window, call, now);
      } else {
        queue.add(call);
        next = Math.min(next, left);
      }
    }
    return next;
  }

  /** Removes and returns the requests that were given up, since they cannot finish in time. */
  List<StoreCall> takeLate() {
    if (late.isEmpty()) {
      return List.of();
    }
    List<StoreCall> taken = List.copyOf(late);
    late.clear();
    return taken;
  }

  /** Removes and returns all held requests. */
  List<StoreCall> takeHeld() {
    List<StoreCall> taken = new ArrayList<>();
    for (Window window : windows.values()) {
      taken.addAll(window.retries);
      window.held.values().forEach(taken::addAll);
      window.retries.clear();
      window.held.clear();
    }
    return taken;
  }
}
