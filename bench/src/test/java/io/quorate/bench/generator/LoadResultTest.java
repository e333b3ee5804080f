package io.quorate.bench.generator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LoadResultTest {
  @Test
  void showsTheCostOfTheServers() {
    assertThat(line(new ProcessCost(50, 3 << 20))).contains("0.5000 ms server CPU/op", " 3 MB");
  }

  @Test
  void showsNoCostWithoutAServerToMeasure() {
    assertThat(line(ProcessCost.of(List.of()))).contains("not measured").doesNotContain("CPU");
  }

  private static String line(ProcessCost servers) {
    ProcessCost client = new ProcessCost(1, 1);
    return new LoadResult("etcd", "put", 1, 100, 0, 1, new Histogram(2), servers, client)
        .toString();
  }
}
