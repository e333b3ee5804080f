package io.quorate.client.route;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.RegionListing;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionError;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the current routing table and loads missing routes from PD. Concurrent requests share one
 * lookup, and lookups have a minimum distance. Owned by a client. Thread-safe.
 */
public final class RegionDirectory implements AutoCloseable {
  private static final int LOOKUP_REGIONS_MAX = 1024;
  private static final long PAUSE_NANOS_MIN = 10_000_000;

  private final PlacementClient placement;
  private final ScheduledExecutorService loop;
  private final Runnable onLookup;
  private volatile Consumer<StoreDescriptor> onStore = store -> {};
  // Written under the lock, read without it.
  private volatile RoutingTable table = RoutingTable.EMPTY;
  private volatile Map<StoreId, StoreDescriptor> stores = Map.of();

  // Guarded by this.
  @GuardedBy("this")
  private @Nullable Lookup running;

  @GuardedBy("this")
  private @Nullable Lookup queued;

  @GuardedBy("this")
  private long lastEndNanos;

  @GuardedBy("this")
  private boolean lookedUp;

  /** A lookup at PD from a key onwards, shared by all callers that wait for it. */
  private static final class Lookup {
    private Bytes from;
    private final CompletableFuture<Void> done = new CompletableFuture<>();

    Lookup(Bytes from) {
      this.from = from;
    }
  }

  /**
   * Creates an empty directory.
   *
   * @param onLookup called for each lookup
   */
  public RegionDirectory(
      PlacementClient placement, ScheduledExecutorService loop, Runnable onLookup) {
    this.placement = placement;
    this.loop = loop;
    this.onLookup = onLookup;
  }

  /** Sets the listener for stores that are new or have changed. Called before the first lookup. */
  public void onStore(Consumer<StoreDescriptor> listener) {
    onStore = listener;
  }

  public RoutingTable table() {
    return table;
  }

  /** Returns the store, or null if its address is unknown. */
  public @Nullable StoreDescriptor store(StoreId id) {
    return stores.get(id);
  }

  /** Adds regions from the response of a store. */
  public void learn(List<RegionDescriptor> regions) {
    List<Route> fresh =
        regions.stream().map(region -> Route.of(region, null, 0)).toList();
    update(fresh);
  }

  /** Records the leader of a region. */
  public void leaderIs(RegionDescriptor region, Peer leader) {
    Route known = table.find(region.range().start());
    if (known != null && leader.equals(known.leader())) {
      return;
    }
    synchronized (this) {
      table = table.withLeader(region, leader);
    }
  }

  /** Records the leaders that replicas have named, unless a later term is known. */
  public synchronized void learnLeaders(List<Route> named) {
    if (named.isEmpty()) {
      return;
    }
    table = table.with(named);
    for (Route route : named) {
      // A leader that an error has named is recorded without its term, and may be older.
      Route known = table.find(route.region().range().start());
      if (known != null
          && known.term() == route.term()
          && !Objects.equals(known.leader(), route.leader())) {
        table = table.withLeader(route.region(), route.leader());
      }
    }
  }

  /**
   * Returns whether the region with this key has a known leader on another store than the given
   * one.
   */
  public boolean isLedElsewhere(Bytes key, StoreId store) {
    Route route = table.find(key);
    Peer leader = route == null ? null : route.leader();
    return leader != null && !leader.store().equals(store);
  }

  /** Forgets the leader of a region if it is still the given replica. */
  public void leaderFailed(RegionDescriptor region, Peer failed) {
    synchronized (this) {
      Route now = table.find(region.range().start());
      if (now != null && failed.equals(now.leader())) {
        table = table.withLeader(region, null);
      }
    }
  }

  /** Loads the routes from the key onwards from PD. Fails with {@code PlacementException}. */
  public synchronized CompletableFuture<Void> load(Bytes key) {
    // Another lookup may have added the route since the caller checked.
    return table.find(key) != null
        ? CompletableFuture.completedFuture(null)
        : lookup(table.gapStart(key));
  }

  /** Loads an outdated region again. */
  public CompletableFuture<Void> refresh(RegionDescriptor region) {
    return lookup(region.range().start());
  }

  @Override
  public synchronized void close() {
    Lookup waiting = queued;
    if (waiting != null) {
      waiting.done.cancel(false);
    }
  }

  private void learn(RegionListing listing) {
    List<Route> fresh = listing.regions().stream().map(Route::of).toList();
    synchronized (this) {
      if (listing.stores().stream().anyMatch(store -> !store.equals(stores.get(store.id())))) {
        Map<StoreId, StoreDescriptor> next = new HashMap<>(stores);
        listing.stores().forEach(store -> next.put(store.id(), store));
        stores = Map.copyOf(next);
        listing.stores().forEach(onStore);
      }
      table = table.with(fresh);
    }
  }

  private synchronized void update(List<Route> fresh) {
    table = table.with(fresh);
  }

  private synchronized CompletableFuture<Void> lookup(Bytes from) {
    Lookup current = running;
    if (current != null && from.compareTo(current.from) >= 0) {
      return current.done;
    }
    Lookup next = queued;
    if (next == null) {
      next = new Lookup(from);
      queued = next;
      if (current == null) {
        startQueued();
      }
    } else if (from.compareTo(next.from) < 0) {
      next.from = from;
    }
    return next.done;
  }

  private synchronized void startQueued() {
    long pause = PAUSE_NANOS_MIN
        + ThreadLocalRandom.current().nextLong(PAUSE_NANOS_MIN)
        - (System.nanoTime() - lastEndNanos);
    if (lookedUp && pause > 0) {
      Futures.schedule(loop, this::sendQueued, pause, TimeUnit.NANOSECONDS);
    } else {
      sendQueued();
    }
  }

  private void sendQueued() {
    Lookup lookup;
    synchronized (this) {
      lookup = queued;
      if (lookup == null || running != null) {
        return;
      }
      running = lookup;
      queued = null;
    }
    onLookup.run();
    Futures.onComplete(
        placement.lookup(KeyRange.of(lookup.from, Bytes.EMPTY), LOOKUP_REGIONS_MAX),
        (listing, failure) -> end(lookup, listing, failure));
  }

  private void end(Lookup lookup, @Nullable RegionListing listing, @Nullable Throwable failure) {
    if (listing != null) {
      learn(listing);
    }
    synchronized (this) {
      running = null;
      lookedUp = true;
      lastEndNanos = System.nanoTime();
      if (queued != null) {
        startQueued();
      }
    }
    if (failure != null) {
      lookup.done.completeExceptionally(failure);
    } else {
      lookup.done.complete(null);
    }
  }

  /**
   * Updates the routes from the error of a request, which was sent to the peer by the route if they
   * are known.
   */
  public void learn(RegionError error, @Nullable Route route, @Nullable Peer peer) {
    if (error instanceof RegionError.EpochMismatch mismatch) {
      learn(mismatch.current());
    } else if (error instanceof RegionError.KeyOutOfRange out) {
      learn(List.of(out.current()));
    } else if (error instanceof RegionError.NotLeader notLeader && route != null && peer != null) {
      if (notLeader.leader().isPresent() && !notLeader.leader().get().equals(peer)) {
        leaderIs(route.region(), notLeader.leader().get());
      } else {
        leaderFailed(route.region(), peer);
      }
    }
  }
}
