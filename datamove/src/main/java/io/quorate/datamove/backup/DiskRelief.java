package io.quorate.datamove.backup;

import io.quorate.client.CopyClients;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.concurrent.Futures;
import io.quorate.model.Wire;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Frees the disks that a discarded restore has filled. Stateless. Blocks. */
final class DiskRelief {
  private static final Duration DEFRAGMENT_TIMEOUT = Duration.ofHours(1);
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(200);

  private DiskRelief() {}

  /**
   * Rewrites the files of the stores that are short of space, and waits until they accept writes. A
   * store that stays full then refuses the next restore itself.
   */
  static void run(QuorateClient target, Consumer<String> progress) {
    try (QuorateClient operator = target.namespace(NamespaceKeys.DEFAULT_NAME)) {
      List<CompletableFuture<?>> running = new ArrayList<>();
      for (StoreStatus store : live(operator)) {
        StoreStats stats = store.getStats();
        if (stats.getOutOfSpace() || stats.getAvailableBytes() < stats.getCapacityBytes() / 2) {
          progress.accept("freeing the disk space of store " + store.getStore().getStoreId());
          running.add(CopyClients.defragment(
                  operator, Wire.store(store.getStore()), DEFRAGMENT_TIMEOUT)
              .exceptionally(failure -> {
                progress.accept("store " + store.getStore().getStoreId() + " has freed no space: "
                    + Futures.cause(failure).getMessage());
                return null;
              }));
        }
      }
      running.forEach(CompletableFuture::join);
      long deadlineNanos = System.nanoTime() + REPORT_TIMEOUT.toNanos();
      while (isFull(operator)
          && deadlineNanos - System.nanoTime() > 0
          && !Thread.currentThread().isInterrupted()) {
        LockSupport.parkNanos(POLL.toNanos());
      }
    }
  }

  private static List<StoreStatus> live(QuorateClient operator) {
    return operator.placement().listStores().join().stream()
        .filter(store -> store.hasStats() && store.getStore().getState() == StoreState.UP)
        .toList();
  }

  private static boolean isFull(QuorateClient operator) {
    return live(operator).stream().anyMatch(store -> store.getStats().getOutOfSpace())
        || operator.placement().listAllRegions().join().stream().anyMatch(Located::isReadOnly);
  }
}
