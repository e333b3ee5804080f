package io.quorate.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.quorate.client.QuorateException;
import io.quorate.client.UnavailableException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class EtcdErrorsTest {
  private static String describe(QuorateException failure) {
    Status status = EtcdErrors.of(new CompletionException(failure)).getStatus();
    return status.getCode() + " " + status.getDescription();
  }

  @Test
  void overloadIsDistinguishedFromSilence() {
    assertThat(describe(new UnavailableException("queues are full", /* busy= */ true)))
        .isEqualTo("RESOURCE_EXHAUSTED etcdserver: too many requests");
    assertThat(describe(new UnavailableException("nobody answers")))
        .isEqualTo("UNAVAILABLE etcdserver: request timed out");
  }
}
