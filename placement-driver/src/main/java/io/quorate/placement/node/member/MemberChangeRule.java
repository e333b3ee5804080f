package io.quorate.placement.node.member;

import io.quorate.api.Internal;
import io.quorate.health.PlacementVoters;
import io.quorate.model.ServerMembers;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.ServerMember;
import io.quorate.raft.MembershipChange.Kind;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next step of adding or removing a PD member. A new member must be running before it
 * is added, and copies the log as a learner before it votes. No step leaves the group without a
 * live majority. Pure.
 *
 * @param members as the leader sees them
 * @param featureLevel of the cluster
 * @hidden
 */
@Internal
public record MemberChangeRule(List<MemberStatus> members, long featureLevel) {

  /** What the leader does next. */
  public sealed interface Step {
    record Done() implements Step {}

    record Refuse(String reason) implements Step {}

    record Wait(String reason) implements Step {}

    record Change(Kind kind) implements Step {}

    /** The leader is to be removed, so another voter must lead first. */
    record TransferLeadership() implements Step {}
  }

  public MemberChangeRule {
    members = List.copyOf(members);
  }

  /**
   * Returns the next step of adding a member.
   *
   * @param server role of the server in which the member runs; a separate process is a voter
   */
  public Step add(long id, ServerMember.Role server) {
    Step step = add(id);
    return switch (server) {
      case VOTER -> step;
      case LEARNER ->
        step.equals(new Step.Change(Kind.PROMOTE))
            ? new Step.Wait(
                "the server of PD member " + id + " is a learner: run 'etcdctl member promote'")
            : step;
      case LEAVING, REPLACED, REMOVED, UNRECOGNIZED ->
        new Step.Refuse("the server of PD member " + id + " is removed from the cluster");
    };
  }

  Step add(long id) {
    Optional<MemberStatus> found = find(id);
    if (found.isPresent() && ServerMembers.isVoter(found.get())) {
      return new Step.Done();
    }
    if (found.isPresent() && found.get().getRole() == Role.REMOVED) {
      return new Step.Refuse("PD member " + id
          + " was removed, and ids are not reused: start it with a new --id and a new --data-dir");
    }
    if (found.isEmpty() || !found.get().getUp()) {
      return new Step.Wait(
          "PD member " + id
              + " has not contacted the leader: start it with --join, a new --data-dir, and the members and itself in --peers");
    }
    if (found.get().getFeatureLevel() < featureLevel) {
      return new Step.Refuse(
          "the cluster has feature level " + featureLevel + ", PD member " + id + " supports "
              + found.get().getFeatureLevel() + ": start it with the version that the others run");
    }
    if (voters().size() >= PlacementVoters.MAX_VOTERS) {
      return new Step.Refuse(
          "the PD group has " + PlacementVoters.MAX_VOTERS + " voters: remove one first");
    }
    return new Step.Change(found.get().getRole() == Role.LEARNER ? Kind.PROMOTE : Kind.ADD_LEARNER);
  }

  public Step remove(long id) {
    Optional<MemberStatus> found = find(id).filter(member -> ServerMembers.isInGroup(member));
    if (found.isEmpty()) {
      return new Step.Done();
    }
    List<MemberStatus> rest =
        voters().stream().filter(voter -> voter.getMemberId() != id).toList();
    if (rest.isEmpty()) {
      return new Step.Refuse("PD member " + id + " is the only voter: add another one first");
    }
    List<Long> down = rest.stream()
        .filter(voter -> !voter.getUp())
        .map(MemberStatus::getMemberId)
        .toList();
    if (rest.size() - down.size() <= rest.size() / 2) {
      return new Step.Refuse("without PD member " + id
          + " the group has no majority: start or remove the members " + down + " first");
    }
    return found.get().getRole() == Role.LEADER
        ? new Step.TransferLeadership()
        : new Step.Change(Kind.REMOVE);
  }

  private Optional<MemberStatus> find(long id) {
    return members.stream().filter(member -> member.getMemberId() == id).findFirst();
  }

  private List<MemberStatus> voters() {
    return members.stream().filter(ServerMembers::isVoter).toList();
  }
}
