package io.quorate.gateway.watch;

import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.ResponseHeader;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster, the clock and the disk, as an {@link EtcdWatchStream} uses them. Thread-safe. Never
 * blocks.
 */
interface WatchBackend {
  /**
   * Starts a watch of the SDK with a demand of one update. The listener is never called inside a
   * call of this method or of the subscription.
   */
  WatchSubscription watch(KeyRange range, WatchOptions options, WatchListener listener);

  CompletableFuture<Long> currentRevision();

  /** Returns a past result of {@link #currentRevision}, without a request. */
  long newestKnownRevision();

  /** Returns the compacted revision at the time of {@link #newestKnownRevision}. */
  long compactedRevision();

  ResponseHeader header(long revision);

  LargeMessage newLargeMessage();

  void schedule(long delayMillis, Runnable task);
}
