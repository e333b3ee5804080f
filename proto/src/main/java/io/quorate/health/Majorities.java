package io.quorate.health;

import io.quorate.model.Peer;
import io.quorate.model.ServerMembers;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Counts the voters that each Raft group can spare: every region, and the PD group. Immutable. */
public final class Majorities {
  private final Stores stores;
  private final List<Group> regions;
  private final Group placement;

  /** By store: the regions that have no majority without it. */
  private final Map<Long, List<Long>> dependents = new HashMap<>();

  /**
   * The voters of a Raft group, as ids of stores or of PD members.
   *
   * @param reliable those that run and have caught up
   * @param joining others that run, and may be promoted before the next evaluation
   */
  private record Group(long id, List<Long> voters, List<Long> reliable, List<Long> joining) {
    /** Negative if the reliable voters are no majority. */
    int spare() {
      return reliable.size() - (voters.size() / 2 + 1);
    }

    boolean needs(long voter) {
      if (joining.contains(voter)) {
        // An odd number of voters needs a larger majority after a promotion.
        return spare() == 0 && voters.size() % 2 == 1;
      }
      return voters.contains(voter) && spare() < (reliable.contains(voter) ? 1 : 0);
    }

    /** Returns whether the others are a majority of the group without this voter. */
    boolean survivesRemovalOf(long voter) {
      int others = reliable.size() - (reliable.contains(voter) ? 1 : 0);
      return !voters.contains(voter) || others > (voters.size() - 1) / 2;
    }
  }

  Majorities(
      Stores stores, ReplicaShares shares, List<MemberStatus> members, List<RegionState> states) {
    this.stores = stores;
    this.regions =
        states.stream().map(region -> group(region, shares.awaited(region))).toList();
    List<MemberStatus> voters = members.stream().filter(ServerMembers::isVoter).toList();
    this.placement = new Group(
        0,
        voters.stream().map(MemberStatus::getMemberId).toList(),
        voters.stream()
            .filter(member -> member.getUp() && !stores.isEndingAt(member.getAddress()))
            .map(MemberStatus::getMemberId)
            .toList(),
        members.stream()
            .filter(member -> member.getUp() && member.getRole() == MemberStatus.Role.LEARNER)
            .map(MemberStatus::getMemberId)
            .toList());
    for (Group region : regions) {
      Stream.concat(region.voters().stream(), region.joining().stream())
          .filter(region::needs)
          .forEach(store ->
              dependents.computeIfAbsent(store, any -> new ArrayList<>()).add(region.id()));
    }
  }

  /** The last report of a region without a leader does not say which replicas have caught up. */
  private Group group(RegionState region, List<Long> awaited) {
    List<Peer> voters = region.voters();
    List<Long> voting = voters.stream().map(peer -> peer.store().value()).toList();
    Stream<Long> holding =
        region.descriptor().peers().stream().map(peer -> peer.store().value());
    return new Group(
        region.descriptor().id().value(),
        voting,
        voters.stream()
            .filter(peer -> region.led() && region.isCaughtUp(peer))
            .map(peer -> peer.store().value())
            .filter(stores::isReliable)
            .toList(),
        Stream.concat(holding, awaited.stream())
            .filter(store -> !voting.contains(store) && stores.isRunning(store))
            .filter(store -> stores.role(store) != ServerMember.Role.LEARNER)
            .distinct()
            .toList());
  }

  /**
   * Returns how many further processes may fail, whichever they are, without the loss of a
   * majority.
   */
  public int failuresSurvived() {
    int spare = regions.stream().mapToInt(Group::spare).min().orElse(0);
    return Math.max(0, placement.voters().isEmpty() ? spare : Math.min(spare, placement.spare()));
  }

  /**
   * Returns why the process of a member must not be stopped now; empty if all majorities remain.
   */
  public String stopRefusal(ServerMember member) {
    boolean staysLearner = member.getRole() == ServerMember.Role.LEARNER
        && placement.joining().contains(member.getPlacementId());
    if (!staysLearner && placement.needs(member.getPlacementId())) {
      return "the placement drivers have no majority without it: "
          + placement.reliable().size() + " of " + placement.voters().size() + " vote";
    }
    List<Long> needing = dependents.getOrDefault(member.getStoreId(), List.of());
    return needing.isEmpty() ? "" : withoutMajority(needing);
  }

  /**
   * Returns why a member must not be removed from the cluster now; empty if the remaining voters
   * have their majorities.
   */
  public String removalRefusal(ServerMember member) {
    if (!placement.survivesRemovalOf(member.getPlacementId())) {
      return "the other placement drivers would have no majority";
    }
    long store = member.getStoreId();
    boolean movable = stores.isReliable(store)
        && stores.ids().stream()
            .anyMatch(other -> other != store
                && stores.isInService(other)
                && stores.isReliable(other)
                && stores.role(other) == ServerMember.Role.VOTER);
    List<Long> failing = regions.stream()
        .filter(region -> !region.survivesRemovalOf(store))
        .filter(region -> !(movable && region.voters().size() == 1))
        .map(Group::id)
        .toList();
    return failing.isEmpty() ? "" : withoutMajority(failing);
  }

  private static String withoutMajority(List<Long> regions) {
    return (regions.size() == 1
            ? "region " + regions.get(0) + " has"
            : regions.size() + " regions, such as " + regions.get(0) + ", have")
        + " no majority without it";
  }
}
