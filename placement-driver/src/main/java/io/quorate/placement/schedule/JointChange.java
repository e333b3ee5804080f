package io.quorate.placement.schedule;

import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.PlacementCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Orders consecutive promotions and removals of an operator as one change, so that the voters
 * between them never decide. A leader below feature level 14 makes only the first, and the others
 * are ordered again. Stateless.
 */
final class JointChange {
  private JointChange() {}

  /** Returns the command for the first of the remaining steps; empty if it has to wait. */
  static Optional<PlacementCommand> order(List<Step> remaining, RegionInfo region) {
    Step first = remaining.get(0);
    List<Step> joint = steps(remaining);
    List<Peer> staying = region.descriptor().peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER && !joint.contains(new Step.Remove(peer)))
        .toList();
    if (joint.size() < 2 || staying.isEmpty()) {
      // The only voter can pass the leadership only to the new one.
      return first.order(region);
    }
    Peer leader = region.leader().orElseThrow();
    if (staying.stream().noneMatch(peer -> OperatorBuilder.leads(region, peer))) {
      return staying.stream()
          .filter(peer -> isWell(region, peer))
          .findFirst()
          .flatMap(next -> new Step.TransferLeader(leader.store(), next.store()).order(region));
    }
    // A new leader refuses a learner that has not answered it yet.
    boolean waits = region.descriptor().peers().stream()
        .anyMatch(peer -> joint.contains(new Step.Promote(peer.store())) && !isWell(region, peer));
    return waits
        ? Optional.empty()
        : first.order(region).map(order -> with(order, joint.subList(1, joint.size()), region));
  }

  /** Returns whether the leader would refuse the change, since its voters have no majority. */
  static boolean losesMajority(List<Step> remaining, RegionInfo region, Predicate<StoreId> silent) {
    List<Peer> before = region.descriptor().peers();
    List<Peer> after = before;
    for (Step step : steps(remaining)) {
      after = step.after(after);
    }
    return hasMajority(before, silent) && !hasMajority(after, silent);
  }

  private static boolean hasMajority(List<Peer> peers, Predicate<StoreId> silent) {
    List<StoreId> voters = peers.stream()
        .filter(peer -> peer.role() == PeerRole.VOTER)
        .map(Peer::store)
        .toList();
    return 2 * voters.stream().filter(silent).count() < voters.size();
  }

  /** Returns the steps of the next change; none if the first is no promotion or removal. */
  static List<Step> steps(List<Step> remaining) {
    return remaining.stream()
        .takeWhile(step -> step instanceof Step.Promote || step instanceof Step.Remove)
        .toList();
  }

  private static boolean isWell(RegionInfo region, Peer peer) {
    return !region.health().downSince().containsKey(peer.replica())
        && !region.health().pending().contains(peer.replica());
  }

  private static PlacementCommand with(
      PlacementCommand first, List<Step> further, RegionInfo region) {
    PlacementCommand.ChangePeer.Builder change = first.getChangePeer().toBuilder();
    for (Peer peer : region.descriptor().peers()) {
      if (further.contains(new Step.Promote(peer.store()))) {
        change.addAlsoPromoted(Wire.peer(peer));
      } else if (further.contains(new Step.Remove(peer))) {
        change.addAlsoRemoved(Wire.peer(peer));
      }
    }
    return first.toBuilder().setChangePeer(change).build();
  }
}
