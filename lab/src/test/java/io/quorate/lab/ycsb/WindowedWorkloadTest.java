package io.quorate.lab.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.bench.ycsb.YcsbWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import site.ycsb.BasicDB;
import site.ycsb.ByteIterator;
import site.ycsb.DB;
import site.ycsb.Status;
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
  void insertsOfLaterWindowsOverwriteNoRecord(@TempDir Path directory) throws Exception {
    Properties properties = new Properties();
    properties.putAll(YcsbWorkload.D.settings());
    properties.putAll(Map.of("recordcount", "10", "operationcount", "10"));
    Measurements.setProperties(properties);
    List<String> inserted = new ArrayList<>();
    DB database = new BasicDB() {
      @Override
      public Status insert(String table, String key, Map<String, ByteIterator> values) {
        inserted.add(key);
        return Status.OK;
      }
    };
    for (int window = 0; window < 3; window++) {
      ContinuedWorkload workload =
          ContinuedWorkload.begin(properties, directory.resolve("records"));
      workload.doTransactionInsert(database);
      workload.doTransactionInsert(database);
      workload.end();
    }
    assertThat(inserted).hasSize(6).doesNotHaveDuplicates();
    assertThat(directory.resolve("records")).hasContent("16");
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
