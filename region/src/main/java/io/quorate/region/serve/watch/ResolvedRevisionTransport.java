package io.quorate.region.serve.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.Peer;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.region.order.ResolvedRevision;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges resolved revisions with other stores. Sends those of regions led here, and requests
 * those of regions followed here. Everything for one store is one message. Messages may be lost,
 * late or duplicated: a resolved revision stays valid, and requests are repeated. Thread-safe;
 * sends on the executor.
 */
public final class ResolvedRevisionTransport {
  private static final Logger LOG = LoggerFactory.getLogger(ResolvedRevisionTransport.class);

  /** Maximum number of regions in one message. More regions need several messages. */
  private static final int MAX_REGIONS = 500;

  /**
   * Number of {@link #broadcast} calls during which a store receives every new resolved revision
   * after it has requested one: it may have watchers.
   */
  private static final int SUBSCRIPTION_ROUNDS = 10;

  private final Function<RegionId, Optional<? extends WatchedRegion>> regions;
  private final BiConsumer<StoreId, byte[]> sender;
  private final Executor executor;

  /** Remaining {@link #broadcast} calls per region and store. Writes are guarded by this. */
  private final Map<RegionId, Map<StoreId, Integer>> listening = new ConcurrentHashMap<>();

  // Guarded by this. Each map has at most one entry per region of this store, and per region at
  // most one entry per peer.
  @GuardedBy("this")
  private final Map<RegionId, Set<StoreId>> requesters = new HashMap<>();

  @GuardedBy("this")
  private Map<StoreId, Set<RegionId>> requestsToSend = new HashMap<>();

  private Map<StoreId, Map<RegionId, ResolvedRevision>> revisionsToSend = new HashMap<>();
  /**
   * Regions whose commit index is sent as well, since a follower there waits for the resolved
   * revision.
   */
  private Map<StoreId, Set<WatchedRegion>> commitIndexesToSend = new HashMap<>();

  @GuardedBy("this")
  private boolean sending;

  /**
   * @param regions finds a replica of this store
   * @param sender sends a message to another store
   */
  public ResolvedRevisionTransport(
      Function<RegionId, Optional<? extends WatchedRegion>> regions,
      BiConsumer<StoreId, byte[]> sender,
      Executor executor) {
    this.regions = regions;
    this.sender = sender;
    this.executor = executor;
  }

  /** Requests a resolved revision from the leader of a region that this store follows. */
  void requestResolvedRevision(WatchedRegion follower) {
    Optional<Peer> leader = follower.leader();
    if (leader.isEmpty()) {
      return;
    }
    synchronized (this) {
      requestsToSend
          .computeIfAbsent(leader.get().store(), store -> new LinkedHashSet<>())
          .add(follower.descriptor().id());
    }
    sendSoon();
  }

  /** Returns whether another store receives every new resolved revision of the region. */
  boolean isListenedTo(RegionId region) {
    return listening.containsKey(region);
  }

  /** Sends a new resolved revision to the stores that have requested one recently. */
  void onResolved(WatchedRegion leader, ResolvedRevision resolvedRevision) {
    synchronized (this) {
      RegionId region = leader.descriptor().id();
      Set<StoreId> requestingStores = new HashSet<>(requesters.getOrDefault(region, Set.of()));
      requesters.remove(region);
      requestingStores.addAll(listening.getOrDefault(region, Map.of()).keySet());
      requestingStores.forEach(store -> {
        queueRevision(store, region, resolvedRevision);
        commitIndexesToSend.computeIfAbsent(store, other -> new HashSet<>()).add(leader);
      });
    }
    sendSoon();
  }

  /**
   * Sends the latest resolved revisions of the given regions to all their followers. Called
   * periodically.
   */
  void broadcast(Iterable<? extends WatchedRegion> led) {
    synchronized (this) {
      listening.values().forEach(stores -> {
        stores.replaceAll((store, rounds) -> rounds - 1);
        stores.values().removeIf(rounds -> rounds <= 0);
      });
      listening.values().removeIf(Map::isEmpty);
      for (WatchedRegion leader : led) {
        ResolvedRevision resolvedRevision = leader.resolver().newest();
        long replica = leader.selfReplica();
        if (resolvedRevision.revision() > 0) {
          for (Peer peer : leader.descriptor().peers()) {
            if (peer.replica() != replica) {
              queueRevision(peer.store(), leader.descriptor().id(), resolvedRevision);
            }
          }
        }
      }
    }
    sendSoon();
  }

