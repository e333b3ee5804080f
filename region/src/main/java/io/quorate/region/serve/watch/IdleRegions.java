package io.quorate.region.serve.watch;

import io.quorate.api.Internal;
import io.quorate.concurrent.Futures;
import io.quorate.failure.CorruptDataException;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.SettledLeader;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.serve.watch.IdleMessage.Query;
import io.quorate.region.serve.watch.IdleMessage.Request;
import io.quorate.region.serve.watch.IdleMessage.Response;
import io.quorate.region.watch.IdlePeriod;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves all idle regions that a store leads together, and supports those of other stores. A
 * supporter confirms a region's term once. From then on it only reports its term changes, so a new
 * resolved revision costs one request to each supporter, whatever the number of regions.
 * {@code docs/protocols/watches.md} has the argument.
 *
 * <p>Thread-safe; never blocks. The monitor guards all state, also that of periods and peers. Raft
 * may hold its locks when it takes the monitor. So messages are sent and callers are notified only
 * after it is released.
 *
 * @hidden
 */
@Internal
public final class IdleRegions implements IdlePeriod.SharedRevision {
  private static final Logger LOG = LoggerFactory.getLogger(IdleRegions.class);

  /** Maximum number of queries in one request. */
  private static final int MAX_QUERIES = 500;

  /** Ticks beyond two round trips for which events wait for a supporter. */
  private static final int SUPPORTER_TICKS = 3;

  /** Ticks to wait for a store that supports nothing. No event waits for it. */
  private static final int QUERY_TICKS = 20;

  /** One attempt of a region to be idle. Watchers see it only when it has its supporters. */
  final class Period implements IdlePeriod {
    private final RegionId region;
    private final Consumer<IdlePeriod> onSupported;
    private final List<Peer> voters = new ArrayList<>(2);
    private final Set<LongConsumer> listeners = new LinkedHashSet<>();
    private int missingSupporters;
    private int openQueries;
    private volatile boolean ended;

    private Period(RegionId region, Consumer<IdlePeriod> onSupported) {
      this.region = region;
      this.onSupported = onSupported;
    }

    @Override
    public SharedRevision shared() {
      return IdleRegions.this;
    }

    @Override
    public boolean lasts() {
      return !ended;
    }

    @Override
    public boolean join(LongConsumer onEnd) {
      synchronized (IdleRegions.this) {
        return !ended && listeners.add(onEnd);
      }
    }

    @Override
    public void leave(LongConsumer onEnd) {
      synchronized (IdleRegions.this) {
        listeners.remove(onEnd);
      }
    }

    /** Ends the period. When this method returns, no watcher relies on it any more. */
    void end() {
      if (ended) {
        return;
      }
      synchronized (IdleRegions.this) {
        if (!listeners.isEmpty()) {
          long last = resolved();
          listeners.forEach(listener -> listener.accept(last));
          listeners.clear();
        }
        for (Peer peer : voters) {
          peer.supported.remove(region, this);
          peer.unsent.remove(this);
        }
        // Set last, since a second caller returns as soon as it sees it.
        ended = true;
      }
    }
  }

  /**
   * A request without a response.
   *
   * @param revision was assigned before the request was sent
   */
  private record Pending(long id, long revision, long sentTick, List<Period> queried) {}

  /** Another store that supports regions of this one, or is asked to. */
  private static final class Peer {
    final StoreId store;
    final Map<RegionId, Period> supported = new LinkedHashMap<>();
    final Map<Period, Query> unsent = new LinkedHashMap<>();

    @Nullable
    Pending pending;
    /** Position in its term changes. None of the supported regions has one before it. */
    long position;
    /** Revision that was assigned before it reported that position. */
    long revision;

    long roundTripTicks;

    Peer(StoreId store) {
      this.store = store;
    }
  }

  private record Waiter(long revision, Runnable done) {}

  private final Oracle oracle;
  private final Function<RegionId, Optional<? extends WatchedRegion>> regions;
  private final BiConsumer<StoreId, byte[]> sender;
  private final TermChanges termChanges;
  private final Map<StoreId, Peer> peers = new LinkedHashMap<>();

  /** At most one for each group of watches. */
  private final List<Waiter> waiters = new ArrayList<>();

