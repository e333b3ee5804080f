package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the configured number of voters for every region, on available stores, as far apart as the
 * location labels allow. It corrects in this order: learners without an operator, replicas of
 * removed servers, lost replicas, missing replicas, surplus replicas, replicas on draining stores,
 * and badly placed replicas (as in TiKV's PD, schedule/checker/replica_checker.go).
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

    int[] suspects = patrol.suspects();
    int count = suspects.length;
    int from = count == 0 ? 0 : (int) (view.round() * 31 % count);
    List<RegionInfo> complete = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      RegionInfo region = view.region(suspects[from + i < count ? from + i : from + i - count]);
      if (patrol.isFine(region) || schedulingPlan.busy(region) != null) {
        continue;
      }
      if (patrol.isUrgent(region)) {
        patrol.repair(region);
      } else {
        complete.add(region);
      }
    }
    // Regions that cannot be repaired must not use up the searches of a drain.
    patrol.searches = 0;
    complete.forEach(patrol::repair);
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

    /** The mean bytes of a store when all drains have ended. */
    private final long share;

    private int searches;

    Patrol(SchedulingPlan schedulingPlan, ScheduleConfig scheduleConfig) {
      this.schedulingPlan = schedulingPlan;
      this.scheduleConfig = scheduleConfig;
      isolation = new Isolation(schedulingPlan.view(), scheduleConfig);
      wanted = scheduleConfig.count(Setting.MAX_REPLICAS);
      downNanos = scheduleConfig.nanos(Setting.MAX_STORE_DOWN_TIME);
      List<StoreView> stores = schedulingPlan.view().stores();
      share = stores.stream().mapToLong(store -> store.tally().bytes()).sum()
          / Math.max(1, stores.stream().filter(StoreView::keepsReplicas).count());
      unhealthy = new boolean[schedulingPlan.storeCount()];
      for (int i = 0; i < unhealthy.length; i++) {
        unhealthy[i] = !schedulingPlan.store(i).keepsReplicas();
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

    /**
     * Returns whether the region lacks a replica or is already being copied. It has the first claim
     * to the limits.
     */
    boolean isUrgent(RegionInfo region) {
      List<Peer> peers = region.descriptor().peers();
      return peers.size() < wanted
          || peers.stream()
              .anyMatch(peer -> peer.role() == PeerRole.LEARNER
                  || isLost(region, peer)
                  || isCorrupt(region, peer)
                  || !isOn(peer, StoreView::isUp));
    }

    /** Plans what the region needs, if the limits allow it. */
    void repair(RegionInfo region) {
      int limit = scheduleConfig.count(Setting.REPLICA_SCHEDULE_LIMIT);
      int leader = schedulingPlan.leader(region);
      if (searches < SEARCHES_PER_ROUND
          && leader >= 0
          && schedulingPlan.isBelowLimit(leader, Operator.Kind.REPLICA, limit)
          && evaluate(region) instanceof SchedulingDecision.Planned planned
          && schedulingPlan.isBelowLimit(planned.operator(), limit)) {
        schedulingPlan.add(planned.operator());
      }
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
      List<Peer> learners = new ArrayList<>();
      for (Peer peer : peers) {
        if (peer.role() == PeerRole.LEARNER) {
          if (lasting >= wanted
              || isLost(region, peer)
              || isCorrupt(region, peer)
              || isOn(peer, StoreView::isDraining)) {
            return leftOver(region, peer);
          }
          if (!isOn(peer, StoreView::isLearner)) {
            learners.add(peer);
          }
        }
      }
      if (!learners.isEmpty()) {
        return promote(region, learners, voters);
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
              ? shrink(region, peer, voters, "failed, and above max-replicas")
              : orOnLearner(replace(region, peer, "lost"), region, peer);
        }
      }
      if (voters < wanted) {
        return orOnLearner(add(region, voters), region, null);
      }
      if (voters > wanted) {
        return shrink(region, surplus(region, null), voters, "above max-replicas");
      }
      for (Peer peer : peers) {
        if (isOn(peer, StoreView::isDraining)) {
          return drain(region, peer, "on a draining store");
        }
      }
      for (Peer peer : peers) {
        if (region.health().downSince().containsKey(peer.replica())
            && isOn(peer, StoreView::isUp)) {
          return SchedulingDecision.nothing(
              () -> peer + " does not respond to its leader although its"
                  + " store is up: see that store's log. It counts as lost after max-store-down-time");
        }
      }
      for (Peer peer : peers) {
        if (!isOn(peer, StoreView::isUp)) {
          return SchedulingDecision.nothing(() -> "the store of " + peer
              + " does not respond: 'quorate store why " + peer.store() + "' says what to do");
        }
      }
      return better(region);
    }

    /** Promotes a learner that the region needs, in the place of a lost voter if there is one. */
    private SchedulingDecision promote(RegionInfo region, List<Peer> learners, int voters) {
      Optional<Peer> lost = voters(region).filter(peer -> isLost(region, peer)).findFirst();
      boolean two = lost.isEmpty() && changesByTwo(voters);
      if (two && learners.size() > 1 && hasFartherStore(region, learners.get(1))) {
        return drop(region, learners.get(1), "a learner too close to the other replicas");
      }
      List<Step> steps = new ArrayList<>();
      for (Peer learner : learners.subList(0, Math.min(learners.size(), two ? 2 : 1))) {
        if (region.health().pending().contains(learner.replica())) {
          return SchedulingDecision.nothing(() -> learner + " has not caught up yet");
        }
        steps.add(new Step.Promote(learner.store()));
      }
      lost.ifPresent(peer -> steps.add(new Step.Remove(peer)));
      if (two && learners.size() == 1) {
        int second =
            search(region, schedulingPlan.storesOf(region, null), 0, /* strictly= */ false);
        int awaited = second < 0 ? anyStore(region, null, StoreFilterReason::isLimit) : -1;
        if (awaited >= 0) {
          return waitFor(awaited, "it gains two voters at once");
        }
        if (second >= 0) {
          steps.addAll(0, OperatorBuilder.add(schedulingPlan.store(second).id()));
        }
      }
      return planned(region, steps, "a voter is missing");
    }

    private boolean hasFartherStore(RegionInfo region, Peer peer) {
      int[] others = schedulingPlan.storesOf(region, peer);
      return IntStream.range(0, schedulingPlan.storeCount())
          .anyMatch(store -> schedulingPlan.store(store).isUp()
              && OperatorBuilder.couldVote(schedulingPlan, isolation, others, region, store)
              && isolation.score(store, others) > distance(peer, others));
    }

    /**
     * Returns whether two voters are added or removed at once. The even number between two odd ones
     * can have half of its voters in one zone, although neither of those has.
     */
    private boolean changesByTwo(int voters) {
      return voters % 2 == 1 && Math.abs(wanted - voters) >= 2;
    }

    /** Handles a learner that was left over from an incomplete move. */
    private SchedulingDecision leftOver(RegionInfo region, Peer peer) {
      return continueMove(region, peer)
          .orElseGet(() ->
              planned(region, List.of(new Step.Remove(peer)), "a learner that no operator needs"));
    }

    /**
     * Completes the move of a region that is expensive to copy. Its operator was lost with PD's
     * leader, or replaced by a command.
     */
    private Optional<SchedulingDecision> continueMove(RegionInfo region, Peer learner) {
      if (CopySlots.neededBy(region) == 0
          || schedulingPlan.view().busy().abandoned().contains(learner.replica())
          || region.descriptor().peers().size() != wanted + 1
          || isLost(region, learner)
          || isCorrupt(region, learner)
          || !isOn(learner, store -> store.isMeantToServe() && !store.isLearner())
          || region.descriptor().peers().stream()
              .anyMatch(peer -> !peer.equals(learner)
                  && (peer.role() != PeerRole.VOTER || isCorrupt(region, peer)))) {
        return Optional.empty();
      }
      Peer old = voters(region).min(byUse(region, null)).orElseThrow();
      int[] others = schedulingPlan.storesOf(region, old);
      int from = schedulingPlan.view().indexOf(old.store());
      int to = schedulingPlan.view().indexOf(learner.store());
      boolean spreadsLess = from >= 0
          && isolation.score(to, others)
              < isolation.score(from, schedulingPlan.storesOf(region, learner));
      return spreadsLess
          ? Optional.empty()
          : Optional.of(planned(
              region,
              OperatorBuilder.replace(
                  schedulingPlan,
                  region,
                  old,
                  new Step.AddLearner(learner.store(), learner.replica())),
              "its move to store " + learner.store() + " has begun"));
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
        SchedulingDecision moved = drain(region, peer, "on a removed server");
        if (moved.isPlanned()
            || anyStore(region, peer, StoreFilterReason::isLimit) >= 0
            || replace(region, peer, "on a removed server").isPlanned()) {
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
        return shrink(region, bad, voters, "corrupt, and above max-replicas");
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

    private SchedulingDecision add(RegionInfo region, int voters) {
      int[] others = schedulingPlan.storesOf(region, null);
      int target = search(region, others, 0, /* strictly= */ false);
      if (target < 0) {
        return SchedulingDecision.nothing(() -> "a replica is missing, but no store accepts one: "
            + OperatorBuilder.whyNoTarget(
                schedulingPlan, scheduleConfig, isolation, others, region));
      }
      StoreId store = schedulingPlan.store(target).id();
      boolean awaitsSecond = changesByTwo(voters)
          && IntStream.range(0, schedulingPlan.storeCount())
              .anyMatch(second -> second != target
                  && OperatorBuilder.couldVote(schedulingPlan, isolation, others, region, second));
      return planned(
          region,
          awaitsSecond ? List.of(new Step.AddLearner(store, 0)) : OperatorBuilder.add(store),
          "a replica is missing");
    }

    /**
     * Moves a replica that must leave its store. While it works, it waits for a store that keeps
     * the region's spread, and for an emptier store rather than filling one that has its share.
     */
    private SchedulingDecision drain(RegionInfo region, Peer old, String reason) {
      int[] others = schedulingPlan.storesOf(region, old);
      int target = search(region, others, 0, /* strictly= */ false);
      if (target >= 0 && isOn(old, StoreView::isUp)) {
        double spread = isolation.score(target, others);
        boolean spreadsLess =
            spread < isolation.score(schedulingPlan.view().indexOf(old.store()), others);
        for (int store = 0; store < schedulingPlan.storeCount(); store++) {
          double score = isolation.score(store, others);
          if (OperatorBuilder.couldVote(schedulingPlan, isolation, others, region, store)
              && (score > spread
                  ? spreadsLess
                  : score == spread && savesAMove(region, store, target))) {
            return waitFor(store, old + " is " + reason);
          }
        }
      }
      return replace(region, old, reason, target);
    }

    /**
     * Returns whether balancing would pass the region's bytes on from the target to the busy store.
     */
    private boolean savesAMove(RegionInfo region, int busy, int target) {
      StoreView emptier = schedulingPlan.store(busy);
      StoreView fuller = schedulingPlan.store(target);
      StoreFilterReason refusal = StoreFilterReason.ofTarget(emptier, scheduleConfig);
      return CopySlots.neededBy(region) > 0
          && (refusal == null || refusal == StoreFilterReason.ADD_LIMIT)
          && fuller.tally().bytes() + region.approximateBytes() > share
          && BalanceRegions.score(fuller, scheduleConfig)
                  - BalanceRegions.score(emptier, scheduleConfig)
              > 2.0 * region.approximateBytes();
    }

    private SchedulingDecision waitFor(int store, String reason) {
      StoreView awaited = schedulingPlan.store(store);
      StoreFilterReason refusal = StoreFilterReason.ofTarget(awaited, scheduleConfig);
      return SchedulingDecision.nothing(() -> reason + ", and waits for store " + awaited.id()
          + ": " + (refusal == null ? "it is busy with other regions" : refusal.words()));
    }

    private SchedulingDecision replace(RegionInfo region, Peer old, String reason) {
      int[] others = schedulingPlan.storesOf(region, old);
      return replace(region, old, reason, search(region, others, 0, /* strictly= */ false));
    }

    private SchedulingDecision replace(RegionInfo region, Peer old, String reason, int target) {
      int[] others = schedulingPlan.storesOf(region, old);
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
          region,
          OperatorBuilder.remove(schedulingPlan, region, List.of(peer)),
          peer + " is " + reason);
    }

    /** Removes a voter above max-replicas, and with it a second one if two are to go at once. */
    private SchedulingDecision shrink(RegionInfo region, Peer first, int voters, String reason) {
      if (!changesByTwo(voters)) {
        return drop(region, first, reason);
      }
      Peer second = surplus(region, first);
      return planned(
          region,
          OperatorBuilder.remove(schedulingPlan, region, List.of(first, second)),
          first + " is " + reason + ", and " + second + " is removed with it");
    }

    /**
     * Returns the next voter to remove: one that does not respond, or else one near the others. A
     * draining one that is alone in its zone stays, and is moved later.
     */
    private Peer surplus(RegionInfo region, @Nullable Peer leaving) {
      int[] stores = schedulingPlan.storesOf(region, leaving);
      return voters(region)
          .filter(peer -> !peer.equals(leaving))
          .min(Comparator.comparing((Peer peer) -> responds(region, peer))
              .thenComparingDouble(peer -> distance(peer, stores))
              .thenComparing(byUse(region, leaving)))
          .orElseThrow();
    }

    private double distance(Peer peer, int[] stores) {
      int store = schedulingPlan.view().indexOf(peer.store());
      return store < 0 ? -1 : isolation.score(store, stores);
    }

    private boolean responds(RegionInfo region, Peer peer) {
      return isOn(peer, StoreView::isUp)
          && !region.health().downSince().containsKey(peer.replica())
          && !isCorrupt(region, peer);
    }

    private static Stream<Peer> voters(RegionInfo region) {
      return region.descriptor().peers().stream().filter(peer -> peer.role() == PeerRole.VOTER);
    }

    /**
     * Orders voters from the least useful on: on a store with problems, close to the others, or on
     * a full store.
     */
    private Comparator<Peer> byUse(RegionInfo region, @Nullable Peer leaving) {
      int[] stores = schedulingPlan.storesOf(region, leaving);
      return (one, other) -> compareUse(stores, one, other);
    }

    private int compareUse(int[] stores, Peer one, Peer other) {
      int left = schedulingPlan.view().indexOf(one.store());
      int right = schedulingPlan.view().indexOf(other.store());
      if (left < 0 || right < 0 || unhealthy[left] != unhealthy[right]) {
        return Boolean.compare(right < 0 || unhealthy[right], left < 0 || unhealthy[left]);
      }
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
