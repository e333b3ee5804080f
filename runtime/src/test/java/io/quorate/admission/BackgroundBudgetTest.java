package io.quorate.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.BackgroundBudget.Work;
import java.util.Arrays;
import java.util.OptionalDouble;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BackgroundBudgetTest {
  private static final long MILLI = 1_000_000;

  private final BackgroundBudget budget = new BackgroundBudget();

  @Test
  void allKindsOfWorkShareHalfOfTheTimeWhileClientsAreActive() {
    budget.finished(Work.IMPORT, 20 * MILLI);
    budget.onRequest(0);

    assertThat(budget.reserve(Work.IMPORT, 0)).isZero();
    assertThat(budget.pauseAfter(MILLI, 0)).isEqualTo(MILLI);
    assertThat(budget.reserve(Work.DELETION, 10 * MILLI)).isEqualTo(12 * MILLI);
  }

  @Test
  void theyShareAThirdWhileRequestsQueue() {
    budget.finished(Work.IMPORT, 20 * MILLI);
    budget.onRequest(0);
    budget.onQueueing(0);
    assertThat(budget.reserve(Work.IMPORT, 0)).isZero();
    assertThat(budget.pauseAfter(MILLI, 0)).isEqualTo(2 * MILLI);
    assertThat(budget.reserve(Work.EXPIRY, 10 * MILLI)).isEqualTo(23 * MILLI);
  }

  @Test
  void longWorkPausesBetweenItsStepsUntilTheClientsAreGone() {
    AtomicLong now = new AtomicLong();
    BackgroundPacer pacer = new BackgroundPacer(budget, now::get, now::addAndGet);
    budget.onRequest(0);

    for (int worked = 0; worked < 200; worked++) {
      now.addAndGet(MILLI);
      pacer.pauseIfDue();
    }

    assertThat(now).as("50 ms of pauses in the first 100 ms").hasValue(250 * MILLI);
  }

  @Test
  void workNeverWaitsWithoutClients() {
    budget.finished(Work.IMPORT, 10_000 * MILLI);
    budget.onRequest(0);
    budget.reserve(Work.IMPORT, 0);
    assertThat(budget.reserve(Work.IMPORT, 0)).isEqualTo(BackgroundBudget.MAX_DELAY_NANOS);
    assertThat(budget.reserve(Work.IMPORT, 100 * MILLI)).isZero();
    assertThat(budget.pauseAfter(MILLI, 100 * MILLI)).isZero();
  }

  /** Returns the milliseconds of each worker in 60 s beside clients. */
  private static long[] work(int processors, int... stepMillis) {
    BackgroundBudget shared =
        new BackgroundBudget(new QuotaShare(OptionalDouble::empty, () -> 0), processors);
    long[] worked = new long[stepMillis.length];
    long[] stepEnds = new long[stepMillis.length];
    for (long now = 0; now < 60_000 * MILLI; now += MILLI) {
      shared.onRequest(now);
      for (int worker = 0; worker < worked.length; worker++) {
        if (now >= stepEnds[worker]) {
          long step = stepMillis[worker] * MILLI;
          worked[worker] += stepMillis[worker];
          stepEnds[worker] = now + shared.pauseAfter(worker, step, now) + step;
        }
      }
    }
    return worked;
  }

  @Test
  void workersDivideHalfOfTheTimeWhateverTheirSteps() {
    assertThat(Arrays.stream(work(2, 2, 2, 50)))
        .allMatch(millis -> Math.abs(millis - 10_000) < 100);
  }

  @Test
  void aLargerMachineRunsMoreWorkersButNoneAboveHalfOfTheTime() {
    assertThat(work(8, 2)).containsExactly(30_000);
    assertThat(Arrays.stream(work(8, 2, 2, 2, 50)))
        .allMatch(millis -> Math.abs(millis - 15_000) < 100);
  }
}
