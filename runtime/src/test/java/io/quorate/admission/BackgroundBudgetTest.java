package io.quorate.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.BackgroundBudget.Work;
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
}
