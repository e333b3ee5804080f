package io.quorate.store.background;

import io.quorate.client.NamespaceClients;
import io.quorate.client.txn.LockResolver;
import io.quorate.client.txn.TransactionId;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.KeyRange;
import io.quorate.namespace.KeyMapping;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.txn.TxnLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves transactions over several regions whose coordinators have died. It finds locks older
 * than their time to live in regions that this store leads. Then it requests the state of their
 * transactions from the primaries and resolves all their locks, even if no request ever meets them.
 * It decides only to roll back transactions whose yielding locks keep a writer waiting. Every step
 * is idempotent, and several stores may execute it. It reaches other regions through a client.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread.
 */
public final class LockReaperLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LockReaperLoop.class);
  private static final int CLOSE_SECONDS = 5;
  /** Maximum number of transactions of one namespace to resolve at the same time. */
  private static final int MAX_RUNNING = 64;

  /** Leaves room for the others while some namespaces abandon transactions all the time. */
  private static final int MAX_RUNNING_OF_ALL = 4 * MAX_RUNNING;

  private static final Duration SCAN_INTERVAL = Duration.ofMillis(250);
  /** Delay before the next check of a transaction that is live or could not be checked. */
  private static final Duration PAUSE = Duration.ofMillis(500);
  /** Timeout of all requests for one transaction. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final StoreEngine engine;
  private final Supplier<NamespaceClients> clients;
  private final TaskScheduler thread;

  // Confined to the thread.
  /** The namespace of each transaction that is being resolved. */
  private final Map<TransactionId, Integer> running = new HashMap<>();

  private final Map<TransactionId, Long> pausedUntil = new HashMap<>();

  /** @param clients opens the clients on first use; their owner closes them after this loop */
  public LockReaperLoop(StoreEngine engine, Supplier<NamespaceClients> clients) {
    this.engine = engine;
    this.clients = clients;
    this.thread = new TaskScheduler("store-" + engine.self() + "-locks");
  }

  public void start() {
    thread.task("lock scan", () -> scan(System.nanoTime())).every(SCAN_INTERVAL);
  }

  private void scan(long now) {
    pausedUntil.values().removeIf(until -> now - until >= 0);
    for (RegionHost region : engine.activeLeaders()) {
      KeyMapping keys = KeyMapping.of(region.descriptor().range());
      region.txns().yielding(MAX_RUNNING).forEach(one -> clear(keys, one, /* preempt= */ true));
      region.txns().overdue(MAX_RUNNING).forEach(one -> clear(keys, one, /* preempt= */ false));
    }
  }

  private void clear(KeyMapping keys, TxnLoop.Overdue one, boolean preempt) {
    TransactionId id = new TransactionId(one.txn().toBytes(), one.start(), one.primary());
    if (running.size() >= MAX_RUNNING_OF_ALL
        || Collections.frequency(running.values(), keys.namespace()) >= MAX_RUNNING
        || pausedUntil.containsKey(id)
        || running.putIfAbsent(id, keys.namespace()) != null) {
      return;
    }
    TransactionId visible =
        new TransactionId(one.txn().toBytes(), one.start(), keys.visible(one.primary()));
    List<KeyRange> ranges = one.ranges().stream().map(keys::visible).toList();
    LockResolver resolver = clients.get().of(keys.namespace()).lockResolver();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Futures.onComplete(
        (preempt
            ? resolver.preempt(visible, ranges, deadline)
            : resolver.clear(visible, ranges, one.old(), deadline)),
        (cleared, failure) -> thread.execute(() -> {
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

  @Override
  public void close() {
    thread.interrupt(Duration.ofSeconds(CLOSE_SECONDS));
  }
}
