package io.quorate.soak.lease;

import io.quorate.client.QuorateClient;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.LoadKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Waits until a cluster has recovered from a fault: no store reports a problem, and all keys can be read. Blocks the
 * caller's thread.
 */
record Recovery(Processes processes, QuorateClient client, LoadKeys keys) {
  private static final long POLL_NANOS = 200_000_000;

  /** Waits for the recovery. Returns false after the timeout. */
  boolean await(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!isWhole()) {
      if (System.nanoTime() - deadline >= 0) {
        return false;
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
    return true;
  }

  private boolean isWhole() {
    if (!processes.stores().stream().allMatch(store -> processes.problem(store).isEmpty())) {
      return false;
    }
    List<CompletableFuture<?>> pending = IntStream.range(0, keys.count())
        .<CompletableFuture<?>>mapToObj(key -> client.get(keys.bytes(key)))
        .toList();
    try {
      client.snapshot().join();
      pending.forEach(CompletableFuture::join);
      return true;
    } catch (CompletionException e) {
      return false;
    }
  }
}
