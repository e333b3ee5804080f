package io.quorate.server;

import io.quorate.model.ServerMembers;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.PlacementPlan;
import io.quorate.server.ServerIdentity.Placement;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides how the PD member of an admitted server enters and leaves its group. Pure.
 *
 * @param listed by a leader that has confirmed its leadership
 */
record CandidateRule(List<MemberStatus> listed) {
  private static final Set<Role> IN_GROUP = Set.of(Role.LEADER, Role.VOTER, Role.LEARNER);

  /** Returns the voters and learners of the group. */
  List<MemberStatus> members() {
    return listed.stream()
        .filter(
            member -> ServerMembers.isInGroup(member) && !member.getAddress().isEmpty())
        .toList();
  }

  /** Returns the number of the server's invitation in a response to its refresh; 0 without one. */
  static long invitationIn(ChangeServerResponse response) {
    PlacementPlan plan = response.getTable().getPlacement();
    return response.hasMember()
            && plan.getInvitedStore() == response.getMember().getStoreId()
        ? plan.getInvitation()
        : 0;
  }

  /**
   * Returns the identity that follows the listed group.
   *
   * @param invited as the leader said before it listed the group. An invitation also ends with the
   *     promotion, which the list then shows
   * @param newId for a PD member that this server starts
   */
  ServerIdentity follow(ServerIdentity before, boolean invited, long newId) {
    long id = before.placement() == Placement.NONE ? newId : before.placementId();
    Placement next = next(before.placement(), role(id), invited);
    return before
        .withMembers(members().stream()
            .collect(Collectors.toMap(MemberStatus::getMemberId, MemberStatus::getAddress)))
        .withPlacement(next, next == Placement.NONE ? 0 : id);
  }

  Role role(long id) {
    return listed.stream()
        .filter(member -> member.getMemberId() == id)
        .map(MemberStatus::getRole)
        .findFirst()
        .orElse(Role.WAITING);
  }

  private static Placement next(Placement current, Role role, boolean invited) {
    boolean votes = role == Role.LEADER || role == Role.VOTER;
    return switch (current) {
      case NONE -> invited ? Placement.INVITED : current;
      case INITIAL, JOINED -> IN_GROUP.contains(role) ? current : Placement.NONE;
      case INVITED -> {
        // A learner may be promoted at any moment, so it runs until it has been removed.
        boolean wanted = invited || role == Role.LEARNER;
        yield votes ? Placement.JOINED : wanted && role != Role.REMOVED ? current : Placement.NONE;
      }
    };
  }
}
