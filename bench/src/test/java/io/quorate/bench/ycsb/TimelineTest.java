package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class TimelineTest {
  private final Timeline timeline = new Timeline(1);

  private void add(String kind, int second, long micros, int count) {
    Histogram latencies = new Histogram(3);
    latencies.recordValueWithCount(micros, count);
    timeline.add(kind, second, second + 1, latencies);
  }

  @Test
  void totalsOmitTheWarmUpButNotAStall() {
    add("READ", 0, 900_000, 7);
    add("READ", 1, 0, 0);
    add("READ", 2, 1000, 100);
    assertThat(timeline.export(true))
        .contains("RunTime(ms), 2000\n", "(ops/sec), 50.0\n", "MaxLatency(us), 1000\n");
  }

  @Test
  void aReadModifyWriteCountsOnce() {
    add("READ", 1, 1, 10);
    add("UPDATE", 1, 1, 4);
    add(Timeline.READ_MODIFY_WRITE, 1, 2, 4);
    assertThat(timeline.export(true)).contains("(ops/sec), 10.0\n");
  }

  @Test
  void aRunThatEndsInItsWarmUpHasNoResult() {
    add("READ", 0, 1, 10);
    assertThatIllegalStateException().isThrownBy(() -> timeline.export(true));
  }

  @Test
  void aStallHasNoRateAndAGapInItsLatency() {
    add("READ", 0, 1000, 100);
    add("READ", 1, 0, 0);
    add("READ", 2, 500, 50);
    add("READ", 3, 500, 50);
    assertThat(ResultPage.of("<b>", "", timeline))
        .contains(
            "<h1>&lt;b></h1>",
            "M200.0 0.0h0\nL400.0 160.0h0\nL600.0 80.0h0",
            "M200.0 0.0h0\nM600.0 80.0h0");
  }
}
