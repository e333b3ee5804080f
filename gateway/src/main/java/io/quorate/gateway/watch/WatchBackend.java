package io.quorate.gateway.watch;

import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.WatchCreateRequest;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster, the clock and the disk, as an {@link EtcdWatchStream} uses them. Thread-safe. Never
 * blocks.
 */
interface WatchBackend {
  /**
   * Starts the watch for a request at a revision, with a demand of one update. Large revisions
   * arrive in fragments.
   */
  WatchSubscription watch(
      KeyRange range, WatchCreateRequest request, long start, WatchListener listener);

  CompletableFuture<Long> currentRevision();

  /** Returns a past result of {@link #currentRevision}, without a request. */
  long newestKnownRevision();

  ResponseHeader header(long revision);

  LargeMessage newLargeMessage();

  void schedule(long delayMillis, Runnable task);
}
