package io.quorate.store.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.ProcessorQuota;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SaturationTest {
  @TempDir
  Path root;

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void theThrottledPeriodsAreReadFromBothVersionsOfControlGroups() throws IOException {
    ProcessorQuota quota = new ProcessorQuota(root);
    assertThat(quota.throttlingByGroup()).isEmpty();

    write("proc/self/cgroup", "0::/pod/store\n");
    write("sys/fs/cgroup/cpu.stat", "usage_usec 9\nnr_throttled 3\n");
    assertThat(quota.throttlingByGroup()).as("the period is unknown").isEmpty();
    write("sys/fs/cgroup/cpu.max", "50000 100000\n");
    assertThat(quota.throttlingByGroup())
        .as("a container sees its group at the top")
        .containsValue(new ProcessorQuota.Throttling(3, 0.1));
    write("sys/fs/cgroup/pod/store/cpu.stat", "nr_throttled 5\nthrottled_usec 9\n");
    write("sys/fs/cgroup/pod/store/cpu.max", "max 500000\n");
    assertThat(quota.throttlingByGroup()).containsValue(new ProcessorQuota.Throttling(5, 0.5));

    write("proc/self/cgroup", "0::/\n3:cpuset:/other\n1:cpu,cpuacct:/store\n");
    write("sys/fs/cgroup/cpu/store/cpu.stat", "nr_throttled 7\nthrottled_time 9\n");
    write("sys/fs/cgroup/cpu/store/cpu.cfs_quota_us", "1000\n");
    write("sys/fs/cgroup/cpu/store/cpu.cfs_period_us", "20000\n");
    assertThat(quota.throttlingByGroup()).containsValue(new ProcessorQuota.Throttling(7, 0.02));
  }

  @Test
  void aStoreThatUsesUpItsQuotaIsBusyAndSaturated() throws IOException {
    IdleProcessors processors = new IdleProcessors();
    SaturationReport report = underQuota(processors);
    throttle(report, 95);
    assertThat(processors.isBusy()).isTrue();
    assertThat(report.processorWait()).isBetween(740, 760);
  }

  @Test
  void burstsThatUseUpHalfOfThePeriodsAreNoSaturation() throws IOException {
    IdleProcessors processors = new IdleProcessors();
    SaturationReport report = underQuota(processors);
    throttle(report, 50);
    assertThat(processors.isBusy()).isFalse();
    assertThat(report.processorWait()).isEqualTo(1);
  }

  @Test
  void useOfTheQuotaIsReportedWithoutThrottling() throws IOException {
    SaturationReport report = underQuota(new IdleProcessors());
    report.measureProcessor(
        2, OptionalDouble.of(Runtime.getRuntime().availableProcessors()), Duration.ofMillis(70));
    assertThat(report.processorUse()).as("70 of 100 ms").isEqualTo(701);
    assertThat(report.processorWait()).isEqualTo(1);
  }

  @Test
  void neighboursAreNoUseWhileTheWholeQuotaIsAvailable() throws IOException {
    SaturationReport report = underQuota(new IdleProcessors());
    report.measureProcessor(2, OptionalDouble.of(0.5), Duration.ofMillis(20));
    assertThat(report.processorUse()).as("20 of 100 ms").isEqualTo(201);
  }

  @Test
  void neighboursLowerTheAvailableProcessors() {
    SaturationReport report =
        new SaturationReport(() -> 0, new IdleProcessors(), new ProcessorQuota(root));
    report.measureProcessor(2, OptionalDouble.of(0.3), Duration.ofMillis(200));
    assertThat(report.processorUse()).as("0.1 processors, with 0.3 idle").isEqualTo(251);
  }

  @Test
  void theQuotaOfAnEnclosingGroupSaturatesTheStore() throws IOException {
    SaturationReport report = underQuota(new IdleProcessors());
    write("proc/self/cgroup", "0::/store\n");
    write("sys/fs/cgroup/store/cpu.max", "max 100000\n");
    write("sys/fs/cgroup/store/cpu.stat", "nr_throttled 0\n");
    throttle(report, 95);
    assertThat(report.processorWait()).isBetween(740, 760);
  }

  @Test
  void neighboursAndStolenTimeCountOnTheAllowedProcessors() throws IOException {
    assertThat(ProcessorTimes.read(root)).isEmpty();
    write("proc/self/status", "Name:\tjava\nCpus_allowed_list:\t0,2-3\n");
    write("proc/stat", """
        cpu  200 0 10 130 10 0 0 50 70 0
        cpu0 100 0 0 0 0 0 0 0 70 0
        cpu1 0 0 0 100 0 0 0 0 0 0
        cpu2 50 0 0 0 0 0 0 50 0 0
        cpu3 50 0 10 30 10 0 0 0 0 0
        ctxt 7
        """);
    ProcessorTimes times = ProcessorTimes.read(root).orElseThrow();

    assertThat(times.idleSince(new ProcessorTimes(3, 0, 0))).hasValue(0.4);
    assertThat(times.idleSince(new ProcessorTimes(4, 0, 0))).isEmpty();
    assertThat(times.idleSince(times)).isEmpty();
  }

  private SaturationReport underQuota(IdleProcessors processors) throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/cpu.max", "1000 20000\n");
    write("sys/fs/cgroup/cpu.stat", "nr_throttled 0\n");
    return new SaturationReport(() -> 0, processors, new ProcessorQuota(root));
  }

  /** Lets a hundred periods pass on an idle machine. */
  private void throttle(SaturationReport report, int periods) throws IOException {
    write("sys/fs/cgroup/cpu.stat", "nr_throttled " + periods + "\nthrottled_usec 1900000\n");
    report.measureProcessor(
        2, OptionalDouble.of(Runtime.getRuntime().availableProcessors()), Duration.ZERO);
  }

  @Test
  void aShortWaitIsNoSaturationAndALastingOneIs() {
    WaitShare share = new WaitShare();
    assertThat(share.toWire()).as("unknown").isZero();
    share.add(0, 1);
    assertThat(share.toWire()).isEqualTo(1);
    share.add(2, 1);
    assertThat(share.toWire()).isEqualTo(201);
    for (int second = 0; second < 10; second++) {
      share.add(0.9, 1);
    }
    assertThat(share.toWire()).isBetween(600, 901);
  }
}
