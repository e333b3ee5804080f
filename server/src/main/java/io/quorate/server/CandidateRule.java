package io.quorate.server;

import io.quorate.model.ServerMembers;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.server.ServerIdentity.Placement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides how the PD member of an admitted server enters and leaves its group. Pure.
 *
 * @param listed by a leader that has confirmed its leadership
 * @param records of the servers
 * @param self peer address of the server
 */
record CandidateRule(List<MemberStatus> listed, AdmissionRule records, String self) {
  private static final Set<Role> IN_GROUP = Set.of(Role.LEADER, Role.VOTER, Role.LEARNER);

  /** Returns the voters and learners of the group. */
  List<MemberStatus> members() {
    return listed.stream()
        .filter(
            member -> ServerMembers.isInGroup(member) && !member.getAddress().isEmpty())
        .toList();
  }

  /** Returns the identity that follows the listed group. */
  ServerIdentity follow(ServerIdentity before) {
    long id = before.placementId();
    Placement next = next(before.placement(), role(id));
    if (next == Placement.JOINED
        && before.placement() == Placement.CANDIDATE
        && predecessor(id).isPresent()) {
      next = Placement.CANDIDATE;
    }
    return before
        .withMembers(members().stream()
            .collect(Collectors.toMap(MemberStatus::getMemberId, MemberStatus::getAddress)))
        .withPlacement(next, next == Placement.NONE ? 0 : id);
  }

  /**
   * Returns the member whose directory was lost at this address. It counts for the majority until
   * it is removed.
   */
  Optional<Long> predecessor(long id) {
    return members().stream()
        .filter(member -> member.getAddress().equals(self) && !member.getUp())
        .map(MemberStatus::getMemberId)
        .filter(other -> other != id && !records.hasPlacement(other))
        .findFirst();
  }

  Role role(long id) {
    return listed.stream()
        .filter(member -> member.getMemberId() == id)
        .map(MemberStatus::getRole)
        .findFirst()
        .orElse(Role.WAITING);
  }

  private static Placement next(Placement current, Role role) {
    if (current != Placement.CANDIDATE) {
      return IN_GROUP.contains(role) ? current : Placement.NONE;
    }
    return switch (role) {
      case LEADER, VOTER -> Placement.JOINED;
      case REMOVED -> Placement.NONE;
      default -> current;
    };
  }
}
