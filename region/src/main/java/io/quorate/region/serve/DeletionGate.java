package io.quorate.region.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.concurrent.TokenBucket;
import io.quorate.model.DeletionRoom;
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
  private static final long LEAST_ROOM = 256 << 10;

  /**
   * A deletion is charged for one to two such periods. By then it is flushed, measured and
   * reported.
   */
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Limits these deletions, so that they would take many hours to fill the rest of the reserve. */
  private final TokenBucket withoutRoom =
      new TokenBucket(/* perSecond= */ 1 << 10, /* burst= */ 4 << 20);

  private volatile LongSupplier self = () -> DeletionRoom.AMPLE;
  private volatile Map<Long, Long> stores = Map.of();

  @GuardedBy("this")
  private long period;

  @GuardedBy("this")
  private long current;

  @GuardedBy("this")
  private long previous;

  /** Sets the source of this store's {@link DeletionRoom}. It must not block. */
  public void setSelf(LongSupplier room) {
    self = room;
  }

  /** Sets the room of stores by their ids, as reported by PD. A missing store has ample room. */
  public void setStores(Map<Long, Long> rooms) {
    stores = Map.copyOf(rooms);
  }

  /** Returns the size of the largest deletion that the region can take. */
  public long room(RegionDescriptor region) {
    long room = self.getAsLong();
    Map<Long, Long> others = stores;
    for (Peer peer : others.isEmpty() ? List.<Peer>of() : region.peers()) {
      room = Math.min(room, others.getOrDefault(peer.store().value(), DeletionRoom.AMPLE));
    }
    return Math.max(LEAST_ROOM, room);
  }

  /** Charges a deletion if it fits beside the recent ones. */
  public synchronized boolean tryCharge(RegionDescriptor region, long bytes, long now) {
    long passed = Math.floorDiv(now, PERIOD_NANOS) - period;
    if (passed != 0 && passed != -1) {
      previous = passed == 1 ? current : 0;
      current = 0;
      period += passed;
    }
    long room = room(region);
    if (room == LEAST_ROOM) {
      boolean fits = bytes <= withoutRoom.available(now);
      withoutRoom.take(fits ? (double) bytes : 0, now);
      return fits;
    }
    if (room < DeletionRoom.AMPLE && previous + current + bytes > room) {
      return false;
    }
    current += room < DeletionRoom.AMPLE ? bytes : 0;
    return true;
  }
}
