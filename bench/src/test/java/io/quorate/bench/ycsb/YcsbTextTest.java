package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class YcsbTextTest {
  @Test
  void progressIsOneShortLine() {
    assertThat(
            YcsbText.progress(
                "2026-01-01 10:00:00:000 0 sec: 0 operations; est completion in 106751991167300 days 15 hours"))
        .isEmpty();
    assertThat(
            YcsbText.progress(
                "2026-01-01 10:00:02:000 2 sec: 900 operations; 450.5 current ops/sec; est completion in 9 seconds [READ: Count=4]"))
        .contains("2 s: 900 operations, 450 per second");
    assertThat(YcsbText.progress("DBWrapper: report latency for each error is false"))
        .isEmpty();
    assertThat(YcsbText.progress("Error inserting, not retrying any more.")).isPresent();
  }

  @Test
  void tableHasOperationsFailuresAndThroughput() {
    String table = YcsbText.table("""
        [OVERALL], RunTime(ms), 2500
        [OVERALL], Throughput(ops/sec), 400.2
        [TOTAL_GCs], Count, 3
        [CLEANUP], Operations, 16
        [READ], Operations, 1000
        [READ], AverageLatency(us), 1234.5
        [READ], MaxLatency(us), 9000
        [READ], 50thPercentileLatency(us), 1000
        [READ], 99thPercentileLatency(us), 5000
        [READ], 99.9PercentileLatency(us), 8000
        [READ], Return=OK, 1000
        [READ], Return=ERROR, 2
        """);
    assertThat(table.replaceAll(" +", " ").lines().skip(1))
        .containsExactly(
            "read 1000 1.23 1.00 5.00 8.00 9.00",
            "read failed: 2 with Return=ERROR",
            "400 operations per second for 2.5 s");
  }
}
