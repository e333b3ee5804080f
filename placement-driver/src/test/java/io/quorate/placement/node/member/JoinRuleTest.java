package io.quorate.placement.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.placement.node.member.JoinRule.Report;
import io.quorate.placement.node.member.JoinRule.Step;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JoinRuleTest {
  private static final Report EMPTY = new Report(false, 1, 0, 1, Set.of(), Set.of());
  private static final JoinRule OF_THREE = new JoinRule(1, 3, /* rejoin= */ false);
  private static final JoinRule REJOINING = new JoinRule(1, 3, /* rejoin= */ true);

  private static Report voter(long term, long logTerm, long logIndex, Long... knownVoters) {
    return new Report(true, term, logTerm, logIndex, Set.of(knownVoters), Set.of());
  }

  @Test
  void majorityOfEmptyMembersCreatesTheGroup() {
    assertThat(OF_THREE.decide(EMPTY, Map.of())).isEqualTo(new Step.Wait());
    assertThat(OF_THREE.decide(EMPTY, Map.of(2L, EMPTY))).isEqualTo(new Step.Vote());
    assertThat(new JoinRule(1, 5, false).decide(EMPTY, Map.of(2L, EMPTY)))
        .isEqualTo(new Step.Wait());
  }

  @Test
  void noGroupIsCreatedBesideAnExistingOne() {
    assertThat(OF_THREE.decide(EMPTY, Map.of(2L, EMPTY, 3L, voter(2, 2, 9))))
        .isEqualTo(new Step.Wait());
    assertThat(OF_THREE.decide(new Report(false, 2, 2, 5, Set.of(), Set.of()), Map.of(2L, EMPTY)))
        .isEqualTo(new Step.Wait());
    assertThat(REJOINING.decide(EMPTY, Map.of(2L, EMPTY, 3L, EMPTY))).isEqualTo(new Step.Wait());
  }

  @Test
  void formerVoterIsRefusedUnlessItRejoins() {
    Map<Long, Report> others = Map.of(2L, voter(4, 4, 20), 3L, voter(4, 4, 19, 1L));

    assertThat(OF_THREE.decide(EMPTY, others)).isEqualTo(new Step.Refuse(3));
    assertThat(REJOINING.decide(EMPTY, others)).isEqualTo(new Step.CatchUp(4, 20));
  }

  @Test
  void reportsMustIntersectEveryMajorityThatIncludedTheMember() {
    Report voter = voter(4, 4, 20);
    JoinRule ofFive = new JoinRule(1, 5, true);

    assertThat(OF_THREE.decide(EMPTY, Map.of(2L, voter))).isEqualTo(new Step.Wait());
    assertThat(ofFive.decide(EMPTY, Map.of(2L, voter, 3L, voter, 4L, EMPTY)))
        .isEqualTo(new Step.Wait());
    assertThat(ofFive.decide(EMPTY, Map.of(2L, voter, 3L, voter, 4L, voter)))
        .isEqualTo(new Step.CatchUp(4, 20));
  }

  @Test
  void memberNeedsAnEntryOfTheHighestTermInWhichItMayHaveVoted() {
    assertThat(REJOINING.decide(EMPTY, Map.of(2L, voter(4, 4, 20), 3L, voter(5, 4, 20))))
        .isEqualTo(new Step.CatchUp(5, 0));

    Step.CatchUp target = new Step.CatchUp(5, 20);
    assertThat(target.isReachedBy(voter(5, 4, 30))).isFalse();
    assertThat(target.isReachedBy(voter(5, 5, 19))).isFalse();
    assertThat(target.isReachedBy(voter(5, 5, 20))).isTrue();
    assertThat(target.isReachedBy(voter(6, 6, 18))).isTrue();
  }

  private static Report leader(long term, Set<Long> currentVoters, Long... knownVoters) {
    return new Report(true, term, term, 20, Set.of(knownVoters), currentVoters);
  }

  @Test
  void newMemberNeedsOnlyTheLeaderAndARemovedOneStaysOut() {
    assertThat(REJOINING.decide(EMPTY, Map.of(2L, leader(4, Set.of(2L)))))
        .isEqualTo(new Step.Vote());
    assertThat(REJOINING.decide(EMPTY, Map.of(2L, leader(4, Set.of(2L), 1L))))
        .isEqualTo(new Step.Removed());
  }

  @Test
  void deposedLeaderDoesNotMakeAVoterNew() {
    Map<Long, Report> others =
        Map.of(2L, leader(4, Set.of(2L, 3L)), 3L, leader(5, Set.of(1L, 2L, 3L), 1L));

    assertThat(REJOINING.decide(EMPTY, others)).isEqualTo(new Step.CatchUp(5, 20));
  }

  @Test
  void oneOfTwoVotersCannotRejoin() {
    assertThat(new JoinRule(1, 2, true).decide(EMPTY, Map.of(2L, voter(4, 4, 20, 1L))))
        .isEqualTo(new Step.Refuse(2));
  }
}
