package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.soak.Fault;
import io.quorate.soak.RoundReport;
import java.util.Map;

/** Checks that a round had no violations, injected all faults, and had enough requests to be significant. */
final class Traffic {
  /** Lets the few writes of a test bypass the write-ahead log, so that a kill loses applied data. */
  static final Map<String, String> EARLY_WAL_BYPASS = Map.of("store.wal-bypass-after", "4KiB");

  private static final long ACKED_MIN = 50;
  private static final long READS_MIN = 20;

  private Traffic() {}

  static void judge(RoundReport report, Fault... faults) {
    System.out.println(report.counts() + " " + report.strikes());
    assertThat(report.violations()).isEmpty();
    assertThat(report.strikes()).extracting(RoundReport.Strike::fault).containsExactly(faults);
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
