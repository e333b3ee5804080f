package io.quorate.region.split;

import io.quorate.region.storage.RegionCounters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Thresholds at which a region is split.
 *
 * @param bytes size of the data ({@code region-split-size})
 * @param keys number of keys ({@code region-split-keys})
 * @param loadRequests requests per second, over several seconds ({@code split-load-threshold})
 * @param loadBytes bytes read and written per second, over several seconds
 * @param maxBytes size up to which {@code bytes} grows with the cluster
 *     ({@code region-max-split-size})
 * @param fullyReplicatedBytes size that replaces both while every store holds every region, if the
 *     disks allow it; 0 if the user has set {@code bytes} or {@code keys}
 */
public record SplitLimits(
    long bytes,
    long keys,
    long loadRequests,
    long loadBytes,
    long maxBytes,
    long fullyReplicatedBytes) {
  private static final long MIN_BYTES = 1024;
  private static final long MIN_KEYS = 2;
  private static final int DISK_DIVISOR = 10;

  /** A snapshot that replaces a replica needs twice its size, until compactions have followed. */
  private static final int FREE_SPACE_DIVISOR = 4;

  /** Creates limits that do not grow. */
  public SplitLimits(long bytes, long keys, long loadRequests, long loadBytes) {
    this(bytes, keys, loadRequests, loadBytes, bytes);
  }

  /** Creates limits that the user has set. */
  public SplitLimits(long bytes, long keys, long loadRequests, long loadBytes, long maxBytes) {
    this(bytes, keys, loadRequests, loadBytes, maxBytes, /* fullyReplicatedBytes= */ 0);
  }

  public SplitLimits {
    if (bytes < MIN_BYTES || keys < MIN_KEYS || loadRequests < 1 || loadBytes < 1) {
      throw new IllegalArgumentException("split limits are too small: " + bytes + " bytes, " + keys
          + " keys, " + loadRequests + " requests/s, " + loadBytes + " bytes/s");
    }
    if (maxBytes < bytes) {
      throw new IllegalArgumentException(
          "the maximum split size " + maxBytes + " is below the split size " + bytes);
    }
  }

  /**
   * Returns the defaults. Size and keys are those of TiKV. Its 3,000 requests per second would be
   * too few: one group handles several times as many on two cores (docs/benchmarks.md), and more
   * groups only mean smaller batches.
   */
  public static SplitLimits defaults() {
    return new SplitLimits(96L << 20, 960_000, 20_000, 30L << 20, 1L << 30, 10L << 30);
  }

  /**
   * Returns the limits for a cluster of a given size. Small regions spread a young cluster over its
   * stores. Once each store leads some, more groups only make batches smaller. So size and keys
   * double with each further region per store.
   *
   * @param regionsPerStore number of the cluster's regions, divided by the number of its stores
   */
  public SplitLimits grownFor(double regionsPerStore) {
    double factor =
        Math.min((double) maxBytes / bytes, Math.pow(2, Math.max(0, regionsPerStore - 1)));
    return new SplitLimits(
        Math.min(maxBytes, Math.round(bytes * factor)),
        Math.round(keys * factor),
        loadRequests,
        loadBytes,
        maxBytes,
        fullyReplicatedBytes);
  }

  /** Returns the size of the largest region that a disk can safely receive again. */
  public static long largestFor(long diskBytes, long freeBytes) {
    return Math.min(diskBytes / DISK_DIVISOR, freeBytes / FREE_SPACE_DIVISOR);
  }

  /**
   * Returns the limits while every store holds every region. Further regions then spread no data,
   * and only make transactions cross groups. Limits that the user has set stay. The keys grow no
   * further than in other clusters, since a joining store waits for a scan of them.
   *
   * @param safeBytes the least {@link #largestFor} of all stores; does not lower {@code maxBytes}
   */
  public SplitLimits whileFullyReplicated(long safeBytes) {
    if (fullyReplicatedBytes == 0) {
      return this;
    }
    long size = Math.max(maxBytes, Math.min(fullyReplicatedBytes, safeBytes));
    return new SplitLimits(size, grownFor(Double.POSITIVE_INFINITY).keys, loadRequests, loadBytes);
  }

  /** Returns whether a region is too large, and may be divisible. */
  public boolean isReachedBy(RegionCounters size) {
    return size.versions() > 1 && (size.bytes() >= bytes || size.keys() >= keys);
  }

  /**
   * Selects the regions of one leader that should split now, the largest first. Each split raises
   * the limits for the next one, as if all stores did the same. Otherwise a joining store, which
   * lowers the limits, would make all regions split while it waits for them.
   */
  public <R> List<R> due(Map<R, RegionCounters> sizes, double regionsPerStore) {
    List<Map.Entry<R, RegionCounters>> regions = new ArrayList<>(sizes.entrySet());
    regions.sort(Comparator.comparingLong(region -> -region.getValue().bytes()));
    List<R> due = new ArrayList<>();
    for (Map.Entry<R, RegionCounters> region : regions) {
      if (grownFor(regionsPerStore + due.size()).isReachedBy(region.getValue())) {
        due.add(region.getKey());
      }
    }
    return due;
  }
}
