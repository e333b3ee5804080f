package io.quorate.gateway.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A call that waits in a queue. It watches only the key directly before its own, so a deleted key
 * wakes one waiter instead of all (etcd client/v3/concurrency/key.go). Owned by its call. Runs on
 * the SDK's callback threads. This object's lock guards its fields.
 */
final class PredecessorWait {
  private final QuorateClient client;
  private final Function<WaiterQueue.Place, CompletableFuture<RangeResult>> lastBefore;
  private final WaiterQueue.Place place;
  private final Context call;
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final Context.CancellationListener onCancel = this::cancelled;

  @GuardedBy("this")
  private @Nullable Watch watch;

  PredecessorWait(
      QuorateClient client,
      Function<WaiterQueue.Place, CompletableFuture<RangeResult>> lastBefore,
      WaiterQueue.Place place,
      Context call) {
    this.client = client;
    this.lastBefore = lastBefore;
    this.place = place;
    this.call = call;
  }

  CompletableFuture<Void> begin() {
    call.addListener(onCancel, Runnable::run);
    check();
    return released;
  }

  private void check() {
    Futures.onComplete(lastBefore.apply(place), (found, failure) -> {
      if (failure != null) {
        fail(failure);
      } else if (found.kvs().isEmpty()) {
        finish();
      } else {
        await(found.kvs().get(0), found.revision());
      }
    });
  }

  private void await(KeyValue before, long revision) {
    synchronized (this) {
      if (released.isDone()) {
        return;
      }
      watch = client.watch(
          KeyRange.single(before.key()),
          WatchOptions.DEFAULT.from(revision + 1).withoutPuts(),
          new Gone());
    }
  }

  /** Handles the deletion of the previous key. */
  private final class Gone implements WatchListener {
    @Override
    public void onUpdate(WatchUpdate update) {
      if (!update.isProgress()) {
        unwatch();
        check();
      }
    }

    @Override
    public void onEnd(Throwable cause) {
      if (cause instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED) {
        check();
      } else {
        fail(cause);
      }
    }
  }

  private synchronized void unwatch() {
    if (watch != null) {
      watch.close();
      watch = null;
    }
  }

  private void cancelled(Context ended) {
    Code code = ended.cancellationCause() instanceof TimeoutException
        ? Code.DEADLINE_EXCEEDED
        : Code.CANCELLED;
    fail(Status.fromCode(code)
        .withDescription("the caller cancelled the wait")
        .asRuntimeException());
  }

  private void finish() {
    call.removeListener(onCancel);
    released.complete(null);
  }

  private void fail(Throwable cause) {
    call.removeListener(onCancel);
    // Complete the future first, so that no new watch starts after the current one is closed.
    released.completeExceptionally(cause);
    unwatch();
  }
}
