package io.quorate.placement.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.placement.node.member.MemberChangeRule.Step;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.raft.MembershipChange.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberChangeRuleTest {
  private static final int LEVEL = 6;

  private static MemberStatus up(long id, Role role) {
    return MemberStatus.newBuilder()
        .setMemberId(id)
        .setRole(role)
        .setUp(true)
        .setFeatureLevel(LEVEL)
        .build();
  }

  private static MemberStatus down(long id, Role role) {
    return MemberStatus.newBuilder().setMemberId(id).setRole(role).build();
  }

  /** Member 1 is the leader. */
  private static MemberChangeRule group(MemberStatus... others) {
    List<MemberStatus> members = new ArrayList<>(List.of(others));
    members.add(up(1, Role.LEADER));
    return new MemberChangeRule(members, LEVEL);
  }

  @Test
  void newMemberMustRunAndIsALearnerFirst() {
    assertThat(group().add(2)).isInstanceOf(Step.Wait.class);
    assertThat(group(up(2, Role.WAITING)).add(2)).isEqualTo(new Step.Change(Kind.ADD_LEARNER));
    assertThat(group(down(2, Role.LEARNER)).add(2)).isInstanceOf(Step.Wait.class);
    assertThat(group(up(2, Role.LEARNER)).add(2)).isEqualTo(new Step.Change(Kind.PROMOTE));
    assertThat(group(up(2, Role.VOTER)).add(2)).isEqualTo(new Step.Done());
  }

  @Test
  void removedIdsAndOlderVersionsAreNotAdded() {
    MemberStatus older =
        up(2, Role.WAITING).toBuilder().setFeatureLevel(LEVEL - 1).build();

    assertThat(group(up(2, Role.REMOVED)).add(2)).isInstanceOf(Step.Refuse.class);
    assertThat(group(older).add(2)).isInstanceOf(Step.Refuse.class);
  }

  @Test
  void removalKeepsALiveMajority() {
    MemberChangeRule oneDown = group(up(2, Role.VOTER), down(3, Role.VOTER));

    assertThat(oneDown.remove(2)).isInstanceOf(Step.Refuse.class);
    assertThat(oneDown.remove(1)).isInstanceOf(Step.Refuse.class);
    assertThat(oneDown.remove(3)).isEqualTo(new Step.Change(Kind.REMOVE));
    assertThat(group(up(2, Role.LEARNER)).remove(1)).isInstanceOf(Step.Refuse.class);
    assertThat(group(down(2, Role.LEARNER)).remove(2)).isEqualTo(new Step.Change(Kind.REMOVE));
  }

  @Test
  void leaderDoesNotRemoveItself() {
    assertThat(group(up(2, Role.VOTER)).remove(1)).isEqualTo(new Step.TransferLeadership());
    assertThat(group(up(2, Role.REMOVED)).remove(2)).isEqualTo(new Step.Done());
  }
}