  /** Callers that PD has failed. They are notified at the next tick, so that they do not spin. */
  private final List<Runnable> failed = new ArrayList<>();

  /** The greatest assigned revision that a caller has waited for. */
  private long wanted;

  private long lastRequest;
  private long ticks;

  /**
   * Creates the state of a process that has just started.
   *
   * @param regions finds a replica of this store
   * @param sender sends a message to another store; it may be lost, late or repeated
   * @param random distinguishes this process from earlier ones of the store
   */
  public IdleRegions(
      Oracle oracle,
      Function<RegionId, Optional<? extends WatchedRegion>> regions,
      BiConsumer<StoreId, byte[]> sender,
      RandomGenerator random) {
    this.oracle = oracle;
    this.regions = regions;
    this.sender = sender;
    this.termChanges = new TermChanges(random.nextLong(1, Long.MAX_VALUE / 2));
    this.lastRequest = random.nextLong();
  }

  // ------------------------------------------------------------------ Calls of the replicas

  /** Returns a period that must be passed to {@link #seekSupport}, or be ended. */
  Period newPeriod(RegionId region, Consumer<IdlePeriod> onSupported) {
    return new Period(region, onSupported);
  }

  /**
   * Asks the other voters to support a period, with the next request or tick. The period ends if no
   * majority does.
   *
   * @param leader was settled after the period was created
   */
  void seekSupport(Period period, ReplicaId self, SettledLeader leader) {
    if (leader.voters().size() == 1) {
      period.onSupported.accept(period);
      return;
    }
    synchronized (this) {
      period.missingSupporters = leader.voters().size() / 2;
      for (ReplicaId voter : leader.voters()) {
        if (period.lasts() && !voter.equals(self)) {
          Peer peer = peers.computeIfAbsent(new StoreId(voter.store()), Peer::new);
          peer.unsent.put(period, new Query(period.region, voter.replica(), leader.term()));
          period.voters.add(peer);
          period.openQueries++;
        }
      }
    }
  }

  /** Called before a replica of this store votes in a new term, and when it stops. */
  synchronized void onTermChange(RegionId region) {
    termChanges.add(region);
  }

  // ------------------------------------------------------------------ The shared revision

  @Override
  public synchronized long resolved() {
    long lowest = wanted;
    for (Peer peer : peers.values()) {
      lowest = peer.supported.isEmpty() ? lowest : Math.min(lowest, peer.revision);
    }
    return lowest;
  }

  @Override
  public void advance(long revision, Runnable done) {
    // The caller's revision comes from a client. Only PD can say that it is assigned.
    long known = oracle.newestKnown().revision();
    if (known >= revision) {
      await(known, revision, done);
      return;
    }
    Futures.onComplete(oracle.current(), (state, failure) -> {
      if (state != null) {
        await(state.revision(), Math.min(revision, state.revision()), done);
      } else {
        synchronized (this) {
          failed.add(done);
        }
      }
    });
  }

  private void await(long assigned, long revision, Runnable done) {
    List<Runnable> effects = new ArrayList<>();
    synchronized (this) {
      if (resolved() < revision) {
        wanted = Math.max(wanted, assigned);
      }
      waiters.add(new Waiter(revision, done));
      proceed(effects);
    }
    effects.forEach(Runnable::run);
  }

  /** Stops waiting for silent stores, and sends new queries. Called every tick. */
  public void tick() {
    List<Runnable> effects = new ArrayList<>();
    synchronized (this) {
      ticks++;
      for (Peer peer : peers.values()) {
        Pending pending = peer.pending;
        long limit =
            peer.supported.isEmpty() ? QUERY_TICKS : SUPPORTER_TICKS + 2 * peer.roundTripTicks;
        if (pending != null && ticks - pending.sentTick() > limit) {
          peer.pending = null;
          endAll(peer);
          pending.queried().forEach(IdleRegions::countResponse);
        }
      }
      peers
          .values()
          .removeIf(
              peer -> peer.pending == null && peer.supported.isEmpty() && peer.unsent.isEmpty());
      effects.addAll(failed);
      failed.clear();
      proceed(effects);
    }
    effects.forEach(Runnable::run);
  }

