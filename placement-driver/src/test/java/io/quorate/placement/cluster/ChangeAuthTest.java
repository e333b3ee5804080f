package io.quorate.placement.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Protocol;
import io.quorate.proto.AdministerRequest;
import org.junit.jupiter.api.Test;

class ChangeAuthTest {
  private static ChangeAuth addRole(int nonce) {
    AdministerRequest.Builder call = AdministerRequest.newBuilder().setNonce(nonce);
    call.getRoleAddBuilder().setName("role-" + nonce);
    return new ChangeAuth(call.build());
  }

  /** Returns the state of a member that has started from a snapshot. */
  private static ClusterImage afterChanges(int featureLevel, int count) {
    ClusterImage image = ClusterImage.EMPTY.withFeatureLevel(featureLevel);
    for (int nonce = 1; nonce <= count; nonce++) {
      image = image.with(addRole(nonce)).image();
    }
    return PlacementCodec.decodeImage(PlacementCodec.encodeImage(image));
  }

  private static boolean isRefused(ClusterImage image, ChangeAuth change) {
    return image.with(change).proposalResult() instanceof ProposalResult.Refused;
  }

  @Test
  void retriesOfTheLatestChangesSucceed() {
    ClusterImage image = afterChanges(Protocol.FEATURE_LEVEL_MAX, 129);
    assertThat(isRefused(image, addRole(129))).isFalse();
    assertThat(isRefused(image, addRole(2))).isFalse();
    assertThat(isRefused(image, addRole(1))).as("a forgotten one").isTrue();
  }

  @Test
  void lateRetryDoesNotUndoADeletion() {
    AdministerRequest.Builder delete = AdministerRequest.newBuilder().setNonce(2);
    delete.getRoleDeleteBuilder().setRole("role-1");
    ClusterImage image = afterChanges(Protocol.FEATURE_LEVEL_MAX, 1)
        .with(new ChangeAuth(delete.build()))
        .image();
    assertThat(image.with(addRole(1)).image().auth().roles()).isEmpty();
  }

  @Test
  void inAnOlderLogOnlyTheLastChangeIsRemembered() {
    ClusterImage image = afterChanges(ReplayLevels.EARLIER_AUTH_NONCES - 1, 2);
    assertThat(isRefused(image, addRole(2))).isFalse();
    assertThat(isRefused(image, addRole(1))).isTrue();
  }
}
