package io.quorate.placement.node.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.placement.cluster.ChangeAuth;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.AdministerRequest;
import org.junit.jupiter.api.Test;

class AuthBudgetTest {
  private static AdministerRequest grant(int bytes) {
    AdministerRequest.Builder change = AdministerRequest.newBuilder();
    change
        .getGrantPermissionBuilder()
        .setName("app")
        .getPermBuilder()
        .setKey(ByteString.copyFrom(new byte[bytes]));
    return change.build();
  }

  @Test
  void rulesGrowUpToTheBudgetAndAlwaysShrink() {
    AdministerRequest.Builder call = AdministerRequest.newBuilder();
    call.getRoleAddBuilder().setName("app");
    ClusterImage cluster = ClusterImage.EMPTY
        .with(new ChangeAuth(call.build()))
        .image()
        .with(new ChangeAuth(grant(10_000)))
        .image();
    call.getRoleDeleteBuilder().setRole("app");

    assertThat(new AuthBudget(100_000).refusal(cluster, 0, grant(9_000))).isEmpty();
    assertThat(new AuthBudget(100_000).refusal(cluster, 0, grant(11_000))).isPresent();
    assertThat(new AuthBudget(1).refusal(cluster, 0, call.build())).isEmpty();
  }
}
