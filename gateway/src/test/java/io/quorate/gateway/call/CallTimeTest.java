package io.quorate.gateway.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CallTimeTest {
  @Test
  void aGetWithoutADeadlineHasLongerOnlyBehindManyOthers() {
    assertThat(CallTime.ofGet(0)).isEmpty();
    assertThat(CallTime.ofGet(500)).contains(Duration.ofMinutes(2));
  }

  @Test
  void theDeadlineOfAGetHoldsBehindManyOthers() throws Exception {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try (Context.CancellableContext call =
        Context.current().withDeadlineAfter(30, TimeUnit.SECONDS, timer)) {
      assertThat(call.call(() -> CallTime.ofGet(500)).orElseThrow())
          .isLessThanOrEqualTo(Duration.ofSeconds(30));
    } finally {
      timer.shutdownNow();
    }
  }
}
