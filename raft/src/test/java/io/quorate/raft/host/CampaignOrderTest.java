package io.quorate.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.raft.GroupId;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.host.CampaignOrder.Step;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CampaignOrderTest {
  private static final ReplicaId ONE = new ReplicaId(1, 11);
  private static final ReplicaId TWO = new ReplicaId(2, 12);
  private static final ReplicaId THREE = new ReplicaId(3, 13);
  private static final List<ReplicaId> VOTERS = List.of(THREE, ONE, TWO);

  @Test
  void survivorsAreUsedInRotation() {
    assertThat(delay(4, TWO)).isEqualTo(5);
    assertThat(delay(4, THREE)).isEqualTo(CampaignOrder.TURN_MILLIS + 5);
  }

  @Test
  void otherGroupsBeginWithOthers() {
    assertThat(delay(5, TWO)).isEqualTo(CampaignOrder.TURN_MILLIS + 5);
    assertThat(delay(5, THREE)).isEqualTo(5);
  }

  @Test
  void learnersAndTheLostStoreDoNotCampaign() {
    assertThat(CampaignOrder.delayMillis(new GroupId(4), VOTERS, 1, new ReplicaId(4, 14), 0))
        .isEmpty();
    assertThat(CampaignOrder.delayMillis(new GroupId(4), VOTERS, 1, ONE, 0)).isEmpty();
  }

  @Test
  void aReplicaCampaignsUnlessItHasVotedOrHasANewLeader() {
    assertThat(step(Optional.of(ONE), /* voted= */ false, 250)).isEqualTo(Step.CAMPAIGN);
    assertThat(step(Optional.empty(), /* voted= */ false, 250)).isEqualTo(Step.CAMPAIGN);
    assertThat(step(Optional.empty(), /* voted= */ true, 250)).isEqualTo(Step.WAIT);
    assertThat(step(Optional.of(TWO), /* voted= */ true, 250)).isEqualTo(Step.END);
  }

  @Test
  void theWaitForOtherCandidatesEnds() {
    assertThat(step(Optional.empty(), /* voted= */ true, CampaignOrder.LAST_TURN_MILLIS + 1))
        .isEqualTo(Step.CAMPAIGN);
  }

  private static Step step(Optional<ReplicaId> leader, boolean voted, long waitedMillis) {
    return CampaignOrder.step(ONE, leader, voted, waitedMillis);
  }

  private static long delay(long group, ReplicaId self) {
    return CampaignOrder.delayMillis(new GroupId(group), VOTERS, 1, self, 5).orElseThrow();
  }
}
