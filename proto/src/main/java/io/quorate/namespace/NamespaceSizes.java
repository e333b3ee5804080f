package io.quorate.namespace;

import io.quorate.api.Internal;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Compares the sizes of a namespace with its two quotas. Pure.
 *
 * @hidden
 */
@Internal
public final class NamespaceSizes {
  private NamespaceSizes() {}

  /** Returns the size of all versions, live and old. */
  public static long stored(NamespaceStatus status) {
    return status.getLiveBytes() + status.getHistoryBytes();
  }

  /** Returns the lower quota of a namespace; 0 if it has none. */
  public static long lowerQuota(NamespaceInfo info) {
    return LongStream.of(NamespaceTable.quota(info), info.getSettings().getStorageQuotaBytes())
        .filter(quota -> quota > 0)
        .min()
        .orElse(0);
  }

  /**
   * Returns the value of {@link #stored} at which further keys would be refused; empty without a
   * quota.
   */
  public static OptionalLong storedLimit(NamespaceStatus status) {
    long live = NamespaceTable.quota(status.getInfo());
    return LongStream.of(
            live == 0 ? 0 : live + status.getHistoryBytes(),
            status.getInfo().getSettings().getStorageQuotaBytes())
        .filter(limit -> limit > 0)
        .min();
  }

  /** Returns the used part of the quota that is nearer; 0 without one. */
  public static double used(NamespaceStatus status) {
    return Math.max(
        part(status.getLiveBytes(), NamespaceTable.quota(status.getInfo())),
        part(stored(status), status.getInfo().getSettings().getStorageQuotaBytes()));
  }

  private static double part(long bytes, long quota) {
    return quota == 0 ? 0 : (double) bytes / quota;
  }
}
