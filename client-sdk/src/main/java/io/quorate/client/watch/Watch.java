package io.quorate.client.watch;

import io.quorate.api.Api;
import java.util.concurrent.CompletableFuture;

/**
 * A running watch. It continues through splits, replica moves and restarts until it is closed or
 * fails with a reason. Thread-safe.
 */
@Api
public interface Watch extends AutoCloseable {
  /** Returns the first watched revision, or fails if the watch ended before it was known. */
  CompletableFuture<Long> started();

  /**
   * Returns the revision up to which all events were delivered to the listener. To resume, start at
   * the next revision.
   */
  long revision();

  /** Requests an update without events. It is delivered after all events up to now. */
  void requestProgress();

  /**
   * Requests an update without events after all events up to a revision. It saves a request to the
   * placement driver if this client has received the revision from it; otherwise it is the same as
   * {@link #requestProgress()}.
   */
  default void requestProgress(long revision) {
    requestProgress();
  }

  /**
   * Returns a future that completes when the watch is closed, or fails with the reason if it ended
   * otherwise.
   */
  CompletableFuture<Void> done();

  /**
   * Ends the watch. A running call of the listener may finish after this method returns, but no new
   * call starts.
   */
  @Override
  void close();
}
