package io.quorate.client.kv;

import io.quorate.client.Timeouts;
import io.quorate.client.UnavailableException;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.ShowHistoryResponse;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits until all stores have removed compacted versions, by polling PD. Created for one request.
 * Its steps run on I/O threads.
 */
public final class RemovalWait {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final PlacementClient placement;
  private final long revision;
  private final long deadlineNanos;

  public RemovalWait(PlacementClient placement, long revision, Duration timeout) {
    this.placement = placement;
    this.revision = revision;
    this.deadlineNanos = System.nanoTime() + Timeouts.limited(timeout).toNanos();
  }

  public CompletableFuture<Void> run() {
    return placement
        .history()
        .show()
        .thenCombine(placement.listStores(), this::blocker)
        .thenCompose(blocker -> {
          if (blocker.isEmpty()) {
            return CompletableFuture.completedFuture(null);
          }
          if (deadlineNanos - System.nanoTime() <= 0) {
            return CompletableFuture.failedFuture(new UnavailableException("compacted to "
                + revision + ", but old versions are not removed everywhere yet: " + blocker));
          }
          return new CompletableFuture<Void>()
              .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
              .thenCompose(later -> run());
        });
  }

  /** Returns the reason why old versions still exist; empty if all are removed. */
  private String blocker(ShowHistoryResponse history, List<StoreStatus> stores) {
    if (history.getFloor() < revision) {
      return "a GC barrier holds revision " + history.getFloor();
    }
    for (StoreStatus store : stores) {
      boolean up = Wire.store(store.getStore()).state() == StoreDescriptor.State.UP;
      if (up && store.getStats().getHistory().getSettled() < revision) {
        return "store " + store.getStore().getStoreId()
            + " has removed old versions up to revision "
            + store.getStats().getHistory().getSettled();
      }
    }
    return "";
  }
}
