package io.quorate.gateway.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeRequest.DowngradeAction;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DowngradeRulesTest {
  @ParameterizedTest
  @CsvSource({
    "VALIDATE, '', INVALID_ARGUMENT, etcdserver: wrong downgrade target version format",
    "ENABLE, 3, INVALID_ARGUMENT, etcdserver: wrong downgrade target version format",
    "ENABLE, v3.4.0, INVALID_ARGUMENT, etcdserver: wrong downgrade target version format",
    "VALIDATE, 3.5, INVALID_ARGUMENT, etcdserver: invalid downgrade target version",
    "ENABLE, 3.3.27, INVALID_ARGUMENT, etcdserver: invalid downgrade target version",
    "VALIDATE, 3.4, FAILED_PRECONDITION, quorate: the cluster cannot be downgraded",
    "ENABLE, 3.4.0-rc.1, FAILED_PRECONDITION, quorate: the cluster cannot be downgraded",
    "CANCEL, '', FAILED_PRECONDITION, etcdserver: no inflight downgrade job"
  })
  void everyRequestIsRefusedForItsOwnReason(
      DowngradeAction action, String version, Status.Code code, String text) {
    Status refusal = DowngradeRules.refusal(
        DowngradeRequest.newBuilder().setAction(action).setVersion(version).build());
    assertThat(refusal.getCode()).isEqualTo(code);
    assertThat(refusal.getDescription()).startsWith(text);
  }
}
