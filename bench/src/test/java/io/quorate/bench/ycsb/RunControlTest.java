package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class RunControlTest {
  private final Phase phase =
      new Phase(Phase.Kind.RUN, YcsbSettingsTest.parse("--operations=0", "--seconds=30"), 600);
  private final Timeline timeline = new Timeline(600, /* withParts= */ false);

  /** Returns the seconds that the phase has run. */
  private long run(RunControl control, LongUnaryOperator rate) {
    long second = 0;
    while (second < phase.seconds() && !control.isStopped()) {
      second++;
      control.addRate(second, rate.applyAsLong(second));
    }
    return second;
  }

  @Test
  void theMeasurementBeginsAfterTheRise() {
    RunControl control = new RunControl(phase, timeline, /* untilSteady= */ true);
    long seconds = run(control, second -> 500 + 10 * Math.min(second, 150) + second % 7 * 20);
    assertThat(timeline.warmupSeconds()).isBetween(150L, 300L).isEqualTo(seconds - 30);
    assertThat(control.remark().orElseThrow()).contains("steady after");
  }

  @Test
  void aStallIsNotSteady() {
    RunControl control = new RunControl(phase, timeline, /* untilSteady= */ true);
    assertThat(run(control, second -> 0)).isEqualTo(630);
    assertThat(control.remark().orElseThrow()).contains("raise --warmup");
  }

  @Test
  void aRiseDuringTheMeasurementIsReported() {
    RunControl control = new RunControl(phase, timeline, /* untilSteady= */ false);
    run(control, second -> second < 615 ? 100 : 150);
    assertThat(control.remark().orElseThrow()).contains("still rising", "from 100 to 150");
  }

  @Test
  void aRiseDuringTheWarmUpIsNotReported() {
    RunControl control = new RunControl(phase, timeline, /* untilSteady= */ false);
    run(control, second -> second < 500 ? 100 : 150);
    assertThat(control.remark()).isEmpty();
  }
}
