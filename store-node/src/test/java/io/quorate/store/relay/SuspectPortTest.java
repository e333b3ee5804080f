package io.quorate.store.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SuspectPortTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final SuspectPort ONCE = SuspectPort.requestedAt(0);
  private static final SuspectPort REPEATED = ONCE.afterRequest(5 * SECOND);

  @Test
  void aPortIsClosedOnlyIfClientsAndTheRelayKeepFailing() {
    assertThat(REPEATED.afterFailure(true).afterFailure(false).isClosed()).isTrue();
    assertThat(REPEATED.afterFailure(true).isClosed()).as("one lost probe").isFalse();
    assertThat(ONCE.afterFailure(true).afterFailure(true).isClosed())
        .as("the client has found another path")
        .isFalse();
    assertThat(REPEATED.afterFailure(false).afterFailure(false).isClosed())
        .as("the relay reaches no client port")
        .isFalse();
  }

  @Test
  void aPortIsProbedForTenMinutesAfterTheLastRequest() {
    assertThat(REPEATED.isExpired(604 * SECOND)).isFalse();
    assertThat(REPEATED.isExpired(606 * SECOND)).isTrue();
  }
}
