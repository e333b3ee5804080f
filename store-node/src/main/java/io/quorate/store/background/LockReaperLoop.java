package io.quorate.store.background;

import io.quorate.client.NamespaceClients;
import io.quorate.client.txn.TransactionId;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.Termination;
import io.quorate.namespace.KeyMapping;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.txn.TxnLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves transactions over several regions whose coordinators have died. It finds locks older than their time to live
 * in regions that this store leads. Then it requests the state of their transactions from the primaries and resolves
 * all their locks, even if no request ever meets them. It decides nothing. Every step is idempotent, and several stores
 * may execute it. It reaches other regions through a client.
 * <p>Owner: {@code StoreNode}. Has its own thread.
 */
public final class LockReaperLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LockReaperLoop.class);
  private static final int CLOSE_SECONDS = 5;
  /** Maximum number of transactions to resolve at the same time. */
  private static final int MAX_RUNNING = 64;

  private static final Duration SCAN_INTERVAL = Duration.ofMillis(250);
  /** Delay before the next check of a transaction that is live or could not be checked. */
  private static final Duration PAUSE = Duration.ofMillis(500);
  /** Timeout of all requests for one transaction. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final StoreEngine engine;
  private final Supplier<NamespaceClients> clients;
  private final ScheduledExecutorService thread;
  private final RepeatedFailureLog failures =
      new RepeatedFailureLog("lock scan failed", LOG::error);

  // Confined to the thread.
  private final Set<TransactionId> running = new HashSet<>();
  private final Map<TransactionId, Long> pausedUntil = new HashMap<>();

  /**
   * @param clients opens the clients on first use; their owner closes them after this loop
   */
  public LockReaperLoop(StoreEngine engine, Supplier<NamespaceClients> clients) {
    this.engine = engine;
    this.clients = clients;
    this.thread = Executors.newSingleThreadScheduledExecutor(
        DaemonThreads.named("store-" + engine.self() + "-locks"));
  }

  public void start() {
    var unused = thread.scheduleWithFixedDelay(
        this::scanOrLog, SCAN_INTERVAL.toNanos(), SCAN_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void scanOrLog() {
    try {
      scan(System.nanoTime());
    } catch (RuntimeException e) {
      // Catch all exceptions: one failed scan must not stop the loop.
      failures.failed(e);
    }
  }

  private void scan(long now) {
    pausedUntil.values().removeIf(until -> now - until >= 0);
    for (RegionHost region : engine.activeLeaders()) {
      for (TxnLoop.Overdue one : region.txns().overdue(MAX_RUNNING)) {
        TransactionId id = new TransactionId(one.txn().toBytes(), one.start(), one.primary());
        if (running.size() < MAX_RUNNING && !pausedUntil.containsKey(id) && running.add(id)) {
          clear(KeyMapping.of(region.descriptor().range()), id, one);
        }
      }
    }
  }

  private void clear(KeyMapping keys, TransactionId id, TxnLoop.Overdue one) {
    TransactionId visible =
        new TransactionId(one.txn().toBytes(), one.start(), keys.visible(one.primary()));
    var unused = clients
        .get()
        .of(keys.namespace())
        .lockResolver()
        .clear(
            visible,
            one.ranges().stream().map(keys::visible).toList(),
            one.old(),
            System.nanoTime() + TIMEOUT.toNanos())
        .whenComplete((cleared, failure) -> run(() -> {
          running.remove(id);
          pausedUntil.put(id, System.nanoTime() + PAUSE.toNanos());
          if (failure != null) {
            LOG.info(
                "resolving an abandoned transaction failed, retrying: transaction={} cause={}",
                id,
                String.valueOf(failure.getMessage()));
          } else if (cleared) {
            LOG.info("abandoned transaction resolved: transaction={}", id);
          }
        }));
  }

  private void run(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("lock resolution task rejected: store is stopping");
    }
  }

  @Override
  public void close() {
    if (!Termination.interrupt(thread, Duration.ofSeconds(CLOSE_SECONDS))) {
      LOG.warn("lock scan is still running: elapsed_s={}", CLOSE_SECONDS);
    }
  }
}
