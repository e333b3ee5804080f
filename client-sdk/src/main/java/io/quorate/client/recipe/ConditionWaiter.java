package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads until a condition holds, and waits for a change between two reads. It ends when its result
 * is complete. Only one read or watch runs at a time. Thread-safe.
 */
final class ConditionWaiter<T> {
  /** The change to wait for: the deletion of one of the keys after the revision. */
  record Awaited(Set<Bytes> keys, long after) {
    KeyRange range() {
      return KeyRange.of(Collections.min(keys), Collections.max(keys).next());
    }
  }

  /** Outcome of a read: the result, or the change to wait for. */
  record Seen<T>(Optional<T> result, Optional<Awaited> awaited) {
    static <T> Seen<T> enough(T result) {
      return new Seen<>(Optional.of(result), Optional.empty());
    }

    static <T> Seen<T> waitFor(Awaited awaited) {
      return new Seen<>(Optional.empty(), Optional.of(awaited));
    }
  }

  private final KvClient client;
  private final Supplier<CompletableFuture<Seen<T>>> check;
  private final CompletableFuture<T> result;
  private final Consumer<T> discard;
  private final WatchRetry retry;
  private volatile @Nullable Waiting waiting;

  /**
   * Creates a waiter, which {@link #begin} starts.
   *
   * @param key names the waiter in the log
   * @param result receives the result; the waiter ends when it is complete, also by cancellation
   * @param discard receives a result that arrived after that
   */
  ConditionWaiter(
      KvClient client,
      Bytes key,
      Supplier<CompletableFuture<Seen<T>>> check,
      CompletableFuture<T> result,
      Consumer<T> discard) {
    this.client = client;
    this.retry = new WatchRetry(client, KeyRange.single(key));
    this.check = check;
    this.result = result;
    this.discard = discard;
  }

  void begin() {
    Futures.onComplete(result, (done, failure) -> {
      Waiting current = waiting;
      if (current != null) {
        current.leave();
      }
    });
    check();
  }

  private void check() {
    if (result.isDone()) {
      return;
    }
    Futures.onComplete(
        IdempotentRetry.retryWhileTemporary(client, check, () -> !result.isDone()),
        (seen, failure) -> {
          if (failure != null) {
            result.completeExceptionally(Futures.cause(failure));
          } else if (seen.result().isPresent()) {
            T found = seen.result().get();
            if (!result.complete(found)) {
              discard.accept(found);
            }
          } else {
            new Waiting(seen.awaited().orElseThrow()).begin();
          }
        });
  }

  /** One watch for a change. */
  private final class Waiting implements WatchListener {
    private final AtomicBoolean over = new AtomicBoolean();
    private final CompletableFuture<Watch> opened = new CompletableFuture<>();
    private final Awaited awaited;

    Waiting(Awaited awaited) {
      this.awaited = awaited;
    }

    void begin() {
      waiting = this;
      WatchOptions from = WatchOptions.DEFAULT.from(awaited.after() + 1);
      opened.complete(client.watch(awaited.range(), from.withoutPuts(), this));
      if (result.isDone()) {
        leave();
      }
    }

    void leave() {
      finish();
    }

    /** Ends the watch. Returns whether it was still active. */
    boolean finish() {
      if (!over.compareAndSet(false, true)) {
        return false;
      }
      Futures.ignore(opened.thenAccept(Watch::close));
      return true;
    }

    @Override
    public void onUpdate(WatchUpdate update) {
      retry.onSuccess();
      if (update.events().stream().anyMatch(event -> awaited.keys().contains(event.key()))
          && finish()) {
        check();
      }
    }

    @Override
    public void onEnd(Throwable cause) {
      // The next read shows what the watch has missed.
      if (finish() && !retry.schedule(cause, ConditionWaiter.this::check)) {
        result.completeExceptionally(cause);
      }
    }
  }
}
