package io.quorate.soak.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.soak.check.Invariant;
import io.quorate.soak.check.Op;
import io.quorate.soak.load.LoadKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Checks that a run fails if a client had no success for too long, or if a put was rejected as out
 * of space while no disk was full.
 */
class OutageReportTest {
  private static final LoadKeys KEYS = new LoadKeys(1, 1);

  private static long at(long second) {
    return TimeUnit.SECONDS.toNanos(second);
  }

  /**
   * Returns a client with one read and one put per second. Puts between the two given seconds are
   * rejected as out of space.
   */
  private static OutageReport.Client client(long end, long refusedFrom, long refusedTo) {
    List<Op> ops = new ArrayList<>();
    List<Op> outOfSpace = new ArrayList<>();
    for (long second = 0; second < end; second++) {
      ops.add(Op.read(0, 1, 1, 1, at(second), at(second)));
      if (second >= refusedFrom && second < refusedTo) {
        outOfSpace.add(Op.refused(0, second, at(second), at(second)));
      } else {
        ops.add(Op.put(0, second, second, at(second), at(second)));
      }
    }
    ops.addAll(outOfSpace);
    return new OutageReport.Client(ops, outOfSpace, 0, at(end));
  }

  private static OutageReport report(List<OutageReport.Client> clients, List<long[]> full) {
    return OutageReport.of(1, clients, KEYS, full, Map.of(), List.of());
  }

  @Test
  void refusalsWhileDiskIsFullAreNoSilence() {
    OutageReport report = report(List.of(client(60, 20, 50)), List.of(new long[] {at(19), at(45)}));
    assertThat(report.violations()).isEmpty();
    assertThat(report.puts().toSeconds()).isEqualTo(1);
    assertThat(report.counts())
        .containsEntry("puts_refused_disk_full", 30L)
        .containsEntry("puts_ok", 30L)
        .containsEntry("reads_ok", 60L);
  }

  @Test
  void refusalsWithoutFullDiskAreViolations() {
    OutageReport report = report(List.of(client(60, 20, 50)), List.of(new long[] {at(19), at(30)}));
    assertThat(report.violations())
        .hasSize(Invariant.REPORTED_MAX)
        .allMatch(
            each -> each.startsWith("rejected as out of space while every disk had free space"));
  }

  @Test
  void oneSilentClientIsEnough() {
    OutageReport.Client silent =
        new OutageReport.Client(client(20, 0, 0).ops(), List.of(), 0, at(60));
    assertThat(report(List.of(client(60, 0, 0), silent), List.of()).violations())
        .containsExactly(
            "no successful read of key a/soak/0 for 41 s, from second 19 on",
            "no successful put of key a/soak/0 for 41 s, from second 19 on");
  }
}
