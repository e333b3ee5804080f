package io.quorate.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.auth.ProcessRefusal;
import org.junit.jupiter.api.Test;

class StatusRuleTest {
  @Test
  void onlyARefusedIdentityIsPermanent() {
    assertThat(AuthError.values())
        .filteredOn(error -> !StatusRule.canRetry(error.status()))
        .containsExactly(
            AuthError.USER_EMPTY, AuthError.AUTH_FAILED, AuthError.NAMESPACE_NOT_FOUND);
    assertThat(Status.Code.values()).allMatch(code -> StatusRule.canRetry(code.toStatus()));
  }

  @Test
  void aLoginThatFailedForAnOutageIsRetried() {
    Status login = Status.UNAUTHENTICATED;
    assertThat(StatusRule.canRetry(login.withDescription("the placement driver did not respond")))
        .isTrue();
    assertThat(StatusRule.canRetry(login.withDescription(AuthError.AUTH_FAILED.text())))
        .isFalse();
  }

  @Test
  void onlyTheCallersLackOfTheClusterKeyIsPermanent() {
    assertThat(ProcessRefusal.values()).noneMatch(each -> StatusRule.canRetry(each.status()));
    assertThat(StatusRule.refusesIdentity("store 1: in other words [NOT_A_PROCESS]"))
        .isTrue();
    assertThat(
            StatusRule.refusesIdentity(
                "authentication is enabled, but this placement driver has no key: start it with --cluster-key"))
        .isFalse();
  }
}
