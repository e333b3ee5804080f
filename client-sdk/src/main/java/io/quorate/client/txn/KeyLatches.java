package io.quorate.client.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Orders the transactions of one client that write the same keys, without requests. An attempt
 * takes all its latches at once, so a waiting one blocks no other, and attempts on different keys
 * run in parallel. Latches only save attempts that would fail: regions decide conflicts.
 * Thread-safe.
 */
final class KeyLatches {
  /**
   * Number of rounds in which later attempts may pass the first waiting one. Then its keys are
   * reserved.
   */
  private static final int PASSES_MAX = 32;

  private static final class Waiter {
    final Bytes attempt;
    final Collection<Bytes> keys;
    final CompletableFuture<Void> granted = new CompletableFuture<>();
    int passes;

    Waiter(Bytes attempt, Collection<Bytes> keys) {
      this.attempt = attempt;
      this.keys = keys;
    }
  }

  @GuardedBy("this")
  private final Map<Bytes, Bytes> holders = new HashMap<>();

  @GuardedBy("this")
  private final Map<Bytes, Set<Bytes>> held = new HashMap<>();

  @GuardedBy("this")
  private final Map<Bytes, Waiter> waiters = new LinkedHashMap<>();

  /** The waiting attempts of each key, oldest first. */
  @GuardedBy("this")
  private final Map<Bytes, Set<Waiter>> queues = new HashMap<>();

  /**
   * Attempts whose wait has ended. One thread at a time continues them, so that those that end
   * immediately cause no recursion.
   */
  private final Queue<Waiter> woken = new ConcurrentLinkedQueue<>();

  private final AtomicInteger wakeUps = new AtomicInteger();

  /** Returns whether another attempt has the latch of a key. */
  synchronized boolean isTaken(Bytes key, Bytes attempt) {
    return !holders.getOrDefault(key, attempt).equals(attempt);
  }

  /** Takes all latches, or none if another attempt has one. */
  synchronized boolean tryAcquire(Collection<Bytes> keys, Bytes attempt) {
    for (Bytes key : keys) {
      if (isTaken(key, attempt)) {
        return false;
      }
    }
    take(keys, attempt);
    return true;
  }

  @GuardedBy("this")
  private void take(Collection<Bytes> keys, Bytes attempt) {
    for (Bytes key : keys) {
      holders.put(key, attempt);
      held.computeIfAbsent(attempt, none -> new HashSet<>()).add(key);
    }
  }

  /** Returns a future that completes when the attempt has all latches. */
  CompletableFuture<Void> acquire(Collection<Bytes> keys, Bytes attempt) {
    if (keys.isEmpty()) {
      return CompletableFuture.allOf();
    }
    Waiter waiter = new Waiter(attempt, List.copyOf(keys));
    List<Waiter> granted;
    synchronized (this) {
      waiters.put(attempt, waiter);
      waiter.keys.forEach(
          key -> queues.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(waiter));
      granted = grant(waiter.keys);
    }
    wake(granted);
    return waiter.granted;
  }

  /** Returns the attempts that hold latches for which this one waits. */
  synchronized Set<Bytes> blockers(Bytes attempt) {
    Waiter waiter = waiters.get(attempt);
    Set<Bytes> found = new HashSet<>();
    for (Bytes key : waiter == null ? List.<Bytes>of() : waiter.keys) {
      Bytes holder = holders.get(key);
      if (holder != null) {
        found.add(holder);
      }
    }
    return found;
  }

  /**
   * Ends the wait of an attempt, which takes the latches from their holders. A holder may never
   * finish.
   */
  void seize(Bytes attempt) {
    endWait(attempt, /* takes= */ true);
  }

  /** Ends the wait of an attempt without the latches. */
  void cancel(Bytes attempt) {
    endWait(attempt, /* takes= */ false);
  }

  private void endWait(Bytes attempt, boolean takes) {
    List<Waiter> ended;
    synchronized (this) {
      Waiter waiter = waiters.get(attempt);
      if (waiter == null) {
        return;
      }
      remove(waiter);
      if (takes) {
        take(waiter.keys, attempt);
      }
      ended = grant(waiter.keys);
      ended.add(waiter);
    }
    wake(ended);
  }

  /** Releases the latches of an attempt. Idempotent. */
  void release(Bytes attempt) {
    List<Waiter> granted;
    synchronized (this) {
      Set<Bytes> keys = held.remove(attempt);
      if (keys == null) {
        return;
      }
      keys.forEach(key -> holders.remove(key, attempt));
      granted = grant(keys);
    }
    wake(granted);
  }

  /**
   * Grants latches to the first waiting attempt, and to those in the queues of the keys. Visits no
   * queue of a taken key.
   */
  @GuardedBy("this")
  private List<Waiter> grant(Collection<Bytes> keys) {
    List<Waiter> granted = new ArrayList<>();
    if (waiters.isEmpty()) {
      return granted;
    }
    Waiter first = waiters.values().iterator().next();
    Collection<Bytes> reserved = List.of();
    if (tryAcquire(first.keys, first.attempt)) {
      granted.add(first);
    } else if (++first.passes > PASSES_MAX) {
      reserved = first.keys;
    }
    for (Bytes key : keys) {
      Iterator<Waiter> queue = queues.getOrDefault(key, Set.of()).iterator();
      while (!holders.containsKey(key) && !reserved.contains(key) && queue.hasNext()) {
        Waiter waiter = queue.next();
        if (Collections.disjoint(waiter.keys, reserved)
            && tryAcquire(waiter.keys, waiter.attempt)) {
          granted.add(waiter);
        }
      }
    }
    for (Waiter waiter : granted) {
      remove(waiter);
    }
    return granted;
  }

  @GuardedBy("this")
  private void remove(Waiter waiter) {
    waiters.remove(waiter.attempt);
    for (Bytes key : waiter.keys) {
      queues.computeIfPresent(
          key, (same, queue) -> queue.remove(waiter) && queue.isEmpty() ? null : queue);
    }
  }

  private void wake(List<Waiter> granted) {
    woken.addAll(granted);
    if (!granted.isEmpty() && wakeUps.getAndAdd(granted.size()) == 0) {
      do {
        woken.remove().granted.complete(null);
      } while (wakeUps.decrementAndGet() > 0);
    }
  }
}
