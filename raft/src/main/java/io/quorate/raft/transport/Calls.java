package io.quorate.raft.transport;

import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the requests to one store that have no response yet. Thread-safe. It never completes a
 * request itself.
 */
final class Calls {
  /**
   * A pending request. The responses of one group are handled in order.
   *
   * @param caughtUp whether the request brings its receiver up to date, so that no older entries
   *     are read after a success
   */
  record Call(long group, InvokeCallback callback, long deadlineNanos, boolean caughtUp) {}

  private final int limit;
  private final Map<Long, Call> open = new ConcurrentHashMap<>();
  private final AtomicLong callIds = new AtomicLong();

  Calls(int limit) {
    this.limit = limit;
  }

  /** Returns the id of a new call, or 0 if too many calls are pending. */
  long register(long group, InvokeCallback callback, long nowNanos, long timeoutMillis) {
    return register(group, callback, nowNanos, timeoutMillis, /* caughtUp= */ false);
  }

  long register(
      long group, InvokeCallback callback, long nowNanos, long timeoutMillis, boolean caughtUp) {
    if (open.size() >= limit) {
      return 0;
    }
    long number = callIds.incrementAndGet();
    open.put(
        number,
        new Call(
            group, callback, nowNanos + TimeUnit.MILLISECONDS.toNanos(timeoutMillis), caughtUp));
    return number;
  }

  /** Removes the call; empty if it has already ended. */
  Optional<Call> remove(long number) {
    return Optional.ofNullable(open.remove(number));
  }

  boolean isEmpty() {
    return open.isEmpty();
  }

  List<Call> removeExpired(long nowNanos) {
    List<Call> expired = new ArrayList<>();
    Iterator<Call> all = open.values().iterator();
    while (all.hasNext()) {
      Call call = all.next();
      if (nowNanos - call.deadlineNanos() >= 0) {
        all.remove();
        expired.add(call);
      }
    }
    return expired;
  }

  List<Call> removeAll() {
    List<Call> all = new ArrayList<>();
    for (Long number : List.copyOf(open.keySet())) {
      remove(number).ifPresent(all::add);
    }
    return all;
  }

  static RemotingException failed(String reason) {
    return new RemotingException(reason);
  }

  static InvokeTimeoutException timedOut() {
    return new InvokeTimeoutException("no response in time");
  }
}
