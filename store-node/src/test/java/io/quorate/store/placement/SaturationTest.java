package io.quorate.store.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.admission.ProcessorQuota;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
  void theThrottledTimeIsReadFromBothVersionsOfControlGroups() throws IOException {
    ProcessorQuota quota = new ProcessorQuota(root);
    assertThat(quota.throttledNanos()).isEmpty();

    write("proc/self/cgroup", "0::/pod/store\n");
    write("sys/fs/cgroup/cpu.stat", "usage_usec 9\nthrottled_usec 3\n");
    assertThat(quota.throttledNanos())
        .as("a container sees its group at the top")
        .hasValue(3_000);
    write("sys/fs/cgroup/pod/store/cpu.stat", "nr_throttled 1\nthrottled_usec 5\n");
    assertThat(quota.throttledNanos()).hasValue(5_000);

    write("proc/self/cgroup", "0::/\n3:cpuset:/other\n1:cpu,cpuacct:/store\n");
    write("sys/fs/cgroup/cpu/store/cpu.stat", "nr_throttled 1\nthrottled_time 7\n");
    assertThat(quota.throttledNanos()).hasValue(7);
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
