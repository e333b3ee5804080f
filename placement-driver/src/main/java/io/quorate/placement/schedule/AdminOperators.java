package io.quorate.placement.schedule;

import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Creates the operators that administrators request, and checks the requests against the known
 * regions. Stateless.
 */
public final class AdminOperators {
  private static final String BY = "operator";

  private AdminOperators() {}

  /** Either the operator or the reason for its rejection. */
  public record Order(Optional<Operator> operator, Optional<String> refusal) {
    public static Order refused(String reason) {
      return new Order(Optional.empty(), Optional.of(reason));
    }

    private static Order of(RegionInfo region, List<Step> steps) {
      return new Order(
          Optional.of(new Operator(
              BY, Operator.Kind.ADMIN, region, steps, "requested by an administrator")),
          Optional.empty());
    }
  }

  /**
   * Splits the region at the keys.
   *
   * @param keys ascending, each within the region; empty: split in the middle of the data
   */
  public static Order split(RegionInfo region, List<Bytes> keys) {
    if (region.leader().isEmpty()) {
      return leaderless(region);
    }
    for (Bytes key : keys) {
      if (region.descriptor().range().contains(key)
          && !NamespaceKeys.maySplit(region.descriptor().range(), key)) {
        return Order.refused("key '" + key + "' is reserved for namespaces");
      }
      if (!region.descriptor().range().contains(key)
          || key.equals(region.descriptor().range().start())) {
        return Order.refused("key '" + key + "' is not inside region "
            + region.descriptor().id() + ", or it is already the region's start key");
      }
    }
    return Order.of(region, List.of(new Step.Split(keys, region.descriptor().epoch())));
  }

  /**
   * Finds two neighbours by the id of one or both of them.
   *
   * @param left 0: the left neighbour of the right region
   * @param right 0: the right neighbour of the left region
   * @return the left and the right region; empty if there are no such neighbours
   */
  public static Optional<List<RegionInfo>> neighbours(ClusterView view, long left, long right) {
    for (int i = 0; i + 1 < view.regionCount(); i++) {
      RegionInfo one = view.region(i);
      RegionInfo other = view.region(i + 1);
      if ((left == 0 || one.descriptor().id().value() == left)
          && (right == 0 || other.descriptor().id().value() == right)
          && left + right != 0) {
        return Optional.of(List.of(one, other));
      }
    }
    return Optional.empty();
  }

  /**
   * Merges the right region into the left one. If their stores differ, the left region's replicas
   * first move to the stores of the right region.
   */
  public static Order merge(
      ClusterView view, ScheduleConfig scheduleConfig, RegionInfo left, RegionInfo right) {
    if (left.leader().isEmpty() || right.leader().isEmpty()) {
      return leaderless(left.leader().isEmpty() ? left : right);
    }
    if (!left.descriptor().range().end().equals(right.descriptor().range().start())) {
      return Order.refused("regions " + left.descriptor().id() + " and "
          + right.descriptor().id() + " are not adjacent");
    }
    if (!NamespaceKeys.mayMerge(left.descriptor().range(), right.descriptor().range())) {
      return Order.refused("the regions belong to different namespaces");
    }
    for (RegionInfo one : List.of(left, right)) {
      if (one.descriptor().peers().stream().anyMatch(peer -> peer.role() != PeerRole.VOTER)) {
        return Order.refused("region " + one.descriptor().id()
            + " has a learner that must be promoted or removed first: "
            + one.descriptor().peers());
      }
    }
    List<Step> steps = new ArrayList<>();
    if (!stores(left).equals(stores(right))) {
      steps.addAll(MergeChecker.align(new SchedulingPlan(view), scheduleConfig, left, right));
      if (steps.isEmpty()) {
        return Order.refused("region " + left.descriptor().id() + " is on stores " + stores(left)
            + ", region " + right.descriptor().id() + " on " + stores(right)
            + ", and one of these stores accepts no replicas at the moment");
      }
    }
    steps.add(new Step.Merge(right.descriptor()));
    return Order.of(left, steps);
  }

  private static Set<StoreId> stores(RegionInfo region) {
    return region.descriptor().peers().stream()
        .map(Peer::store)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** Transfers the leadership to the replica on this store. */
  public static Order transfer(RegionInfo region, StoreId to) {
    Optional<Peer> leader = region.leader();
    if (leader.isEmpty()) {
      return leaderless(region);
    }
    Optional<Peer> successor = region.descriptor().peerOn(to);
    if (successor.isEmpty() || successor.get().role() != PeerRole.VOTER) {
      return Order.refused("region " + region.descriptor().id() + " has no voter on store " + to
          + ": " + region.descriptor().peers());
    }
    if (leader.get().store().equals(to)) {
      return Order.refused(
          "store " + to + " already leads region " + region.descriptor().id());
    }
    return Order.of(region, List.of(new Step.TransferLeader(leader.get().store(), to)));
  }

  /** Moves the region's replica from one store to another. */
  public static Order move(ClusterView view, RegionInfo region, StoreId from, StoreId to) {
    Optional<Peer> old = region.descriptor().peerOn(from);
    if (region.leader().isEmpty()) {
      return leaderless(region);
    }
    if (old.isEmpty()) {
      return Order.refused("region " + region.descriptor().id() + " has no replica on store " + from
          + ": " + region.descriptor().peers());
    }
    Optional<StoreView> target = view.store(to);
    if (target.isEmpty()
        || !target.get().isUp()
        || region.descriptor().peerOn(to).isPresent()) {
      return Order.refused("store " + to + " is not up, or already holds a replica of region "
          + region.descriptor().id());
    }
    return Order.of(
        region, OperatorBuilder.replace(new SchedulingPlan(view), region, old.get(), to));
  }

  private static Order leaderless(RegionInfo region) {
    return Order.refused(
        "no heartbeat from the leader of region " + region.descriptor().id() + " was received");
  }
}
