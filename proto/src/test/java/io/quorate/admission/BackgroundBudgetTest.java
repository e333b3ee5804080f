package io.quorate.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.BackgroundBudget.Work;
import org.junit.jupiter.api.Test;

class BackgroundBudgetTest {
  private static final long MILLI = 1_000_000;

  private final BackgroundBudget budget = new BackgroundBudget();

  @Test
  void allKindsOfWorkShareAThirdWhileClientsAreActive() {
    budget.finished(Work.IMPORT, 20 * MILLI);
    budget.onRequest(0);
    assertThat(budget.reserve(Work.IMPORT, 0)).isZero();
    assertThat(budget.pauseAfter(MILLI, 0)).isEqualTo(2 * MILLI);
    assertThat(budget.reserve(Work.EXPIRY, 10 * MILLI)).isEqualTo(23 * MILLI);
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
