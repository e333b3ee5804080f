package io.quorate.client.watch;

import io.quorate.api.Api;
import java.time.Duration;

/**
 * Limits of the watches of one client.
 *
 * @param bufferBytes maximum size of the events that one watch buffers for its listener, and again
 *     of those that wait for other regions; beyond it, region watches are closed and resume later
 *     without loss
 * @param revisionBytes maximum size of the events of one revision, which are delivered together; a
 *     larger revision is divided, see {@link WatchUpdate#isFragment}
 * @param updateEvents maximum number of events per update, unless a single revision has more
 * @param silence time without messages after which a progress request is sent to the store; after
 *     the same time without a response, the region watch starts again
 * @param totalBytes maximum size of the events that all watches buffer for their listeners; beyond
 *     it, {@code bufferBytes} is reduced for each
 */
@Api
public record WatchLimits(
    long bufferBytes, long revisionBytes, int updateEvents, Duration silence, long totalBytes) {
  private static final long MIN_BUFFER_BYTES = 16 << 10;

  public WatchLimits {
    if (totalBytes < 1
        || bufferBytes < 1
        || revisionBytes < 1
        || updateEvents < 1
        || silence.isZero()) {
      throw new IllegalArgumentException("limits of watches must be positive");
    }
  }

  /** Creates limits per watch without a common limit. */
  public WatchLimits(long bufferBytes, long revisionBytes, int updateEvents, Duration silence) {
    this(bufferBytes, revisionBytes, updateEvents, silence, Long.MAX_VALUE);
  }

  public WatchLimits withTotalBytes(long bytes) {
    return new WatchLimits(bufferBytes, revisionBytes, updateEvents, silence, bytes);
  }

  /**
   * Returns how many bytes one watch may buffer for its listener.
   *
   * @param kept bytes buffered by all watches
   * @param watches number of watches
   */
  long bufferLimit(long kept, int watches) {
    if (kept <= totalBytes) {
      return bufferBytes;
    }
    // Fast listeners buffer little, so this limit affects only the slow ones.
    long fair = Math.max(MIN_BUFFER_BYTES, totalBytes / Math.max(1, watches));
    return kept / 2 > totalBytes ? 0 : Math.min(bufferBytes, fair);
  }

  /**
   * Returns the defaults: 8 MiB per watch, 64 MiB per revision, 1,000 events per update, 4 s of
   * silence.
   */
  public static WatchLimits defaults() {
    return new WatchLimits(8L << 20, 64L << 20, 1000, Duration.ofSeconds(4));
  }
}
