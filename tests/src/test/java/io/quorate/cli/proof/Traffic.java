package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.PortPlan;
import io.quorate.soak.RoundReport;
import io.quorate.soak.fault.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Checks that a round had no violations, injected all faults, and had enough requests to be
 * significant.
 */
final class Traffic {
  /**
   * Lets the few writes of a test bypass the write-ahead log, so that a kill loses applied data.
   */
  static final Map<String, String> EARLY_WAL_BYPASS = Map.of("store.wal-bypass-after", "4KiB");

  private static final long ACKED_MIN = 50;
  private static final long READS_MIN = 20;

  private Traffic() {}

  /**
   * Returns how many bytes have bypassed the write-ahead log since a store's start. Stores are
   * numbered from 1.
   */
  static double bypassedBytes(int basePort, int store) throws IOException {
    URI metrics =
        URI.create("http://127.0.0.1:" + new PortPlan(basePort).storeMetrics(store) + "/metrics");
    try (InputStream page = metrics.toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.startsWith("quorate_rocksdb_wal_bypassed_bytes_total"))
          .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
          .sum();
    }
  }

  static void evaluate(RoundReport report, Fault... faults) {
    System.out.println(report.counts() + " " + report.strikes());
    assertThat(report.violations()).isEmpty();
    assertThat(report.strikes()).extracting(RoundReport.Injection::fault).containsExactly(faults);
    assertThat(report.acked())
        .as("too little traffic to prove anything: %s", report)
        .isGreaterThan(ACKED_MIN);
    assertThat(report.reads())
        .as("too little traffic to prove anything: %s", report)
        .isGreaterThan(READS_MIN);
    assertThat(report.snapshotReads())
        .as("too little traffic: %s", report)
        .isGreaterThan(READS_MIN);
  }
}
