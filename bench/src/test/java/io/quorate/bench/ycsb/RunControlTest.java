package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

class RunControlTest {
  private final Phase phase =
      new Phase(Phase.Kind.RUN, YcsbSettingsTest.parse("--operations=0", "--seconds=30"), 600);

  /** Returns the seconds of the warm-up. */
  private long run(RunControl control, LongUnaryOperator rate) {
    long warmup = 0;
    while (warmup < phase.warmupSeconds() && !control.isSteady()) {
      control.addRate(rate.applyAsLong(++warmup));
    }
    control.endWarmup();
    for (long second = 1; second <= phase.seconds(); second++) {
      control.addRate(rate.applyAsLong(warmup + second));
    }
    return warmup;
  }

  @Test
  void theMeasurementBeginsAfterTheRise() {
    RunControl control = new RunControl(phase, /* untilSteady= */ true);
    long seconds = run(control, second -> 500 + 10 * Math.min(second, 150) + second % 7 * 20);
    assertThat(seconds).isBetween(150L, 300L);
    assertThat(control.remark().orElseThrow()).contains("steady after " + seconds + " s");
  }

  @Test
  void aStallIsNotSteady() {
    RunControl control = new RunControl(phase, /* untilSteady= */ true);
    assertThat(run(control, second -> 0)).isEqualTo(600);
    assertThat(control.remark().orElseThrow()).contains("raise --warmup");
  }

  @Test
  void aRiseDuringTheMeasurementIsReported() {
    RunControl control = new RunControl(phase, /* untilSteady= */ false);
    run(control, second -> second < 615 ? 100 : 150);
    assertThat(control.remark().orElseThrow()).contains("still rising", "from 100 to 150");
  }

  @Test
  void aRiseDuringTheWarmUpIsNotReported() {
    RunControl control = new RunControl(phase, /* untilSteady= */ false);
    run(control, second -> second < 500 ? 100 : 150);
    assertThat(control.remark()).isEmpty();
  }
}
