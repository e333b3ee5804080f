package io.quorate.client.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Orders the transactions of one client that read and write the same keys, without requests. An attempt takes all its
 * latches at once, so a waiting one blocks no other, and attempts on different keys run in parallel. Latches only save
 * attempts that would fail: regions decide conflicts. Thread-safe.
 */
final class KeyLatches {
  /** Number of rounds in which later attempts may pass the first waiting one. Then its keys are reserved. */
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
    Waiter waiter = new Waiter(attempt, List.copyOf(keys));
    synchronized (this) {
      waiters.put(attempt, waiter);
    }
    grant();
    return waiter.granted;
  }

  /** Ends the wait of an attempt, which takes the latches from their holders. A holder may never finish. */
  void seize(Bytes attempt) {
    Waiter waiter;
    synchronized (this) {
      waiter = waiters.remove(attempt);
      if (waiter == null) {
        return;
      }
      take(waiter.keys, attempt);
    }
    waiter.granted.complete(null);
  }

  /** Releases the latches of an attempt. Idempotent. */
  void release(Bytes attempt) {
    synchronized (this) {
      Set<Bytes> keys = held.remove(attempt);
      if (keys == null) {
        return;
      }
      for (Bytes key : keys) {
        holders.remove(key, attempt);
      }
    }
    grant();
  }

  private void grant() {
    List<Waiter> granted = new ArrayList<>();
    synchronized (this) {
      Set<Bytes> reserved = new HashSet<>();
      boolean first = true;
      for (Waiter waiter : waiters.values()) {
        if (Collections.disjoint(waiter.keys, reserved)
            && tryAcquire(waiter.keys, waiter.attempt)) {
          granted.add(waiter);
        } else if (first) {
          first = false;
          if (++waiter.passes > PASSES_MAX) {
            reserved.addAll(waiter.keys);
          }
        }
      }
      for (Waiter waiter : granted) {
        waiters.remove(waiter.attempt);
      }
    }
    granted.forEach(waiter -> waiter.granted.complete(null));
  }
}
