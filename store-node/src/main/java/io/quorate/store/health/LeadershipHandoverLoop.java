package io.quorate.store.health;

import io.quorate.concurrent.Futures;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.membership.ReplicaHealth;
import io.quorate.region.serve.RegionHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the store's leaderships to other replicas before it stops. So no region has to wait for
 * an election timeout.
 *
 * <p>Owner and thread: the close of {@code StoreNode}.
 */
public final class LeadershipHandoverLoop {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandoverLoop.class);
  private static final int AT_ONCE = 64;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  private final StoreEngine engine;
  private final StoreId self;

  public LeadershipHandoverLoop(StoreEngine engine, StoreId self) {
    this.engine = engine;
    this.self = self;
  }

  /**
   * Returns when every region led here has another leader, or after the timeout. Also returns when
   * one attempt transfers no leadership, since the other stores may be stopping, too.
   */
  public void run(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    List<RegionHost> left =
        engine.led().stream().filter(region -> target(region, 0).isPresent()).toList();
    for (int attempt = 0; !left.isEmpty(); attempt++) {
      List<RegionHost> now = left.subList(0, Math.min(AT_ONCE, left.size()));
      int round = attempt;
      now.stream().filter(RegionHost::leading).forEach(region -> request(region, round));
      awaitHandedOver(now, Math.min(deadline, System.nanoTime() + RETRY_INTERVAL.toNanos()));
      List<RegionHost> before = left;
      left = before.stream().filter(region -> !isHandedOver(region)).toList();
      if (left.size() == before.size() || System.nanoTime() - deadline >= 0) {
        LOG.info(
            "store stops before all leaderships were transferred, other replicas will elect leaders: store={} regions={}",
            self,
            left.size());
        return;
      }
    }
  }

  private boolean isHandedOver(RegionHost region) {
    return region.leader().filter(leader -> !leader.store().equals(self)).isPresent();
  }

  private Optional<Peer> target(RegionHost region, int round) {
    List<Peer> others = new ArrayList<>(region.descriptor().peers());
    others.removeIf(peer -> peer.store().equals(self) || peer.role() == PeerRole.LEARNER);
    if (others.isEmpty()) {
      return Optional.empty();
    }
    ReplicaHealth health = region.health();
    List<Peer> fit = others.stream()
        .filter(peer ->
            !health.down().contains(peer.replica()) && !health.pending().contains(peer.replica()))
        .filter(peer -> region.silenceOf(peer.store()).compareTo(RETRY_INTERVAL.dividedBy(2)) < 0)
        .toList();
    if (!fit.isEmpty()) {
      others = fit;
    }
    // Select by region id, so that the leaderships are distributed over the stores. Each attempt
    // selects another
    // replica, since one may be down.
    long index = region.descriptor().id().value() + round;
    return Optional.of(others.get((int) (index % others.size())));
  }

  private void request(RegionHost region, int round) {
    target(region, round).ifPresent(peer -> {
      Futures.ignore(region.transferLeadership(peer).exceptionally(failure -> {
        LOG.debug(
            "leadership transfer failed: region={} to={} cause={}",
            region.descriptor().id(),
            peer,
            failure.getMessage());
        return null;
      }));
    });
  }

  private void awaitHandedOver(List<RegionHost> regions, long deadline) {
    while (!regions.stream().allMatch(this::isHandedOver) && System.nanoTime() - deadline < 0) {
      new CompletableFuture<Void>()
          .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
  }
}
