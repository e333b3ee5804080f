package io.quorate.raft.host.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.election.CampaignOrder.Step;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CampaignOrderTest {
  private static final ReplicaId ONE = new ReplicaId(1, 11);
  private static final ReplicaId TWO = new ReplicaId(2, 12);
  private static final ReplicaId THREE = new ReplicaId(3, 13);
  private static final List<ReplicaId> VOTERS = List.of(THREE, ONE, TWO);

  @Test
  void survivorsHaveDifferentPlacesAndShareTheFirstOneOverAllGroups() {
    int first = 0;
    // Region ids grow in even steps.
    for (long group = 4; group <= 400; group += 4) {
      assertThat(List.of(place(group, TWO), place(group, THREE))).containsExactlyInAnyOrder(0, 1);
      first += place(group, TWO) == 0 ? 1 : 0;
    }
    assertThat(first).isBetween(35, 65);
  }

  @Test
  void learnersAndTheLostStoreDoNotCampaign() {
    assertThat(CampaignOrder.place(new GroupId(4), VOTERS, 1, new ReplicaId(4, 14)))
        .isEmpty();
    assertThat(CampaignOrder.place(new GroupId(4), VOTERS, 1, ONE)).isEmpty();
  }

  @Test
  void aReplicaWaitsForAnElectionInProgress() {
    assertThat(CampaignOrder.step(1, OptionalLong.empty(), 100)).isEqualTo(Step.PRE_VOTE);
    assertThat(CampaignOrder.step(1, OptionalLong.of(90), 100)).isEqualTo(Step.WAIT);
  }

  @Test
  void afterASplitVoteTheFirstReplicaRepeatsAlone() {
    OptionalLong electing = OptionalLong.of(CampaignOrder.ELECTION_MILLIS + 100);
    assertThat(CampaignOrder.step(0, electing, 700)).isEqualTo(Step.PRE_VOTE);
    assertThat(CampaignOrder.step(1, electing, 700)).isEqualTo(Step.WAIT);
  }

  @Test
  void ofTwoCrossingPreVotesOnlyTheFirstReplicasSucceeds() {
    assertThat(CampaignOrder.refusesPreVotes(0, 150)).isTrue();
    assertThat(CampaignOrder.refusesPreVotes(1, 150)).isFalse();
    assertThat(CampaignOrder.refusesPreVotes(0, CampaignOrder.ELECTION_MILLIS)).isFalse();
  }

  @Test
  void aReplicaThatRefusedACandidateStartsAtOnceUnlessItJustDid() {
    OptionalLong never = OptionalLong.empty();
    assertThat(CampaignOrder.overtakes(never, never)).isTrue();
    assertThat(CampaignOrder.overtakes(OptionalLong.of(10), never)).isFalse();
    assertThat(CampaignOrder.overtakes(never, OptionalLong.of(10))).isFalse();
  }

  @Test
  void theTurnsEnd() {
    assertThat(CampaignOrder.step(0, OptionalLong.empty(), CampaignOrder.LAST_TURN_MILLIS + 1))
        .isEqualTo(Step.END);
  }

  private static int place(long group, ReplicaId self) {
    return CampaignOrder.place(new GroupId(group), VOTERS, 1, self).orElseThrow();
  }
}
