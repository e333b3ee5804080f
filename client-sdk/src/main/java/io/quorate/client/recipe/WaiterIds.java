package io.quorate.client.recipe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.lease.Session;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Assigns the numbers in the keys of waiters. A session reuses them: each new key would leave a
 * tombstone, which all later waiters read until it is compacted. Thread-safe.
 */
final class WaiterIds {
  private static final int KEPT_PER_SESSION = 1024;

  @GuardedBy("WaiterIds.class")
  private static final Map<Session, Deque<Long>> UNUSED = new WeakHashMap<>();

  private WaiterIds() {}

  /** Returns a number that no other waiter of the session has. */
  static synchronized long take(Session session) {
    Deque<Long> unused = UNUSED.get(session);
    return unused == null || unused.isEmpty()
        ? ThreadLocalRandom.current().nextLong()
        : unused.pop();
  }

  /** Allows the reuse of a number. Its key must be deleted, and no request may still put it. */
  static synchronized void giveBack(Session session, long number) {
    Deque<Long> unused = UNUSED.computeIfAbsent(session, first -> new ArrayDeque<>());
    if (unused.size() < KEPT_PER_SESSION) {
      unused.push(number);
    }
  }
}
