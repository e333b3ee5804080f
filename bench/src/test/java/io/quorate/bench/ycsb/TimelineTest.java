package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.quorate.bench.chart.Sample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimelineTest {
  private final Timeline timeline = new Timeline(/* withWarmup= */ true, /* withParts= */ true);

  @BeforeEach
  void warmUpForASecond() {
    timeline.endWarmup(1);
  }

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
    assertThat(timeline.export(List.of()))
        .contains("RunTime(ms), 2000\n", "(ops/sec), 50.0\n", "MaxLatency(us), 1000\n");
  }

  @Test
  void theTimeBeforeTheFirstResponseCounts() {
    add("READ", 4, 1000, 100);
    assertThat(timeline.export(List.of())).contains("RunTime(ms), 4000\n", "(ops/sec), 25.0\n");
  }

  @Test
  void aReadModifyWriteCountsOnce() {
    add("READ", 1, 1, 10);
    add("UPDATE", 1, 1, 4);
    add(Timeline.READ_MODIFY_WRITE, 1, 2, 4);
    assertThat(timeline.export(List.of())).contains("(ops/sec), 10.0\n");
  }

  @Test
  void theTotalRateCountsOnlySuccessfulOperations() {
    for (String kind : List.of("READ", "SCAN", "READ-FAILED", "VERIFY", "Intended-READ")) {
      add(kind, 0, 1, 10);
      add(kind, 1, 1, 30);
    }
    assertThat(timeline.totalRate()).containsExactly(new Sample(1, 20), new Sample(2, 60));
    assertThat(timeline.export(List.of())).contains("(ops/sec), 60.0\n");
  }

  @Test
  void pagesShowWhenTheStoresChangedAndCanBeCombined(@TempDir Path directory) throws IOException {
    long start = 1_000_000;
    timeline.start(start);
    double[] counts = {2, 3, 3, Double.NaN, 3, 6};
    for (int i = 0; i < counts.length; i++) {
      timeline.addStores(start + 1000L * (i - 2) + 100, counts[i]);
      add("READ", i, 1000, i == 2 ? 0 : 100);
    }
    RunResult grown = RunResult.of("</script>", Map.of("threadcount", "8"), "table", timeline);
    RunResult other =
        RunResult.of("other", Map.of("threadcount", "9"), "", new Timeline(false, true));
    Path page = Files.writeString(directory.resolve("page.html"), ResultPage.of(List.of(grown)));

    assertThat(ResultPage.read(page)).containsExactly(grown);
    assertThat(ResultPage.of(List.of(ResultPage.read(page).get(0), other)))
        .contains("3 → 6 stores at 3 s", "<tr class=\"differs\"><td>threadcount<td>8<td>9")
        .doesNotContain("2 → 3", "→ 0", "3 → 3")
        .containsOnlyOnce("</script>");
  }

  @Test
  void aRunThatEndsInItsWarmUpHasNoResult() {
    add("READ", 0, 1, 10);
    assertThatIllegalStateException().isThrownBy(() -> timeline.export(List.of()));
  }

  @Test
  void aStallHasNoRateAndAGapInItsLatency() throws IOException {
    add("READ", 0, 1000, 100);
    add("READ", 1, 0, 0);
    add("READ", 2, 500, 50);
    add("READ", 3, 500, 50);
    assertThat(ResultPage.of(List.of(RunResult.of("<b>", Map.of(), "", timeline))))
        .contains(
            "<h1>YCSB: &lt;b></h1>",
            "M200.0 0.0h0\nL400.0 160.0h0\nL600.0 80.0h0",
            "M200.0 0.0h0\nM600.0 80.0h0");
  }

  @Test
  void aLongIntervalThatBeginsInTheWarmUpIsOmitted() {
    Histogram slow = new Histogram(3);
    slow.recordValue(900_000);
    timeline.add("READ", 0, 5, slow);
    add("READ", 5, 1000, 10);
    assertThat(timeline.export(List.of())).contains("MaxLatency(us), 1000\n");
  }
}
