package io.quorate.region.serve.watch;

import io.quorate.concurrent.Futures;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.order.ResolvedRevision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Advances the resolved revisions of a store's regions. One request to the oracle serves all
 * regions: immediately when a watcher waits and the store knows no newer revision, and periodically
 * for regions led by this store. Thread-safe; never blocks.
 */
public final class ResolvedRevisionLoop {
  /**
   * Regions without watchers that one periodic round covers. Their resolved revisions only let
   * followers serve reads of the past.
   */
  private static final int UNWATCHED_PER_ROUND = 32;

  private final Oracle oracle;
  private final AtomicLong rounds = new AtomicLong();
  private final ResolvedRevisionTransport followers;
  private final IdleRegions idle;
  private final Set<WatchedRegion> wanted = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean requestInFlight = new AtomicBoolean();

  public ResolvedRevisionLoop(
      Oracle oracle, ResolvedRevisionTransport followers, IdleRegions idle) {
    this.oracle = oracle;
    this.followers = followers;
    this.idle = idle;
  }

  public IdleRegions idle() {
    return idle;
  }

  /**
   * Requests a newer resolved revision. It is determined here if this store leads the region, and
   * requested from the leader otherwise.
   */
  public void want(WatchedRegion region) {
    OracleState known = oracle.newestKnown();
    if (!region.leading()) {
      followers.requestResolvedRevision(region);
    } else if (known.revision() > region.resolver().attempted()) {
      // Any assigned revision will do, and this one usually suffices. If not, the watcher asks
      // again.
      region.resolver().advance(known);
    } else {
      wanted.add(region);
      requestResolvedRevision();
    }
  }

  /**
   * Called after the region has applied entries. If other stores wait for its resolved revisions,
   * the leader determines a new one immediately.
   */
  void applied(WatchedRegion region) {
    if (followers.isListenedTo(region.descriptor().id()) && region.leading()) {
      want(region);
    }
  }

  /**
   * Called when a resolved revision was determined on this store. Reports it to the other stores
   * that need it.
   */
  void onResolved(WatchedRegion region, ResolvedRevision resolvedRevision) {
    followers.onResolved(region, resolvedRevision);
  }

  /** Handles a message from another store. Returns whether it was about resolved revisions. */
  public boolean onStoreMessage(long from, byte[] bytes) {
    return idle.onStoreMessage(from, bytes) || followers.onStoreMessage(from, bytes, this::want);
  }

  /**
   * Requests resolved revisions for the regions that this store leads, for those without watchers
   * in turn, and sends the latest ones to their followers. Also sends a request for each followed
   * region with watchers here, so that its leader reports every change immediately. Called
   * periodically.
   */
  public void wantAll(Collection<? extends WatchedRegion> regions) {
    List<? extends WatchedRegion> led =
        regions.stream().filter(WatchedRegion::leading).toList();
    int stride = 1 + led.size() / UNWATCHED_PER_ROUND;
    long offset = rounds.getAndIncrement() % stride;
    List<WatchedRegion> due = IntStream.range(0, led.size())
        .filter(i -> i % stride == offset || led.get(i).watches().isUsed())
        .<WatchedRegion>mapToObj(led::get)
        .toList();
    followers.broadcast(due);
    wanted.addAll(due);
    requestResolvedRevision();
    for (WatchedRegion region : regions) {
      if (!region.leading() && region.watches().isUsed()) {
        followers.requestResolvedRevision(region);
      }
    }
  }

  private void requestResolvedRevision() {
    if (wanted.isEmpty() || !requestInFlight.compareAndSet(false, true)) {
      return;
    }
    // Take the regions before the request is sent, so that the response is recent enough for all of
    // them.
    List<WatchedRegion> requested = new ArrayList<>();
    wanted.removeIf(requested::add);
    // If the request fails, the next tick requests it again for watchers that still wait.
    Futures.onComplete(oracle.current(), (state, failure) -> {
      requestInFlight.set(false);
      if (state != null) {
        requested.forEach(region -> region.resolver().advance(state));
      }
      requestResolvedRevision();
    });
  }
}
