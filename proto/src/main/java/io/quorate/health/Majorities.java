package io.quorate.health;

import io.quorate.model.ServerMembers;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Counts the voters that each Raft group can spare: every region, and the PD group. Valid while the
 * totals of the regions do not change.
 */
public final class Majorities {
  private final Stores stores;
  private final RegionTotals regions;
  private final VoterGroup placement;

  Majorities(Stores stores, List<MemberStatus> members, RegionTotals regions) {
    this.stores = stores;
    this.regions = regions;
    List<MemberStatus> voters = members.stream().filter(ServerMembers::isVoter).toList();
    this.placement = new VoterGroup(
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
  }

  VoterGroup placement() {
    return placement;
  }

  /**
   * Returns how many further processes may fail, whichever they are, without the loss of a
   * majority.
   */
  public int failuresSurvived() {
    int spare = regions.leastSpare();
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
    SortedSet<Long> needing = regions.dependents(member.getStoreId());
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
    SortedSet<Long> failing = regions
        .groups()
        .filter(region -> !region.survivesRemovalOf(store))
        .filter(region -> !(movable && region.voters().size() == 1))
        .map(VoterGroup::id)
        .collect(Collectors.toCollection(TreeSet::new));
    return failing.isEmpty() ? "" : withoutMajority(failing);
  }

  private static String withoutMajority(SortedSet<Long> regions) {
    return (regions.size() == 1
            ? "region " + regions.first() + " has"
            : regions.size() + " regions, such as " + regions.first() + ", have")
        + " no majority without it";
  }
}
