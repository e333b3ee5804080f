package io.quorate.region.serve.watch;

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
 * Exchanges resolved revisions with other stores. Sends those of regions led here, and requests those of regions
 * followed here. Everything for one store is one message. Messages may be lost, late or duplicated: a resolved revision
 * stays valid, and requests are repeated. Thread-safe; sends on the executor.
 */
public final class ResolvedRevisionTransport {
  private static final Logger log = LoggerFactory.getLogger(ResolvedRevisionTransport.class);

  /** Maximum number of regions in one message. More regions need several messages. */
  private static final int MAX_REGIONS = 500;

  /**
   * Number of {@link #tellAll} calls during which a store receives every new resolved revision after it has requested
   * one: it may have watchers.
   */
  private static final int TURNS_LISTENING = 10;

  private final Function<RegionId, Optional<? extends WatchedRegion>> regions;
  private final BiConsumer<StoreId, byte[]> say;
  private final Executor executor;

  /** Remaining {@link #tellAll} calls per region and store. Writes are guarded by this. */
  private final Map<RegionId, Map<StoreId, Integer>> listening = new ConcurrentHashMap<>();

  // Guarded by this. Each map has at most one entry per region of this store, and per region at
  // most one entry per peer.
  private final Map<RegionId, Set<StoreId>> asking = new HashMap<>();
  private Map<StoreId, Set<RegionId>> toAsk = new HashMap<>();
  private Map<StoreId, Map<RegionId, ResolvedRevision>> toTell = new HashMap<>();
  /** Regions whose commit index is sent as well, since a follower there waits for the resolved revision. */
  private Map<StoreId, Set<WatchedRegion>> toShow = new HashMap<>();

  private boolean sending;

  /**
   * @param regions finds a replica of this store
   * @param say sends a message to another store
   */
  public ResolvedRevisionTransport(
      Function<RegionId, Optional<? extends WatchedRegion>> regions,
      BiConsumer<StoreId, byte[]> say,
      Executor executor) {
    this.regions = regions;
    this.say = say;
    this.executor = executor;
  }

  /** Requests a resolved revision from the leader of a region that this store follows. */
  void ask(WatchedRegion follower) {
    Optional<Peer> leader = follower.leader();
    if (leader.isEmpty()) {
      return;
    }
    synchronized (this) {
      toAsk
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
  void made(WatchedRegion leader, ResolvedRevision promise) {
    synchronized (this) {
      RegionId region = leader.descriptor().id();
      Set<StoreId> askers = new HashSet<>(asking.getOrDefault(region, Set.of()));
      asking.remove(region);
      askers.addAll(listening.getOrDefault(region, Map.of()).keySet());
      askers.forEach(store -> {
        tell(store, region, promise);
        toShow.computeIfAbsent(store, other -> new HashSet<>()).add(leader);
      });
    }
    sendSoon();
  }

  /** Sends the latest resolved revisions of the given regions to all their followers. Called periodically. */
  void tellAll(Iterable<? extends WatchedRegion> led) {
    synchronized (this) {
      listening.values().forEach(stores -> {
        stores.replaceAll((store, turns) -> turns - 1);
        stores.values().removeIf(turns -> turns <= 0);
      });
      listening.values().removeIf(Map::isEmpty);
      for (WatchedRegion leader : led) {
        ResolvedRevision promise = leader.resolver().newest();
        long replica = leader.selfReplica();
        if (promise.revision() > 0) {
          for (Peer peer : leader.descriptor().peers()) {
            if (peer.replica() != replica) {
              tell(peer.store(), leader.descriptor().id(), promise);
            }
          }
        }
      }
    }
    sendSoon();
  }

  private void tell(StoreId store, RegionId region, ResolvedRevision promise) {
    toTell
        .computeIfAbsent(store, other -> new LinkedHashMap<>())
        .merge(region, promise, ResolvedRevision::or);
  }

  private void sendSoon() {
    synchronized (this) {
      if (sending || (toAsk.isEmpty() && toTell.isEmpty())) {
        return;
      }
      sending = true;
    }
    try {
      executor.execute(this::send);
    } catch (RejectedExecutionException e) {
      // The store is stopping.
      log.debug("resolved revisions no longer sent: store is stopping");
    }
  }

  private void send() {
    Map<StoreId, Set<RegionId>> asked;
    Map<StoreId, Map<RegionId, ResolvedRevision>> told;
    Map<StoreId, Set<WatchedRegion>> shown;
    synchronized (this) {
      sending = false;
      asked = toAsk;
      told = toTell;
      shown = toShow;
      toAsk = new HashMap<>();
      toTell = new HashMap<>();
      toShow = new HashMap<>();
    }
    shown.forEach(
        (store, leaders) -> leaders.forEach(leader -> leader.resolver().sendCommitIndex(store)));
    Set<StoreId> stores = new HashSet<>(asked.keySet());
    stores.addAll(told.keySet());
    for (StoreId store : stores) {
      List<RegionId> questions = List.copyOf(asked.getOrDefault(store, Set.of()));
      List<ResolvedRevisionMessage.Told> answers = new ArrayList<>();
      told.getOrDefault(store, Map.of())
          .forEach(
              (region, promise) -> answers.add(new ResolvedRevisionMessage.Told(region, promise)));
      int most = Math.max(questions.size(), answers.size());
      for (int from = 0; from < most; from += MAX_REGIONS) {
        say.accept(
            store,
            new ResolvedRevisionMessage(part(questions, from), part(answers, from)).encode());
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
  public boolean heard(long from, byte[] bytes, Consumer<WatchedRegion> want) {
    if (!ResolvedRevisionMessage.isOne(bytes)) {
      return false;
    }
    ResolvedRevisionMessage word;
    try {
      word = ResolvedRevisionMessage.decode(bytes);
    } catch (CorruptDataException e) {
      log.warn(
          "resolved revision message cannot be decoded: from_store={} cause={}",
          from,
          e.getMessage());
      return true;
    }
    for (RegionId region : word.asks()) {
      regions.apply(region).filter(WatchedRegion::leading).ifPresent(host -> {
        synchronized (this) {
          asking.computeIfAbsent(region, one -> new HashSet<>()).add(new StoreId(from));
          listening
              .computeIfAbsent(region, one -> new HashMap<>())
              .put(new StoreId(from), TURNS_LISTENING);
        }
        want.accept(host);
      });
    }
    for (ResolvedRevisionMessage.Told told : word.told()) {
      regions.apply(told.region()).ifPresent(host -> host.resolver().told(told.promise()));
    }
    return true;
  }
}
