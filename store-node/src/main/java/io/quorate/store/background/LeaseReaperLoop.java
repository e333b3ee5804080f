package io.quorate.store.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.admission.FairShare;
import io.quorate.client.NamespaceClients;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeasePeers;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.failure.ClosedException;
import io.quorate.model.Borders;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.lease.LeaseRecord;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.lease.LeaseOwnerClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the revocation of leases whose owner regions this store leads. It deletes their keys in
 * all regions that may have some, then the owner region deletes the lease. A new leader of the
 * owner region starts again, so every step is idempotent. It reaches other regions through a
 * client, which is opened on first use.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread. Wake-ups may come from any thread.
 */
public final class LeaseReaperLoop implements LeaseOwnerClient, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseReaperLoop.class);
  private static final int CLOSE_SECONDS = 5;
  /** Maximum number of concurrent revocations, which the namespaces share. */
  private static final int MAX_RUNNING = 256;
  /** Interval of the scans, in addition to those after a wake-up. */
  private static final Duration SCAN_INTERVAL = Duration.ofMillis(250);
  /** Delay before a revocation is retried that failed or is still recorded. */
  private static final Duration PAUSE = Duration.ofMillis(500);
  /** Timeout of one request to a region. */
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final StoreEngine engine;
  private final Supplier<NamespaceTable> namespaces;
  private final Supplier<QuorateClient> opener;
  private final TaskScheduler thread;
  private final TaskScheduler.Task scans;

  @GuardedBy("this")
  private @Nullable NamespaceClients clients;

  @GuardedBy("this")
  private boolean closed;

  // Confined to the thread.
  private final Set<Identity> running = new HashSet<>();
  private final Map<Integer, Integer> runningByNamespace = new HashMap<>();
  private boolean backlog;
  private final Map<Identity, Long> pausedUntil = new HashMap<>();

  /** Unique identity of a lease, since an id can be granted again. */
  private record Identity(long id, long grantRevision) {}

  public LeaseReaperLoop(
      StoreEngine engine, Supplier<NamespaceTable> namespaces, Supplier<QuorateClient> opener) {
    this.namespaces = namespaces;
    this.engine = engine;
    this.opener = opener;
    this.thread = new TaskScheduler("store-" + engine.self() + "-leases");
    this.scans = thread.task("lease scan", this::scan);
  }

  public void start() {
    engine.leases().connect(this, scans::wake);
    scans.every(SCAN_INTERVAL);
  }

  /** Returns the clients and opens them on first use. Thread-safe. */
  public synchronized NamespaceClients clients() {
    if (closed) {
      throw new ClosedException("the store is stopping");
    }
    NamespaceClients open = clients;
    if (open == null) {
      open = new NamespaceClients(opener.get(), /* cleaner= */ true);
      clients = open;
    }
    return open;
  }

  private void scan() {
    long now = System.nanoTime();
    Set<Identity> seen = new HashSet<>();
    backlog = false;
    for (RegionHost region : engine.activeLeaders()) {
      int namespace = NamespaceKeys.of(region.descriptor().range());
      for (LeaseRecord lease : region.revoking()) {
        Identity identity = new Identity(lease.id(), lease.grantRevision());
        seen.add(identity);
        Long until = pausedUntil.get(identity);
        if ((until != null && now - until < 0) || running.contains(identity)) {
          continue;
        }
        if (FairShare.available(
                MAX_RUNNING, running.size(), runningByNamespace.getOrDefault(namespace, 0))
            > 0) {
          begin(region, namespace, identity);
        } else {
          backlog = true;
        }
      }
    }
    pausedUntil.keySet().retainAll(seen);
  }

  private void begin(RegionHost ownerRegion, int namespace, Identity lease) {
    CompletableFuture<?> deletion = deleteKeys(ownerRegion, namespace, lease);
    running.add(lease);
    runningByNamespace.merge(namespace, 1, Integer::sum);
    Futures.onComplete(
        deletion,
        (deleted, failure) -> thread.execute(() -> {
          running.remove(lease);
          runningByNamespace.computeIfPresent(
              namespace, (id, count) -> count == 1 ? null : count - 1);
          pausedUntil.put(lease, System.nanoTime() + PAUSE.toNanos());
          if (failure == null) {
            ownerRegion.finishRevoke(lease.id(), lease.grantRevision());
          } else {
            LOG.info(
                "deleting the keys of a lease is incomplete, retrying: lease={} cause={}",
                Long.toHexString(lease.id()),
                String.valueOf(failure.getMessage()));
          }
          if (backlog) {
            backlog = false;
            scans.wake();
          }
        }));
  }

  private CompletableFuture<?> deleteKeys(RegionHost ownerRegion, int namespace, Identity lease) {
    if (namespaces.get().isDropped(namespace)) {
      // All its keys are deleted anyway, and some of its regions may be gone.
      return CompletableFuture.allOf();
    }
    Optional<LeaseRecord> stored = ownerRegion
        .storedLease(lease.id())
        .filter(record -> record.grantRevision() == lease.grantRevision());
    if (stored.isEmpty()) {
      return CompletableFuture.failedFuture(
          new IllegalStateException("the lease has left this replica"));
    }
    LeasePeers peers = clients().of(namespace).leasePeers();
    List<KeyRange> ranges = stored.get().ranges().ranges().stream()
        .map(Borders::widen)
        .map(new KeyMapping(namespace)::visible)
        .toList();
    return engine.featureLevel() >= Protocol.CLOSED_LEASES
        ? peers.revoke(lease.id(), lease.grantRevision(), ranges, TIMEOUT)
        : peers.strip(lease.id(), lease.grantRevision(), ranges, TIMEOUT);
  }

  @Override
  public CompletableFuture<Optional<Registered>> register(long lease, KeyRange range) {
    // Use this loop's thread: the caller is a region's thread, and opening the client takes time.
    CompletableFuture<Optional<Registered>> done = new CompletableFuture<>();
    if (!thread.offer(() -> register(lease, range, done))) {
      done.completeExceptionally(new ClosedException("the store is stopping"));
    }
    return done;
  }

  private void register(long lease, KeyRange range, CompletableFuture<Optional<Registered>> done) {
    try {
      KeyMapping keys = KeyMapping.of(range);
      UnaryOperator<KeyRange> stored = keys.appliesTo(range) ? keys::stored : same -> same;
      Futures.onComplete(
          clients().of(keys.namespace()).leasePeers().register(lease, keys.visible(range), TIMEOUT),
          (found, failure) -> {
            if (failure == null) {
              done.complete(found.map(known -> new Registered(
                  known.grantRevision(), known.homeRevision(), stored.apply(known.range()))));
            } else {
              done.completeExceptionally(failure);
            }
          });
    } catch (RuntimeException e) {
      // Report the exception to the caller. This thread must continue.
      done.completeExceptionally(e);
    }
  }

  @Override
  public void close() {
    NamespaceClients open;
    synchronized (this) {
      closed = true;
      open = clients;
    }
    if (open != null) {
      open.of(NamespaceKeys.DEFAULT).close();
    }
    thread.interrupt(Duration.ofSeconds(CLOSE_SECONDS));
  }
}
