package io.quorate.region.serve.expiry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.Futures;
import io.quorate.memory.MemoryBudget;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.region.lease.KeyExpiry;
import io.quorate.region.oracle.RevisionAges;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes when keys expire, for all regions of a store. The time of a key runs from the assignment
 * of its revision. The store sees new revisions itself, and learns the times of older ones from PD.
 * So the log contains no time, and a new leader continues where the old one was. Thread-safe.
 */
public final class ExpiryClock {
  /** Age at which PD's times are requested again. */
  static final long REFRESH_MILLIS = 5_000;

  /** Memory of all expiry queues of a store. */
  private static final long QUEUE_BYTES =
      MemoryBudget.indexCacheBytes(Runtime.getRuntime().maxMemory());

  private static final long QUEUE_BYTES_MIN = 64 << 10;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final AtomicInteger queues = new AtomicInteger();

  @GuardedBy("this")
  private final RevisionTimes times = new RevisionTimes();

  /** Versions that were restored up to this revision belong to a restore that has ended. */
  @GuardedBy("this")
  private long restoredUpTo;

  /** Replaces {@link #restoredUpTo} in the namespaces that are being restored. */
  @GuardedBy("this")
  private final Map<Integer, Long> restoring = new HashMap<>();

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> refresh;

  @GuardedBy("this")
  private long refreshedAt;

  /**
   * Converts a time of the monotonic clock to milliseconds. It is less than one millisecond early.
   */
  static long millis(long nanos) {
    return Math.floorDiv(nanos, NANOS_PER_MILLI);
  }

  /** Records that the store has seen this revision. */
  synchronized void observe(long revision, long now) {
    times.add(revision, now, now);
  }

  /**
   * Returns the time at which the key may be deleted; empty while it may belong to a restore in
   * progress.
   */
  synchronized OptionalLong deadline(KeyExpiry key, long now) {
    // One more millisecond for each of the two clocks that were rounded down.
    return key.restoredAt() > restoring.getOrDefault(NamespaceKeys.ofKey(key.key()), restoredUpTo)
        ? OptionalLong.empty()
        : OptionalLong.of(times.assignedBy(key.startRevision(), now) + key.ttlMillis() + 2);
  }

  /** Returns the milliseconds until the key may be deleted, at most its time to live. */
  long remaining(KeyExpiry key, long now) {
    return Math.max(
        0, Math.min(key.ttlMillis(), deadline(key, now).orElse(now + key.ttlMillis()) - now));
  }

  /** Returns a future that completes when the store has recent times of PD. */
  CompletableFuture<Void> refreshed(
      Supplier<CompletableFuture<RevisionAges>> request, LongSupplier nanos) {
    CompletableFuture<Void> started = new CompletableFuture<>();
    synchronized (this) {
      long now = millis(nanos.getAsLong());
      if (refresh != null && (!refresh.isDone() || now - refreshedAt < REFRESH_MILLIS)) {
        return refresh;
      }
      refresh = started;
      refreshedAt = now;
    }
    Futures.onComplete(request.get(), (ages, failure) -> {
      if (failure == null) {
        learn(ages, millis(nanos.getAsLong()));
        started.complete(null);
      } else {
        started.completeExceptionally(failure);
      }
    });
    return started;
  }

  private synchronized void learn(RevisionAges ages, long now) {
    ages.ages().forEach(age -> times.add(age.revision(), now - age.millis(), now));
    times.add(ages.revision(), now, now);
    restoring.keySet().retainAll(ages.restoring());
    for (int namespace : ages.restoring()) {
      restoring.putIfAbsent(namespace, restoredUpTo);
    }
    restoredUpTo = Math.max(restoredUpTo, ages.revision());
  }

  /** Counts a queue that starts (1) or ends (-1) to hold keys. */
  void countQueue(int change) {
    queues.addAndGet(change);
  }

  /** Returns the memory that one queue may use. */
  long queueBytes() {
    return Math.max(QUEUE_BYTES_MIN, QUEUE_BYTES / Math.max(1, queues.get()));
  }
}
