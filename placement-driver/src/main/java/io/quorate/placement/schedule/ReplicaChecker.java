package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.placement.registry.RegionInfo;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the configured number of voters for every region, on available stores, as far apart as the
 * location labels allow. It corrects in this order: unneeded learners, replicas of removed servers,
 * lost replicas, missing replicas, surplus replicas, replicas on draining stores, and badly placed
 * replicas (as in TiKV's PD, schedule/checker/replica_checker.go).
 */
public final class ReplicaChecker implements Scheduler {
  public static final String NAME = "replica-checker";

  /**
   * Maximum number of searches for a target store in one round. It keeps the round short when
   * thousands of regions have no possible target.
   */
  private static final int SEARCHES_PER_ROUND = 4_096;

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<Operator> plan(ClusterView view, ScheduleConfig scheduleConfig) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    Patrol patrol = new Patrol(schedulingPlan, scheduleConfig);
    int limit = scheduleConfig.count(Setting.REPLICA_SCHEDULE_LIMIT);
    int[] suspects = patrol.suspects();
    int count = suspects.length;
    int from = count == 0 ? 0 : (int) (view.round() * 31 % count);
    for (int i = 0; i < count; i++) {
      RegionInfo region = view.region(suspects[from + i < count ? from + i : from + i - count]);
      if (patrol.isFine(region) || schedulingPlan.busy(region) != null) {
        continue;
      }
      if (patrol.searches >= SEARCHES_PER_ROUND) {
        break;
      }
      int leader = schedulingPlan.leader(region);
      if (leader >= 0
          && schedulingPlan.isBelowLimit(leader, Operator.Kind.REPLICA, limit)
          && patrol.evaluate(region) instanceof SchedulingDecision.Planned planned
          && schedulingPlan.isBelowLimit(planned.operator(), limit)) {
        schedulingPlan.add(planned.operator());
      }
    }
    return schedulingPlan.planned();
  }

  @Override
  public SchedulingDecision judge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo region) {
    SchedulingPlan schedulingPlan = new SchedulingPlan(view);
    String busy = schedulingPlan.busy(region);
    return busy != null
        ? SchedulingDecision.nothing(busy)
        : new Patrol(schedulingPlan, scheduleConfig).evaluate(region);
  }

  /** The state of one pass over the regions. */
  private static final class Patrol {
    private final SchedulingPlan schedulingPlan;
    private final ScheduleConfig scheduleConfig;
    private final Isolation isolation;
    private final int wanted;
    private final long downNanos;
    private final boolean[] unhealthy;
    private int searches;

    Patrol(SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig) {
      this.schedulingPlan = schedulingPlan;
      this.scheduleConfig = scheduleConfig;
      isolation = new Isolation(schedulingPlan.view(), scheduleConfig);
      wanted = scheduleConfig.count(Setting.MAX_REPLICAS);
      downNanos = scheduleConfig.nanos(Setting.MAX_STORE_DOWN_TIME);
      unhealthy = new boolean[schedulingPlan.storeCount()];
      for (int i = 0; i < unhealthy.length; i++) {
        unhealthy[i] =
            schedulingPlan.store(i).isGivenUp() || schedulingPlan.store(i).isDraining();
      }
    }

    /**
     * Returns the regions to check. Without location labels these are few: the irregular ones,
     * those on stores that are lost or being emptied, and those with damaged replicas. So a round
     * does not visit a hundred thousand healthy regions.
     */
    private int[] suspects() {
      ClusterView view = schedulingPlan.view();
      boolean alike = view.regionCount() > 0
          && view.region(0).descriptor().peers().size() == wanted
          && isolation.isIndifferent();
      if (!alike) {
        return IntStream.range(0, view.regionCount()).toArray();
      }
      BitSet suspects = new BitSet(view.regionCount());
      for (int region : view.odd()) {
        suspects.set(region);
      }
      for (int store = 0; store < unhealthy.length; store++) {
        if (unhealthy[store]) {
          for (int region : view.held(store)) {
            suspects.set(region);
          }
        }
      }
      if (view.hasCorrupt()) {
        for (int i = 0; i < view.regionCount(); i++) {
          if (!view.corruptReplicas(view.region(i).descriptor().id()).isEmpty()) {
            suspects.set(i);
          }
        }
      }
      return suspects.stream().toArray();
    }

    /** Fast check that is sufficient for nearly all regions. */
    boolean isFine(RegionInfo region) {
      List<Peer> peers = region.descriptor().peers();
      if (peers.size() != wanted
          || !region.health().downSince().isEmpty()
          || !schedulingPlan.view().corruptReplicas(region.descriptor().id()).isEmpty()) {
        return false;
      }
      int[] stores = new int[peers.size()];
      for (int i = 0; i < stores.length; i++) {
        stores[i] = schedulingPlan.view().indexOf(peers.get(i).store());
        if (stores[i] < 0 || unhealthy[stores[i]] || peers.get(i).role() != PeerRole.VOTER) {
          return false;
        }
      }
      return isolation.isWidest(stores);
    }

    SchedulingDecision evaluate(RegionInfo region) {
      int leader = schedulingPlan.leader(region);
      if (leader < 0) {
        return SchedulingDecision.nothing(
            "no heartbeat was received from a leader on a live store: its members cannot be changed");
      }
      List<Peer> peers = region.descriptor().peers();
      int voters = 0;
      int lasting = 0;
      for (Peer peer : peers) {
        voters += peer.role() == PeerRole.VOTER ? 1 : 0;
        lasting += peer.role() == PeerRole.VOTER && !isLost(region, peer) ? 1 : 0;
      }
      for (Peer peer : peers) {
        if (peer.role() == PeerRole.LEARNER) {
          boolean needed = lasting < wanted
              && !isLost(region, peer)
              && !isCorrupt(region, peer)
              && !isOn(peer, StoreView::isDraining);
          if (!needed || !isOn(peer, StoreView::isLearner)) {
            return learner(region, peer, needed);
          }
        }
      }
      for (Peer peer : peers) {
        if (isOn(peer, StoreView::isLeaving)) {
          return leave(region, peer, voters);
        }
      }
      return evaluateVoters(region, voters);
    }

    private SchedulingDecision evaluateVoters(RegionInfo region, int voters) {
      List<Peer> peers = region.descriptor().peers();
      for (Peer peer : peers) {
        if (isCorrupt(region, peer)) {
          return replaceCorrupt(region, peer, voters);
        }
      }
      for (Peer peer : peers) {
        if (isLost(region, peer)) {
          return voters > wanted
              ? drop(region, peer, "failed, and above max-replicas")
              : orOnLearner(replace(region, peer, "lost"), region, peer);
        }
      }
      if (voters < wanted) {
        return orOnLearner(add(region), region, null);
      }
      if (voters > wanted) {
        return drop(region, worst(region), "above max-replicas");
      }
      for (Peer peer : peers) {
        if (isOn(peer, StoreView::isDraining)) {
          return replace(region, peer, "on a draining store");
        }
      }
      return better(region);
    }

    /** Handles a learner that was left over from an incomplete move. */
    private SchedulingDecision learner(RegionInfo region, Peer peer, boolean needed) {
      if (needed) {
        return region.health().pending().contains(peer.replica())
            ? SchedulingDecision.nothing(() -> peer + " has not caught up yet")
            : planned(region, List.of(new Step.Promote(peer.store())), "a voter is missing");
      }
      return planned(region, List.of(new Step.Remove(peer)), "a learner that no operator needs");
    }

    private boolean isOn(Peer peer, Predicate<StoreView> kind) {
      int store = schedulingPlan.view().indexOf(peer.store());
      return store >= 0 && kind.test(schedulingPlan.store(store));
    }

    /**
     * Moves the voter of a removed server. If no store can take it, the region shrinks, as a
     * cluster of etcd does.
     */
    private SchedulingDecision leave(RegionInfo region, Peer peer, int voters) {
      if (voters <= wanted) {
        SchedulingDecision moved = replace(region, peer, "on a removed server");
        if (moved.isPlanned() || anyStore(region, peer, StoreFilterReason::isLimit) >= 0) {
          return moved;
        }
      }
      long well = region.descriptor().peers().stream()
          .filter(other ->
              other.role() == PeerRole.VOTER && !other.equals(peer) && isWell(region, other))
          .count();
      return well > (voters - 1) / 2
          ? drop(region, peer, "on a removed server")
          : SchedulingDecision.nothing(
              () -> peer + " is on a removed server, but the other voters have no majority");
    }

    /**
     * If no voting store takes a missing replica, a learner copies the region, and votes when its
     * server is promoted.
     */
    private SchedulingDecision orOnLearner(
        SchedulingDecision repair, RegionInfo region, @Nullable Peer lost) {
      int learner = repair.isPlanned()
          ? -1
          : anyStore(region, lost, reason -> reason == StoreFilterReason.LEARNER);
      return learner < 0
          ? repair
          : planned(
              region,
              List.of(new Step.AddLearner(schedulingPlan.store(learner).id(), 0)),
              "a replica is missing");
    }

    /**
     * Returns a store that could hold a replica in the place of the old one, but for such a reason;
     * -1 if there is none.
     */
    private int anyStore(RegionInfo region, @Nullable Peer old, Predicate<StoreFilterReason> only) {
      int[] others = schedulingPlan.storesOf(region, old);
      for (int store = 0; store < schedulingPlan.storeCount(); store++) {
        StoreFilterReason reason = OperatorBuilder.refusal(
            schedulingPlan, scheduleConfig, isolation, others, region, store);
        if (reason != null && only.test(reason) && !isolation.isTooClose(store, others)) {
          return store;
        }
      }
      return -1;
    }

    private boolean isCorrupt(RegionInfo region, Peer peer) {
      return schedulingPlan
          .view()
          .corruptReplicas(region.descriptor().id())
          .contains(peer.replica());
    }

    /**
     * Replaces a replica whose data differs from the leader's. If no other store accepts a replica,
     * it is recreated on the same store.
     */
    private SchedulingDecision replaceCorrupt(RegionInfo region, Peer bad, int voters) {
      List<Peer> peers = region.descriptor().peers();
      int differ = 0;
      boolean othersAreWell = true;
      for (Peer peer : peers) {
        boolean corrupt = isCorrupt(region, peer);
        differ += corrupt ? 1 : 0;
        othersAreWell &= corrupt || isWell(region, peer);
      }
      if (2 * differ >= voters) {
        // If the leader differs from most replicas, the leader itself is probably the damaged one.
        return SchedulingDecision.nothing("the data of " + differ + " of its " + voters
            + " replicas differ from the leader's: the correct copy cannot be determined");
      }
      if (voters > wanted) {
        return drop(region, bad, "corrupt, and above max-replicas");
      }
      SchedulingDecision moved = replace(region, bad, "damaged");
      return moved.isPlanned() || !othersAreWell
          ? moved
          : drop(
              region,
              bad,
              "corrupt, and no other store accepts it: it is recreated on the same store");
    }

    /** Returns whether the replica is healthy enough to rely on when another one is removed. */
    private boolean isWell(RegionInfo region, Peer peer) {
      int store = schedulingPlan.view().indexOf(peer.store());
      return store >= 0
          && schedulingPlan.store(store).isUp()
          && !region.health().downSince().containsKey(peer.replica())
          && !region.health().pending().contains(peer.replica());
    }

    private boolean isLost(RegionInfo region, Peer peer) {
      int store = schedulingPlan.view().indexOf(peer.store());
      if (store < 0 || schedulingPlan.store(store).isGivenUp()) {
        return true;
      }
      Long since = region.health().downSince().get(peer.replica());
      return since != null
          && schedulingPlan.store(store).isMeantToServe()
          && schedulingPlan.view().nowNanos() - since >= downNanos;
    }

    private SchedulingDecision add(RegionInfo region) {
      int[] others = schedulingPlan.storesOf(region, null);
      int target = search(region, others, 0, /* strictly= */ false);
      return target < 0
          ? SchedulingDecision.nothing(() -> "a replica is missing, but no store accepts one: "
              + OperatorBuilder.whyNoTarget(
                  schedulingPlan, scheduleConfig, isolation, others, region))
          : planned(
              region,
              OperatorBuilder.add(schedulingPlan.store(target).id()),
              "a replica is missing");
    }

    private SchedulingDecision replace(RegionInfo region, Peer old, String reason) {
      int[] others = schedulingPlan.storesOf(region, old);
      int target = search(region, others, 0, /* strictly= */ false);
      return target < 0
          ? SchedulingDecision.nothing(
              () -> old + " is " + reason + ", but no store accepts a replacement: "
                  + OperatorBuilder.whyNoTarget(
                      schedulingPlan, scheduleConfig, isolation, others, region))
          : planned(
              region,
              OperatorBuilder.replace(
                  schedulingPlan, region, old, schedulingPlan.store(target).id()),
              old + " is " + reason);
    }

    private SchedulingDecision drop(RegionInfo region, Peer peer, String reason) {
      return planned(
          region, OperatorBuilder.remove(schedulingPlan, region, peer), peer + " is " + reason);
    }

    /**
     * Returns the voter that is the least useful: on a store with problems, close to the others, or
     * on a full store.
     */
    private Peer worst(RegionInfo region) {
      List<Peer> peers = region.descriptor().peers();
      Peer worst = peers.get(0);
      for (Peer peer : peers) {
        if (compareUse(region, peer, worst) < 0) {
          worst = peer;
        }
      }
      return worst;
    }

    private int compareUse(RegionInfo region, Peer one, Peer other) {
      int left = schedulingPlan.view().indexOf(one.store());
      int right = schedulingPlan.view().indexOf(other.store());
      if (left < 0 || right < 0 || unhealthy[left] != unhealthy[right]) {
        return Boolean.compare(right < 0 || unhealthy[right], left < 0 || unhealthy[left]);
      }
      int[] stores = schedulingPlan.storesOf(region, null);
      int apart = Double.compare(isolation.score(left, stores), isolation.score(right, stores));
      return apart != 0
          ? apart
          : Double.compare(
              BalanceRegions.score(schedulingPlan.store(right), scheduleConfig),
              BalanceRegions.score(schedulingPlan.store(left), scheduleConfig));
    }

    private SchedulingDecision better(RegionInfo region) {
      int[] all = schedulingPlan.storesOf(region, null);
      if (isolation.isWidest(all)) {
        return SchedulingDecision.nothing("all its replicas exist on live stores");
      }
      @Nullable Peer worst = null;
      double least = 0;
      for (Peer peer : region.descriptor().peers()) {
        int store = schedulingPlan.view().indexOf(peer.store());
        double score = store < 0 ? -1 : isolation.score(store, all);
        if (worst == null || score < least) {
          worst = peer;
          least = score;
        }
      }
      if (worst == null) {
        return SchedulingDecision.nothing("it has no replica");
      }
      Peer old = worst;
      int[] others = schedulingPlan.storesOf(region, old);
      int target = search(region, others, least, /* strictly= */ true);
      return target < 0
          ? SchedulingDecision.nothing(() -> "its replicas are already spread as far as possible: "
              + OperatorBuilder.whyNoTarget(
                  schedulingPlan, scheduleConfig, isolation, others, region))
          : planned(
              region,
              OperatorBuilder.replace(
                  schedulingPlan, region, old, schedulingPlan.store(target).id()),
              old + " can be placed farther from the others");
    }

    private int search(RegionInfo region, int[] others, double atLeast, boolean strictly) {
      searches++;
      return OperatorBuilder.target(
          schedulingPlan, scheduleConfig, isolation, others, region, atLeast, strictly);
    }

    private static SchedulingDecision planned(RegionInfo region, List<Step> steps, String reason) {
      return new SchedulingDecision.Planned(
          new Operator(NAME, Operator.Kind.REPLICA, region, steps, reason));
    }
  }
}
