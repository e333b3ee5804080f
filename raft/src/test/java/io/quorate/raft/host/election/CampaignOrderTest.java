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
  private static final CampaignOrder LOCAL = new CampaignOrder(0);
  private static final CampaignOrder DISTANT = new CampaignOrder(300);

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
    assertThat(LOCAL.step(1, OptionalLong.empty(), 100)).isEqualTo(Step.PRE_VOTE);
    assertThat(LOCAL.step(1, OptionalLong.of(90), 100)).isEqualTo(Step.WAIT);
  }

  @Test
  void afterASplitVoteTheFirstReplicaRepeatsAlone() {
    OptionalLong electing = OptionalLong.of(CampaignOrder.LOCAL_ELECTION_MILLIS + 100);
    assertThat(LOCAL.step(0, electing, 700)).isEqualTo(Step.PRE_VOTE);
    assertThat(LOCAL.step(1, electing, 700)).isEqualTo(Step.WAIT);
  }

  @Test
  void ofTwoCrossingPreVotesOnlyTheFirstReplicasSucceeds() {
    assertThat(LOCAL.refusesPreVotes(0, 150)).isTrue();
    assertThat(LOCAL.refusesPreVotes(1, 150)).isFalse();
    assertThat(LOCAL.refusesPreVotes(0, CampaignOrder.LOCAL_ELECTION_MILLIS)).isFalse();
  }

  @Test
  void aReplicaThatRefusedACandidateStartsAtOnceUnlessItJustDid() {
    OptionalLong never = OptionalLong.empty();
    assertThat(LOCAL.overtakes(never, never)).isTrue();
    assertThat(LOCAL.overtakes(OptionalLong.of(10), never)).isFalse();
    assertThat(LOCAL.overtakes(never, OptionalLong.of(10))).isFalse();
  }

  @Test
  void aDistantCandidateHasTimeForItsPreVoteAndItsElection() {
    long twoRoundTrips = 600;
    assertThat(DISTANT.slotMillis()).isGreaterThan(DISTANT.roundTripMillis());
    assertThat(LOCAL.step(0, OptionalLong.of(twoRoundTrips), 700)).isEqualTo(Step.PRE_VOTE);
    assertThat(DISTANT.step(0, OptionalLong.of(twoRoundTrips), 700)).isEqualTo(Step.WAIT);
    assertThat(DISTANT.refusesPreVotes(0, twoRoundTrips)).isTrue();
    assertThat(DISTANT.overtakes(OptionalLong.of(300), OptionalLong.empty())).isFalse();
  }

  @Test
  void aFollowerWaitsTenRoundTripsButAtMostFiveSeconds() {
    assertThat(LOCAL.waitsForDistantLeader(1_000, 1_000)).isFalse();
    assertThat(DISTANT.waitsForDistantLeader(2_999, 1_000)).isTrue();
    assertThat(DISTANT.waitsForDistantLeader(3_000, 1_000)).isFalse();
    assertThat(new CampaignOrder(60_000).waitsForDistantLeader(5_000, 1_000)).isFalse();
  }

  @Test
  void theTimerOfAFollowerThatHasALeaderRunsAsUsual() {
    assertThat(DISTANT.waitsForDistantLeader(200, 1_000)).isFalse();
  }

  @Test
  void theSlotsEnd() {
    assertThat(LOCAL.step(0, OptionalLong.empty(), CampaignOrder.LAST_SLOT_MILLIS + 1))
        .isEqualTo(Step.END);
  }

  private static int place(long group, ReplicaId self) {
    return CampaignOrder.place(new GroupId(group), VOTERS, 1, self).orElseThrow();
  }
}
