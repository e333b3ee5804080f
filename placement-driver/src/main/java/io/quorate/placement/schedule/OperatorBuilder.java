package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds the steps that change a region's replicas. Promotions and removals that follow each other
 * are one {@link JointChange}. Selects new leaders and target stores. Stateless.
 */
final class OperatorBuilder {
  private OperatorBuilder() {}

  /**
   * Copies the region to the target, which then takes the old replica's vote. If the old one is the
   * leader, the leadership is transferred first.
   */
  static List<Step> replace(
      SchedulingPlan schedulingPlan, RegionInfo region, Peer old, StoreId target) {
    return replace(schedulingPlan, region, old, new Step.AddLearner(target, 0));
  }

  /** Same, with a learner that may exist already. */
  static List<Step> replace(
      SchedulingPlan schedulingPlan, RegionInfo region, Peer old, Step.AddLearner copy) {
    return leads(region, old)
        ? replaceLeader(
            schedulingPlan, region, copy, successor(schedulingPlan, region, old, copy.store()))
        : List.of(copy, new Step.Promote(copy.store()), new Step.Remove(old));
  }

  /**
   * Replaces the leader's replica. The new replica can lead only as a voter, and a leader does not
   * remove itself. If both may not vote at once, a follower leads during the change.
   */
  static List<Step> replaceLeader(
      SchedulingPlan schedulingPlan, RegionInfo region, Step.AddLearner copy, StoreId successor) {
    Peer old = region.leader().orElseThrow();
    Step promote = new Step.Promote(copy.store());
    Step remove = new Step.Remove(old);
    if (!mayShareFailures(schedulingPlan, copy.store())
        || region.descriptor().peers().stream()
            .noneMatch(peer -> peer.role() == PeerRole.VOTER && !leads(region, peer))) {
      return List.of(copy, promote, new Step.TransferLeader(old.store(), successor), remove);
    }
    int follower = follower(schedulingPlan, region, any -> true);
    if (follower < 0) {
      // The change itself finds a leader, when a follower has caught up.
      return List.of(copy, promote, remove);
    }
    StoreId interim = schedulingPlan.store(follower).id();
    List<Step> steps = new ArrayList<>(
        List.of(copy, new Step.TransferLeader(old.store(), interim), promote, remove));
    if (!interim.equals(successor)) {
      steps.add(new Step.TransferLeader(interim, successor));
    }
    return List.copyOf(steps);
  }

  /**
   * Returns whether the store has labels, and so may fail together with others. Otherwise one more
   * voter for a moment costs no tolerance.
   */
  static boolean mayShareFailures(SchedulingPlan schedulingPlan, StoreId store) {
    return schedulingPlan
        .view()
        .store(store)
        .filter(known -> !known.store().labels().isEmpty())
        .isPresent();
  }

  static List<Step> add(StoreId target) {
    return List.of(new Step.AddLearner(target, 0), new Step.Promote(target));
  }

  /** Removes replicas. If one is the leader, the leadership is transferred first. */
  static List<Step> remove(SchedulingPlan schedulingPlan, RegionInfo region, List<Peer> peers) {
    List<Step> steps = new ArrayList<>();
    List<StoreId> leaving = peers.stream().map(Peer::store).toList();
    int successor = follower(
        schedulingPlan,
        region,
        store -> !leaving.contains(schedulingPlan.store(store).id()));
    for (Peer peer : peers) {
      if (leads(region, peer)) {
        StoreId to =
            successor < 0 ? peer.store() : schedulingPlan.store(successor).id();
        steps.add(0, new Step.TransferLeader(peer.store(), to));
      }
      steps.add(new Step.Remove(peer));
    }
    return steps;
  }

  static boolean leads(RegionInfo region, Peer peer) {
    return region.leader().filter(leader -> leader.replica() == peer.replica()).isPresent();
  }

  /**
   * Returns the store of the next leader: the new replica's store, or that of a follower if it has
   * fewer leaders.
   */
  private static StoreId successor(
      SchedulingPlan schedulingPlan, RegionInfo region, Peer old, StoreId target) {
    int newcomer = schedulingPlan.view().indexOf(target);
    int other = follower(
        schedulingPlan, region, store -> !schedulingPlan.store(store).id().equals(old.store()));
    boolean otherIsIdler = other >= 0
        && newcomer >= 0
        && leadsBetter(schedulingPlan.store(other), schedulingPlan.store(newcomer));
    return otherIsIdler ? schedulingPlan.store(other).id() : target;
  }

  /**
   * Returns the store with the fewest leaders among those of healthy followers that may lead; -1 if
   * there is none.
   */
  static int follower(SchedulingPlan schedulingPlan, RegionInfo region, IntPredicate also) {
    int best = -1;
    List<Peer> peers = region.descriptor().peers();
    for (int i = 0; i < peers.size(); i++) {
      int store = healthyFollower(schedulingPlan, region, peers.get(i));
      if (store >= 0
          && also.test(store)
          && (best < 0 || leadsBetter(schedulingPlan.store(store), schedulingPlan.store(best)))) {
        best = store;
      }
    }
    return best;
  }

