package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class YcsbTextTest {
  private static final Phase LOAD =
      new Phase(Phase.Kind.LOAD, YcsbSettingsTest.parse("--records", "90000"), 0);

  @Test
  void aRunEndsAtItsFirstLimit() {
    YcsbSettings both = YcsbSettingsTest.parse("--operations", "1000", "--seconds", "30");
    Phase run = new Phase(Phase.Kind.RUN, both, 0);
    assertThat(run.progress(10, 500, 50)).endsWith(", 10 s left");
    assertThat(run.progress(10, 100, 10)).endsWith(", 20 s left");
    assertThat(run.progress(10, 1000, 10)).endsWith("per second");
  }

  @Test
  void percentilesHaveTheNamesOfYcsb() {
    assertThat(List.of(1.0, 12.0, 22.0, 93.0, 99.91, 100.0))
        .map(percentile -> YcsbText.latencyName(percentile).replaceFirst("Percentile.*", ""))
        .containsExactly("1st", "12th", "22nd", "93rd", "99.91", "100th");
  }

  @Test
  void progressIsOneShortLine() {
    assertThat(LOAD.progress(2, 900, 450))
        .isEqualTo("900 of 90000 records, 450 per second, 3 min 18 s left");
  }

  @Test
  void tableHasOperationsFailuresAndThroughput() {
    String table = YcsbText.table("""
        [OVERALL], RunTime(ms), 2500
        [OVERALL], Throughput(ops/sec), 400.2
        [TOTAL_GCs], Count, 3
        [READ], Operations, 1000
        [READ], AverageLatency(us), 1234.5
        [READ], MaxLatency(us), 9000
        [READ], 50thPercentileLatency(us), 1000
        [READ], 99thPercentileLatency(us), 5000
        [READ], 99.9PercentileLatency(us), 8000
        [READ], Return=OK, 1000
        [READ], Return=ERROR, 2
        """, List.of(50.0, 99.0, 99.9), Optional.of("one put"));
    assertThat(table.replaceAll(" +", " ").lines().skip(1))
        .containsExactly(
            "read 1000 1.23 1.00 5.00 8.00 9.00",
            "read failed: 2 with Return=ERROR",
            "each update: one put",
            "400 operations per second for 2.5 s");
  }
}
