package io.quorate.region.split;

import io.quorate.model.Bytes;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.storage.KeySizeHistogram;
import io.quorate.region.storage.RegionCounters;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** Chooses the split keys of a region that is too large. Pure. */
public final class SplitKeys {
  /** Maximum number of new regions per split. */
  private static final int MAX_SPLIT_KEYS = 16;

  private SplitKeys() {}

  /**
   * Returns the key that divides the data into halves; empty if the region has fewer than two keys.
   */
  public static Optional<Bytes> middle(KeySizeHistogram size) {
    return nearest(size, size.bytes() / 2).map(KeySizeHistogram.Mark::key);
  }

  private static Optional<KeySizeHistogram.Mark> nearest(KeySizeHistogram size, long bytes) {
    KeySizeHistogram.Mark best = null;
    for (KeySizeHistogram.Mark mark : size.marks()) {
      if (best == null || Math.abs(mark.bytes() - bytes) < Math.abs(best.bytes() - bytes)) {
        best = mark;
      }
    }
    return Optional.ofNullable(best);
  }

  /**
   * Returns the keys that split a region into parts of about equal size, below the limit. Empty if
   * the region is not too large. Each part has at least half of the limit, so that it is soon
   * neither split nor merged again.
   */
  public static List<Bytes> bySize(KeySizeHistogram size, SplitLimits limits) {
    long parts = Math.max(parts(size.bytes(), limits.bytes()), parts(size.keys(), limits.keys()));
    if (parts < 2) {
      return List.of();
    }
    long splitCount = Math.min(MAX_SPLIT_KEYS, parts - 1);
    boolean byBytes = parts(size.bytes(), limits.bytes()) >= parts(size.keys(), limits.keys());
    List<Bytes> keys = new ArrayList<>();
    long cut = 1;
    for (KeySizeHistogram.Mark mark : size.marks()) {
      long at = byBytes ? mark.bytes() : mark.keys();
      long whole = byBytes ? size.bytes() : size.keys();
      if (cut <= splitCount && at >= ceilDiv(whole * cut, splitCount + 1)) {
        keys.add(mark.key());
        while (cut <= splitCount && at >= ceilDiv(whole * cut, splitCount + 1)) {
          cut++;
        }
      }
    }
    return List.copyOf(keys);
  }

  /**
   * Returns whether a region is split by its leases now. A split stops grants for flushes and
   * elections, so it waits for the end of a burst, as long as one split can still divide them all.
   *
   * @param before number of leases at the previous check
   */
  public static boolean isDueByLeases(int count, int before, int limit) {
    return count > limit && (count - before <= limit / 20 || count > MAX_SPLIT_KEYS * (limit / 2));
  }

  /**
   * Returns keys that divide the leases into parts of at most half the limit, or into as many as
   * one split allows.
   */
  public static List<Bytes> byLeases(long[] ids, int limit) {
    if (ids.length <= limit) {
      return List.of();
    }
    List<Bytes> keys = Arrays.stream(ids).mapToObj(LeaseRecord::key).sorted().toList();
    long parts = Math.min(MAX_SPLIT_KEYS + 1, ceilDiv(2L * ids.length, limit));
    return LongStream.range(1, parts)
        .mapToObj(part -> keys.get((int) (part * keys.size() / parts)))
        .toList();
  }

  /**
   * Returns the number of parts: one below the limit, otherwise parts of about two thirds of the
   * limit.
   */
  private static long parts(long has, long limit) {
    return has < limit ? 1 : Math.max(2, ceilDiv(3 * has, 2 * limit));
  }

  private static long ceilDiv(long what, long by) {
    return (what + by - 1) / by;
  }

  /**
   * Returns whether a region in which a scan has found only one key may have a split key now.
   * Further versions of that key are no reason, until they have doubled the region: deleted keys
   * show only in its size.
   */
  public static boolean isWorthAnotherScan(RegionCounters scanned, RegionCounters now) {
    return now.keys() >= 2 * Math.max(1, scanned.keys())
        || now.bytes() >= 2 * scanned.bytes()
        || now.bytes() <= scanned.bytes() / 2;
  }
}
