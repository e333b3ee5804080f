package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.HealthQuestion;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadyRuleTest {
  private static final Duration LONG = Duration.ofHours(1);
  private static final ProcessHealth COPYING =
      ProcessHealth.GOOD.with(Condition.STARTING, "copying");

  private final ReadyRule empty = new ReadyRule(HealthQuestion.STARTED, Optional.empty());
  private final ReadyRule restarted =
      new ReadyRule(HealthQuestion.STARTED, Optional.of(ReadyRule.OUTAGE_MAX));

  @Test
  void processWithoutDataWaitsForItsReplicasThroughAnyOutage() {
    assertThat(empty.pending(COPYING, LONG)).isEqualTo("copying");
    assertThat(empty.pending(ProcessHealth.GOOD, Duration.ZERO)).isEmpty();
  }

  @Test
  void coldStartDoesNotWaitForEver() {
    assertThat(restarted.pending(COPYING, Duration.ZERO)).isEqualTo("copying");
    assertThat(restarted.pending(COPYING, LONG)).isEmpty();
    assertThat(restarted.pending(COPYING.with(Condition.FAULT, "stalled"), LONG))
        .isEqualTo("stalled");
    assertThat(ReadyRule.isOutage(COPYING)).isFalse();
  }

  @Test
  void learnerIsReadyBeforeItsPromotion() {
    assertThat(empty.pending(
            ProcessHealth.GOOD.with(Condition.STARTING, "this server is a learner: promote it"),
            Duration.ZERO))
        .isEmpty();
  }
}