  /** Adds the requests and notifications that are due. */
  private void proceed(List<Runnable> effects) {
    for (Peer peer : peers.values()) {
      boolean behind = !peer.supported.isEmpty() && peer.revision < wanted;
      if (peer.pending == null && (behind || !peer.unsent.isEmpty())) {
        Request request = nextRequest(peer);
        effects.add(() -> sender.accept(peer.store, request.encode()));
      }
    }
    long resolved = resolved();
    waiters.removeIf(waiter -> waiter.revision() <= resolved && effects.add(waiter.done()));
  }

  private Request nextRequest(Peer peer) {
    List<Period> queried = new ArrayList<>();
    List<Query> queries = new ArrayList<>();
    Iterator<Map.Entry<Period, Query>> unsent = peer.unsent.entrySet().iterator();
    while (unsent.hasNext() && queries.size() < MAX_QUERIES) {
      Map.Entry<Period, Query> next = unsent.next();
      queried.add(next.getKey());
      queries.add(next.getValue());
      unsent.remove();
    }
    peer.pending = new Pending(++lastRequest, wanted, ticks, queried);
    return new Request(lastRequest, peer.position, queries);
  }

  // ------------------------------------------------------------------ Messages

  /** Handles a message from another store. Returns whether it was about idle regions. */
  public boolean onStoreMessage(long from, byte[] bytes) {
    if (!IdleMessage.isOne(bytes)) {
      return false;
    }
    IdleMessage message;
    try {
      message = IdleMessage.decode(bytes);
    } catch (CorruptDataException e) {
      LOG.warn(
          "message about idle regions cannot be decoded: from_store={} cause={}",
          from,
          e.getMessage());
      return true;
    }
    if (message instanceof Request request) {
      sender.accept(new StoreId(from), respond(request).encode());
    } else {
      onResponse(new StoreId(from), (Response) message);
    }
    return true;
  }

  private Response respond(Request request) {
    long position;
    Optional<List<RegionId>> changed;
    // The position is read first: a vote that the queries below miss is then recorded after it.
    synchronized (this) {
      position = termChanges.position();
      changed = termChanges.since(request.since());
    }
    List<RegionId> refused = request.queries().stream()
        .filter(query -> !confirms(query))
        .map(Query::region)
        .toList();
    return new Response(request.id(), position, changed, refused);
  }

  private boolean confirms(Query query) {
    return regions
        .apply(query.region())
        .filter(replica -> replica.selfReplica() == query.replica())
        .filter(replica -> replica.watches().confirms(query.term()))
        .isPresent();
  }

  private void onResponse(StoreId from, Response response) {
    List<Runnable> effects = new ArrayList<>();
    synchronized (this) {
      Peer peer = peers.get(from);
      Pending pending = peer == null ? null : peer.pending;
      if (peer == null || pending == null || pending.id() != response.id()) {
        return;
      }
      // Periods end before the revision advances, since it does not hold for them.
      response
          .changed()
          .ifPresentOrElse(changed -> changed.forEach(id -> end(peer, id)), () -> endAll(peer));
      peer.pending = null;
      peer.position = response.position();
      peer.revision = pending.revision();
      peer.roundTripTicks = ticks - pending.sentTick();
      Set<RegionId> refused = new HashSet<>(response.refused());
      for (Period period : pending.queried()) {
        if (period.lasts() && period.missingSupporters > 0 && !refused.contains(period.region)) {
          peer.supported.put(period.region, period);
          if (--period.missingSupporters == 0) {
            effects.add(() -> period.onSupported.accept(period));
          }
        }
        countResponse(period);
      }
      proceed(effects);
    }
    effects.forEach(Runnable::run);
  }

  /** Counts a response or its timeout, and ends a period that cannot get a majority any more. */
  private static void countResponse(Period period) {
    if (--period.openQueries < period.missingSupporters) {
      period.end();
    }
  }

  private static void end(Peer peer, RegionId region) {
    Period period = peer.supported.get(region);
    if (period != null) {
      period.end();
    }
  }

  private static void endAll(Peer peer) {
    List.copyOf(peer.supported.values()).forEach(Period::end);
  }
}
