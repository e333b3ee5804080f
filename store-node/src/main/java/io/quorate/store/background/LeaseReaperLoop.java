package io.quorate.store.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.NamespaceClients;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeasePeers;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.failure.ClosedException;
import io.quorate.model.KeyRange;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.lease.LeaseOwnerClient;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link LeaseReaper} of a store, and registers its regions with the owner regions of
 * leases. It reaches other regions through a client, which is opened on first use.
 *
 * <p>Owner: {@code StoreNode}. Has its own thread. Wake-ups may come from any thread.
 */
public final class LeaseReaperLoop implements LeaseOwnerClient, AutoCloseable {
  private static final int CLOSE_SECONDS = 5;
  /** Interval of the scans, in addition to those after a wake-up. */
  private static final Duration SCAN_INTERVAL = Duration.ofMillis(250);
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

  public LeaseReaperLoop(
      StoreEngine engine, Supplier<NamespaceTable> namespaces, Supplier<QuorateClient> opener) {
    this.namespaces = namespaces;
    this.engine = engine;
    this.opener = opener;
    this.thread = new TaskScheduler("store-" + engine.self() + "-leases");
    this.scans = thread.task("lease scan", new LeaseReaper(new ThisStore(), thread, TIMEOUT)::scan);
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

  private final class ThisStore implements LeaseReaper.Store {
    @Override
    public Collection<RegionHost> leaders() {
      return engine.activeLeaders();
    }

    @Override
    public boolean isDropped(int namespace) {
      return namespaces.get().isDropped(namespace);
    }

    @Override
    public LeasePeers peers(int namespace) {
      return clients().of(namespace).leasePeers();
    }

    @Override
    public long now() {
      return System.nanoTime();
    }

    @Override
    public void wake() {
      scans.wake();
    }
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
                  known.grantRevision(), known.ownerRevision(), stored.apply(known.range()))));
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
