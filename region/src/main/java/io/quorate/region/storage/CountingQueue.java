package io.quorate.region.storage;

import io.quorate.api.Internal;
import io.quorate.failure.CorruptDataException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts those replicas of a store whose {@link RegionCounters} are unknown: new regions of a
 * split, and replicas without stored counters.
 *
 * @hidden
 */
@Internal
public final class CountingQueue {

  private static final Logger LOG = LoggerFactory.getLogger(CountingQueue.class);

  private final Collection<RegionStore> replicas;
  private final AtomicBoolean due = new AtomicBoolean();

  /** @param replicas live view of the store's replicas */
  CountingQueue(Collection<RegionStore> replicas) {
    this.replicas = replicas;
  }

  /** Called when a replica may need to be counted. Thread-safe. */
  void wake() {
    due.set(true);
  }

  /**
   * Counts replicas, first those that grow fastest, since they cannot be split before. Blocks on
   * disk I/O. Not thread-safe.
   *
   * @param continues returns whether another replica may be begun
   * @param afterVersion runs after each scanned version
   * @return whether there was something to count
   */
  public boolean run(BooleanSupplier continues, Runnable afterVersion) {
    if (!due.getAndSet(false)) {
      return false;
    }
    boolean any = false;
    for (Map.Entry<RegionStore, Long> next : replicas.stream()
        .filter(replica -> replica.counting().isDue())
        .map(replica -> Map.entry(replica, -replica.counting().writtenBytes()))
        .sorted(Map.Entry.comparingByValue())
        .toList()) {
      // The next run finds what this one leaves.
      wake();
      if (any && !continues.getAsBoolean()) {
        break;
      }
      any = true;
      count(next.getKey(), afterVersion);
    }
    return any;
  }

  private static void count(RegionStore replica, Runnable afterVersion) {
    try {
      replica.counting().count(afterVersion);
    } catch (CorruptDataException e) {
      LOG.error(
          "replica not counted, run 'quorate region check': region={} cause={}",
          replica.descriptor().id(),
          e.getMessage());
      replica.counting().onCorrupt();
    }
  }
}