  private void queueRevision(StoreId store, RegionId region, ResolvedRevision resolvedRevision) {
    revisionsToSend
        .computeIfAbsent(store, other -> new LinkedHashMap<>())
        .merge(region, resolvedRevision, ResolvedRevision::or);
  }

  private void sendSoon() {
    synchronized (this) {
      if (sending || (requestsToSend.isEmpty() && revisionsToSend.isEmpty())) {
        return;
      }
      sending = true;
    }
    try {
      executor.execute(this::send);
    } catch (RejectedExecutionException e) {
      // The store is stopping.
      LOG.debug("resolved revisions no longer sent: store is stopping");
    }
  }

  private void send() {
    Map<StoreId, Set<RegionId>> requested;
    Map<StoreId, Map<RegionId, ResolvedRevision>> revisions;
    Map<StoreId, Set<WatchedRegion>> shown;
    synchronized (this) {
      sending = false;
      requested = requestsToSend;
      revisions = revisionsToSend;
      shown = commitIndexesToSend;
      requestsToSend = new HashMap<>();
      revisionsToSend = new HashMap<>();
      commitIndexesToSend = new HashMap<>();
    }
    shown.forEach(
        (store, leaders) -> leaders.forEach(leader -> leader.resolver().sendCommitIndex(store)));
    Set<StoreId> stores = new HashSet<>(requested.keySet());
    stores.addAll(revisions.keySet());
    for (StoreId store : stores) {
      List<RegionId> queries = List.copyOf(requested.getOrDefault(store, Set.of()));
      List<ResolvedRevisionMessage.Entry> responses = new ArrayList<>();
      revisions
          .getOrDefault(store, Map.of())
          .forEach((region, resolvedRevision) ->
              responses.add(new ResolvedRevisionMessage.Entry(region, resolvedRevision)));
      int most = Math.max(queries.size(), responses.size());
      for (int from = 0; from < most; from += MAX_REGIONS) {
        sender.accept(
            store,
            new ResolvedRevisionMessage(part(queries, from), part(responses, from)).encode());
      }
    }
  }

  private static <T> List<T> part(List<T> all, int from) {
    return from >= all.size()
        ? List.of()
        : all.subList(from, Math.min(all.size(), from + MAX_REGIONS));
  }

  /**
   * Handles a message from another store.
   *
   * @param want determines a new resolved revision of a region that this store leads
   * @return whether the message was about resolved revisions
   */
  public boolean onStoreMessage(long from, byte[] bytes, Consumer<WatchedRegion> want) {
    if (!ResolvedRevisionMessage.isOne(bytes)) {
      return false;
    }
    ResolvedRevisionMessage message;
    try {
      message = ResolvedRevisionMessage.decode(bytes);
    } catch (CorruptDataException e) {
      LOG.warn(
          "resolved revision message cannot be decoded: from_store={} cause={}",
          from,
          e.getMessage());
      return true;
    }
    for (RegionId region : message.requests()) {
      regions.apply(region).filter(WatchedRegion::leading).ifPresent(host -> {
        synchronized (this) {
          requesters.computeIfAbsent(region, one -> new HashSet<>()).add(new StoreId(from));
          listening
              .computeIfAbsent(region, one -> new HashMap<>())
              .put(new StoreId(from), SUBSCRIPTION_ROUNDS);
        }
        want.accept(host);
      });
    }
    for (ResolvedRevisionMessage.Entry revisions : message.revisions()) {
      regions
          .apply(revisions.region())
          // An idle region repeats its revision. Only a watcher may be waiting for it.
          .filter(host -> !host.resolver().newest().equals(revisions.resolvedRevision())
              || host.watches().isUsed())
          .ifPresent(host -> host.resolver().onLeaderResolved(revisions.resolvedRevision()));
    }
    return true;
  }
}
