package io.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ProcessHealthTest {
  private final ProcessHealth reported = ProcessHealth.GOOD.and(new ProcessHealth(Map.of(), 7));

  @Test
  void reportOfAnEarlierLeaderAllowsNoStop() {
    assertThat(reported.inTerm(7).problem(HealthQuestion.CAN_STOP)).isEmpty();
    assertThat(reported.inTerm(8).problem(HealthQuestion.CAN_STOP)).contains("new PD leader");
  }

  @Test
  void electionTakesNoProcessOutOfService() {
    assertThat(reported.inTerm(8).problem(HealthQuestion.READY)).isEmpty();
  }

  @Test
  void processWithoutAReportCanStopInEveryTerm() {
    assertThat(ProcessHealth.GOOD.inTerm(8).problem(HealthQuestion.CAN_STOP)).isEmpty();
  }
}