  private static boolean leadsBetter(StoreView one, StoreView other) {
    return one.pausesLeaders() == other.pausesLeaders()
        ? one.tally().leaders() < other.tally().leaders()
        : other.pausesLeaders();
  }

  /** Returns the peer's store if the peer could become the leader now; -1 if not. */
  static int healthyFollower(SchedulingPlan schedulingPlan, RegionInfo region, Peer peer) {
    if (peer.role() != PeerRole.VOTER
        || leads(region, peer)
        || region.health().downSince().containsKey(peer.replica())
        || region.health().pending().contains(peer.replica())) {
      return -1;
    }
    int store = schedulingPlan.view().indexOf(peer.store());
    return store >= 0 && StoreFilterReason.ofLeader(schedulingPlan.store(store)) == null
        ? store
        : -1;
  }

  /**
   * Returns the best store for a repair: the farthest from the others, then one that can begin now,
   * then the least loaded. -1 if no store is allowed, or if a farther one only has to wait for a
   * limit.
   *
   * @param others indexes of the stores whose replicas stay
   * @param atLeast minimum distance from the others; exclusive if {@code strictly}
   */
  static int target(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      Isolation isolation,
      int[] others,
      RegionInfo region,
      double atLeast,
      boolean strictly) {
    int limit = scheduleConfig.count(Setting.REPLICA_SCHEDULE_LIMIT);
    int best = -1;
    double bestScore = 0;
    double bestLoad = 0;
    double awaited = 0;
    for (int store = 0; store < schedulingPlan.storeCount(); store++) {
      StoreFilterReason refusal =
          refusal(schedulingPlan, scheduleConfig, isolation, others, region, store);
      double score = isolation.score(store, others);
      if (refusal != null) {
        if (refusal.isLimit() && couldVote(schedulingPlan, isolation, others, region, store)) {
          awaited = Math.max(awaited, score);
        }
        continue;
      }
      if (score < atLeast || (strictly && score == atLeast)) {
        continue;
      }
      double load = schedulingPlan.isBelowLimit(store, Operator.Kind.REPLICA, limit)
              && schedulingPlan.hasSlots(Operator.Kind.REPLICA, region, store)
          ? BalanceRegions.score(schedulingPlan.store(store), scheduleConfig)
          : Double.POSITIVE_INFINITY;
      if (best < 0 || score > bestScore || (score == bestScore && load < bestLoad)) {
        best = store;
        bestScore = score;
        bestLoad = load;
      }
    }
    return bestScore < awaited ? -1 : best;
  }

  /** Returns whether the store could hold a further voter once it is up and has space. */
  static boolean couldVote(
      SchedulingPlan plan, Isolation isolation, int[] others, RegionInfo region, int store) {
    return plan.store(store).keepsReplicas()
        && !plan.store(store).isLearner()
        && !holds(plan, region, store)
        && !isolation.isTooClose(store, others);
  }

  static @Nullable StoreFilterReason refusal(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      Isolation isolation,
      int[] others,
      RegionInfo region,
      int store) {
    StoreView view = schedulingPlan.store(store);
    if (holds(schedulingPlan, region, store)) {
      return StoreFilterReason.HOLDS;
    }
    StoreFilterReason storeFilterReason = StoreFilterReason.ofTarget(view, scheduleConfig);
    if (storeFilterReason != null) {
      return storeFilterReason;
    }
    return isolation.isTooClose(store, others) ? StoreFilterReason.ISOLATION : null;
  }

  static boolean holds(SchedulingPlan schedulingPlan, RegionInfo region, int store) {
    StoreId id = schedulingPlan.store(store).id();
    List<Peer> peers = region.descriptor().peers();
    for (int i = 0; i < peers.size(); i++) {
      if (peers.get(i).store().equals(id)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a message that lists for each store why it does not get the replica. */
  static String whyNoTarget(
      SchedulingPlan schedulingPlan,
      ScheduleConfig scheduleConfig,
      Isolation isolation,
      int[] others,
      RegionInfo region) {
    StringBuilder description = new StringBuilder();
    for (int store = 0; store < schedulingPlan.storeCount(); store++) {
      StoreFilterReason storeFilterReason =
          refusal(schedulingPlan, scheduleConfig, isolation, others, region, store);
      if (storeFilterReason != StoreFilterReason.RETIRED) {
        description
            .append(description.length() == 0 ? "" : "; ")
            .append("store ")
            .append(schedulingPlan.store(store).id())
            .append(": ")
            .append((storeFilterReason == null ? StoreFilterReason.NO_BETTER : storeFilterReason)
                .words());
      }
    }
    return description.length() == 0 ? "there is no other store" : description.toString();
  }
}
