package io.quorate.client.recipe;

import io.quorate.client.ClientClosedException;
import io.quorate.client.KvClient;
import io.quorate.client.RefusedException;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads until a condition holds, and waits for a change between two reads. It ends when its result
 * is complete. Only one read or watch runs at a time. Thread-safe.
 */
final class ConditionWaiter<T> {
  /**
   * The change to wait for: an event in the range after the revision.
   *
   * @param deletesOnly whether only a deletion can satisfy the condition
   */
  record Awaited(KeyRange range, long after, boolean deletesOnly) {}

  /** Outcome of a read: the result, or the change to wait for. */
  record Seen<T>(Optional<T> result, Optional<Awaited> awaited) {
    static <T> Seen<T> enough(T result) {
      return new Seen<>(Optional.of(result), Optional.empty());
    }

    static <T> Seen<T> waitFor(Awaited awaited) {
      return new Seen<>(Optional.empty(), Optional.of(awaited));
    }

    <U> Seen<U> map(Function<T, U> convert) {
      return new Seen<>(result.map(convert), awaited);
    }

    /** Read again at once, because the state changed during the read. */
    static <T> Seen<T> again() {
      return new Seen<>(Optional.empty(), Optional.empty());
    }
  }

  private final KvClient client;
  private final Supplier<CompletableFuture<Seen<T>>> check;
  private final CompletableFuture<T> result;
  private final Consumer<T> discard;
  private volatile @Nullable Waiting waiting;

  /**
   * Creates a waiter, which {@link #begin} starts.
   *
   * @param result receives the result; the waiter ends when it is complete, also by cancellation
   * @param discard receives a result that arrived after that
   */
  ConditionWaiter(
      KvClient client,
      Supplier<CompletableFuture<Seen<T>>> check,
      CompletableFuture<T> result,
      Consumer<T> discard) {
    this.client = client;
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
          } else if (seen.awaited().isPresent()) {
            new Waiting().begin(seen.awaited().get());
          } else {
            check();
          }
        });
  }

  /** One watch for a change. */
  private final class Waiting implements WatchListener {
    private final AtomicBoolean over = new AtomicBoolean();
    private final CompletableFuture<Watch> opened = new CompletableFuture<>();

    void begin(Awaited awaited) {
      waiting = this;
      WatchOptions from = WatchOptions.DEFAULT.from(awaited.after() + 1);
      opened.complete(
          client.watch(awaited.range(), awaited.deletesOnly() ? from.withoutPuts() : from, this));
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
      if (!update.isProgress() && finish()) {
        check();
      }
    }

    @Override
    public void onEnd(Throwable cause) {
      if (!finish()) {
        return;
      }
      boolean permanent = cause instanceof ClientClosedException
          || (cause instanceof RefusedException refused && refused.code() != RefusalCode.COMPACTED);
      if (permanent) {
        result.completeExceptionally(cause);
        return;
      }
      // The next read shows what the watch has missed.
      IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS)
          .execute(ConditionWaiter.this::check);
    }
  }
}
