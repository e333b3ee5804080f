package io.quorate.placement.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreId;
import io.quorate.proto.NamespaceReport;
import org.junit.jupiter.api.Test;

class WriteCountsTest {
  private static final StoreId STORE = new StoreId(1);

  private static NamespaceReport report(long revision, long ofQuiet, long ofBusy) {
    return NamespaceReport.newBuilder()
        .setWritesRevision(revision)
        .putWrites(1, ofQuiet)
        .putWrites(2, ofBusy)
        .build();
  }

  @Test
  void theWritesOfANeighbourDoNotEndAHistory() {
    WriteCounts counts = new WriteCounts(1000);
    for (int round = 0; round <= 500; round++) {
      counts.record(STORE, report(101L * round, round, 100L * round));
    }
    assertThat(counts.compactTo(1)).isZero();
    assertThat(counts.compactTo(2)).isEqualTo(101L * 490);

    counts.record(STORE, report(60_000, 1100, 50_000));
    assertThat(counts.compactTo(1))
        .as("600 in the last report, and 400 to 431 before")
        .isBetween(101L * 69, 101L * 100);
  }

  @Test
  void aRestartedStoreCountsFromItsFirstReport() {
    WriteCounts counts = new WriteCounts(10);
    counts.record(STORE, report(100, 500, 0));
    counts.record(STORE, report(200, 9, 0));
    counts.record(STORE, report(200, 9, 0));
    assertThat(counts.compactTo(1)).isZero();

    counts.record(STORE, report(300, 19, 0));
    assertThat(counts.compactTo(1)).isEqualTo(200);
  }
}
