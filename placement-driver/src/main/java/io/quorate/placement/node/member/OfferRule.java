package io.quorate.placement.node.member;

import io.quorate.api.Internal;
import io.quorate.health.PlacementVoters;
import io.quorate.model.Protocol;
import io.quorate.model.ServerMembers;
import io.quorate.placement.node.member.MemberChangeRule.Step;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.PlacementOffer;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.MembershipChange.Kind;
import io.quorate.raft.ReplicaId;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next step for the PD that an invited server offers. Pure.
 *
 * @param cluster as PD's leader lists it
 * @hidden
 */
@Internal
public record OfferRule(ListStoresResponse cluster) {
  /**
   * What the leader does.
   *
   * @param changes take effect together; none if it waits
   * @param transfersLeadership whether the leader is to be replaced, so that another voter must
   *     lead
   */
  public record Decision(List<MembershipChange> changes, boolean transfersLeadership) {}

  public Decision decide(PlacementOffer offer) {
    long id = offer.getPlacementId();
    List<MemberStatus> members = cluster.getPlacementMembersList();
    PlacementVoters voters = new PlacementVoters(cluster);
    Optional<Long> store = voters.invitedStore(id, offer.getInvitation());
    if (store.isEmpty()) {
      boolean withdrawn = offer.getInvitation() == 0
          && members.stream()
              .anyMatch(pd -> pd.getMemberId() == id && pd.getRole() == Role.LEARNER);
      return withdrawn ? apply(change(Kind.REMOVE, id)) : apply();
    }
    Optional<MemberStatus> displaced = voters.displacedBy(store.get());
    List<MemberStatus> others =
        members.stream().filter(pd -> !displaced.equals(Optional.of(pd))).toList();
    if (!(new MemberChangeRule(others, Protocol.FEATURE_LEVEL_MIN).add(id)
        instanceof Step.Change step)) {
      return apply();
    }
    if (step.kind() != Kind.PROMOTE
        || displaced.isEmpty()
        || others.stream().noneMatch(ServerMembers::isVoter)) {
      return apply(change(step.kind(), id));
    }
    return displaced.get().getRole() == Role.LEADER
        ? new Decision(List.of(), /* transfersLeadership= */ true)
        : apply(change(Kind.PROMOTE, id), change(Kind.REMOVE, displaced.get().getMemberId()));
  }

  private static Decision apply(MembershipChange... changes) {
    return new Decision(List.of(changes), /* transfersLeadership= */ false);
  }

  private static MembershipChange change(Kind kind, long id) {
    return new MembershipChange(kind, new ReplicaId(id, id));
  }
}
