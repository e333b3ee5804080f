package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.Test;
import site.ycsb.measurements.Measurements;

class WindowedWorkloadTest {
  private final Measurements measurements = new Measurements(new Properties());

  @Test
  void aRowHasOnlyTheLatenciesOfItsWindow() {
    measurements.measure("READ", 900);
    measurements.measure("UPDATE", 800);
    String warmup = measurements.getSummary();
    measurements.measure("SCAN", 1500);
    measurements.measure("READ-MODIFY-WRITE", 700);

    assertThat(WindowedWorkload.row(20, warmup, measurements.getSummary())).isEqualTo("20.0|1.5|");
  }

  @Test
  void aFailedOperationFailsOnlyItsOwnWindow() {
    measurements.measure("UPDATE-FAILED", 900);
    String failed = measurements.getSummary();
    measurements.measure("UPDATE", 500);
    String next = measurements.getSummary();

    assertThat(WindowedWorkload.row(20, failed, next)).isEqualTo("failed|failed|failed");
    assertThat(WindowedWorkload.row(20, next, failed)).isEqualTo("failed|failed|failed");
    assertThat(WindowedWorkload.row(0, next, next)).isEqualTo("failed|failed|failed");
    assertThat(WindowedWorkload.row(20, next, next)).isEqualTo("20.0||0.5");
  }
}
