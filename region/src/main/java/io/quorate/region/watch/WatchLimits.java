package io.quorate.region.watch;

/**
 * Limits for watches on one store. A watcher that exceeds a limit loses no events: its queue is
 * dropped, and it continues from disk.
 *
 * @param watcherBytes maximum size of queued events per watcher
 * @param connectionBytes maximum size of queued events for all watchers of one connection
 * @param storeBytes maximum size of queued events for all watchers of the store; an event counts
 *     once per watcher
 * @param tailBytes maximum size of the newest changes that a region keeps for watchers that catch
 *     up
 * @param sliceBytes size of the events sent to one watcher before the next one is served; a single
 *     event may exceed it
 * @param sliceChanges number of changes checked for one watcher before the next one is served
 * @param fullScanChanges maximum number of changes that one step of a version scan sorts in memory
 * @param watches maximum number of watches per connection; more are refused
 * @param threads number of threads that read and encode events
 */
public record WatchLimits(
    long watcherBytes,
    long connectionBytes,
    long storeBytes,
    long tailBytes,
    int sliceBytes,
    int sliceChanges,
    int fullScanChanges,
    int watches,
    int threads) {
  public WatchLimits {
    if (watcherBytes < 1
        || connectionBytes < watcherBytes
        || storeBytes < connectionBytes
        || tailBytes < 0
        || sliceBytes < 1
        || sliceChanges < 1
        || fullScanChanges < 1
        || watches < 1
        || threads < 1) {
      throw new IllegalArgumentException(
          "watch limits must be positive, and a limit per connection or store at least that of one watch");
    }
  }

  /** Returns the same limits, with at most the given size of queued events for the whole store. */
  public WatchLimits within(long bytes) {
    long store = Math.min(storeBytes, Math.max(bytes, 1 << 10));
    long connection = Math.min(connectionBytes, store / 2);
    return new WatchLimits(
        Math.min(watcherBytes, connection / 8),
        connection,
        store,
        tailBytes,
        sliceBytes,
        sliceChanges,
        fullScanChanges,
        watches,
        threads);
  }

  public static WatchLimits defaults() {
    int threads = Math.max(2, Runtime.getRuntime().availableProcessors() / 4);
    return new WatchLimits(
        4L << 20, 64L << 20, 256L << 20, 1L << 20, 128 << 10, 8192, 16_384, 100_000, threads);
  }
}
