package io.quorate.region.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.TokenBucket;
import io.quorate.model.DeletionQuota;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps deletions from filling a disk. A deletion adds tombstones and copies short values into the
 * history, and garbage collection frees them only later. Every replica writes these records, so the
 * fullest store of a region decides. The monotonic time in nanoseconds is an argument. Thread-safe.
 */
public final class DeletionGate {
  /**
   * Size of a deletion that even a disk without room takes, so that single keys, locks and large
   * values can be deleted.
   */
  private static final long MIN_QUOTA = 256 << 10;

  /**
   * A deletion is charged for one to two such periods. By then it is flushed, measured and
   * reported.
   */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Limits these deletions, so that they would take many hours to fill the rest of the reserve. */
  private final TokenBucket withoutQuota =
      new TokenBucket(/* perSecond= */ 1 << 10, /* burst= */ 4 << 20);

  private volatile LongSupplier self = () -> DeletionQuota.AMPLE;
  private volatile Map<Long, Long> stores = Map.of();

  @GuardedBy("this")
  private long period;

  @GuardedBy("this")
  private long current;

  @GuardedBy("this")
  private long previous;

  /** Sets the source of this store's {@link DeletionQuota}. It must not block. */
  public void setSelf(LongSupplier quota) {
    self = quota;
  }

  /** Sets the room of stores by their ids, as reported by PD. A missing store has ample room. */
  public void setStores(Map<Long, Long> rooms) {
    stores = Map.copyOf(rooms);
  }

  /** Returns the size of the largest deletion that the region can take. */
  public long quota(RegionDescriptor region) {
    long quota = self.getAsLong();
    Map<Long, Long> others = stores;
    for (Peer peer : others.isEmpty() ? List.<Peer>of() : region.peers()) {
      quota = Math.min(quota, others.getOrDefault(peer.store().value(), DeletionQuota.AMPLE));
    }
    return Math.max(MIN_QUOTA, quota);
  }

  /** Charges a deletion if it fits beside the recent ones. */
  public synchronized boolean tryCharge(RegionDescriptor region, long bytes, long now) {
    long passed = Math.floorDiv(now, PERIOD_NANOS) - period;
    if (passed != 0 && passed != -1) {
      previous = passed == 1 ? current : 0;
      current = 0;
      period += passed;
    }
    long quota = quota(region);
    if (quota == MIN_QUOTA) {
      boolean fits = bytes <= withoutQuota.available(now);
      withoutQuota.take(fits ? (double) bytes : 0, now);
      return fits;
    }
    if (quota < DeletionQuota.AMPLE && previous + current + bytes > quota) {
      return false;
    }
    current += quota < DeletionQuota.AMPLE ? bytes : 0;
    return true;
  }
}
