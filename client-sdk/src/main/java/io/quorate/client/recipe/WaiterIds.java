package io.quorate.client.recipe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.lease.Session;
import io.quorate.model.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Assigns the ids in the keys of waiters. A session reuses its ids: each new key would leave a
 * tombstone, which all later waiters read until it is compacted. Thread-safe.
 */
final class WaiterIds {
  private static final int KEPT_PER_SESSION = 1024;

  @GuardedBy("WaiterIds.class")
  private static final Map<Session, Deque<Bytes>> UNUSED = new WeakHashMap<>();

  private WaiterIds() {}

  /** Returns an id that no other waiter has: the lease and a random number. */
  static synchronized Bytes take(Session session) {
    Deque<Bytes> unused = UNUSED.get(session);
    return unused == null || unused.isEmpty()
        ? Bytes.utf8(String.format(
            Locale.ROOT,
            "%016x-%016x",
            session.id(),
            ThreadLocalRandom.current().nextLong()))
        : unused.pop();
  }

  /** Allows the reuse of an id. Its key must be deleted, and no request may still put it. */
  static synchronized void giveBack(Session session, Bytes id) {
    Deque<Bytes> unused = UNUSED.computeIfAbsent(session, first -> new ArrayDeque<>());
    if (unused.size() < KEPT_PER_SESSION) {
      unused.push(id);
    }
  }
}
