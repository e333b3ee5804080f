package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A watch whose updates a thread takes when it is ready for them. Used by one thread;
 * {@link #close} is thread-safe.
 */
@Api
public final class BlockingWatch implements AutoCloseable {
  private final WatchSubscription subscription;

  /** Receives the requested update. */
  private volatile CompletableFuture<WatchUpdate> next = new CompletableFuture<>();

  private volatile @Nullable Throwable failure;

  BlockingWatch(KvClient client, KeyRange range, WatchOptions options) {
    WatchListener listener = new WatchListener() {
      @Override
      public void onUpdate(WatchUpdate update) {
        next.complete(update);
      }

      @Override
      public void onEnd(Throwable cause) {
        end(cause);
      }
    };
    this.subscription = client.watch(range, options, listener, /* demand= */ 1);
  }

  private void end(Throwable cause) {
    failure = cause;
    next.completeExceptionally(cause);
  }

  CompletableFuture<Long> started() {
    return subscription.watch().started();
  }

  /**
   * Waits for the next update.
   *
   * @throws QuorateException if the watch has ended, for example because its revision was compacted
   * @throws CancellationException if the watch was closed
   */
  public WatchUpdate take() {
    WatchUpdate update = CallResults.await(next, /* writes= */ false);
    next = new CompletableFuture<>();
    Throwable ended = failure;
    if (ended == null) {
      subscription.request().accept(1);
    } else {
      next.completeExceptionally(ended);
    }
    return update;
  }

  /** Same as {@link #take}, but returns an empty value if there is no update within the timeout. */
  public Optional<WatchUpdate> poll(Duration timeout) {
    try {
      next.get(Timeouts.limited(timeout).toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      // The call below reports it.
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      return Optional.of(take());
    }
    return Optional.of(take());
  }

  /** Requests an update without events, see {@link Watch#requestProgress}. */
  public void requestProgress() {
    subscription.watch().requestProgress();
  }

  @Override
  public void close() {
    subscription.watch().close();
    end(new CancellationException("the watch was closed"));
  }
}
