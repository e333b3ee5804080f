package io.quorate.embedded;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.server.ServerConfig;
import io.quorate.server.ServerNode;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * Starts a server on a thread of its own, since it waits for the other servers without a limit. Its
 * PD member starts at once, and its store when that is allowed. Thread-safe.
 */
final class StartingServer {
  private final CountDownLatch storeAllowed = new CountDownLatch(1);
  private final CompletableFuture<ServerNode> node = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Thread thread;

  StartingServer(ServerConfig config, MeterRegistry meters) {
    thread = new Thread(() -> run(config, meters), "start-" + config.member().getName());
    thread.start();
  }

  private void run(ServerConfig config, MeterRegistry meters) {
    try {
      node.complete(ServerNode.start(config, meters, store -> {
        awaitPermission();
        return store.get();
      }));
    } catch (RuntimeException | Error e) {
      node.completeExceptionally(e);
    } finally {
      ended.complete(null);
    }
  }

  private void awaitPermission() {
    try {
      storeAllowed.await();
    } catch (InterruptedException _) {
      // The flag stays cleared, so that the parts of the server close undisturbed.
      throw new CancellationException("the start was aborted");
    }
  }

  void allowStore() {
    storeAllowed.countDown();
  }

  /** Completes when the store has joined the cluster. */
  CompletableFuture<ServerNode> node() {
    return node;
  }

  /** Ends the start, or kills the server if it has started. Blocks until nothing of it runs. */
  void abort() {
    thread.interrupt();
    ended.join();
    if (!node.isCompletedExceptionally()) {
      node.join().kill();
    }
  }
}
