package io.quorate.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotaShareTest {
  private static final long MILLI = 1_000_000;

  @TempDir
  Path root;

  private OptionalDouble quota = OptionalDouble.empty();
  private long threadNanos;
  private final QuotaShare share = new QuotaShare(() -> quota, () -> threadNanos);

  private void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text);
  }

  @Test
  void theLowestQuotaOfAGroupAndItsParentsIsRead() throws IOException {
    ProcessorQuota files = new ProcessorQuota(root);
    assertThat(files.processors()).isEmpty();

    write("proc/self/cgroup", "0::/pod/store\n");
    write("sys/fs/cgroup/cpu.max", "150000 100000\n");
    assertThat(files.processors()).as("a container sees its group at the top").hasValue(1.5);
    write("sys/fs/cgroup/pod/store/cpu.stat", "");
    write("sys/fs/cgroup/pod/store/cpu.max", "max 100000\n");
    write("sys/fs/cgroup/pod/cpu.max", "4000 20000\n");
    assertThat(files.processors()).hasValue(0.2);

    Files.delete(root.resolve("sys/fs/cgroup/cpu.max"));
    write("proc/self/cgroup", "0::/\n1:cpu,cpuacct:/store\n");
    write("sys/fs/cgroup/cpu/store/cpu.stat", "");
    write("sys/fs/cgroup/cpu/store/cpu.cfs_period_us", "100000\n");
    write("sys/fs/cgroup/cpu/store/cpu.cfs_quota_us", "-1\n");
    assertThat(files.processors()).isEmpty();
    write("sys/fs/cgroup/cpu/store/cpu.cfs_quota_us", "30000\n");
    assertThat(files.processors()).hasValue(0.3);
  }

  @Test
  void threeIdleStoresTogetherUseAQuarterOfTheQuota() {
    quota = OptionalDouble.of(0.2);
    BackgroundBudget[] stores = new BackgroundBudget[3];
    Arrays.setAll(stores, store -> new BackgroundBudget(share));
    long[] resumesAt = new long[stores.length];
    for (long now = 0; now < 100_000 * MILLI; now += MILLI) {
      for (int store = 0; store < stores.length; store++) {
        if (now >= resumesAt[store]) {
          threadNanos += 2 * MILLI;
          // Linux has stopped the process during the step.
          resumesAt[store] = now + stores[store].pauseAfter(18 * MILLI, now);
        }
      }
    }
    assertThat(threadNanos).isBetween(4_900 * MILLI, 5_100 * MILLI);
  }

  @Test
  void theTimeInWhichTheProcessWasStoppedCausesNoPause() {
    quota = OptionalDouble.of(0.1);
    BackgroundBudget budget = new BackgroundBudget(share);
    budget.onRequest(0);
    budget.onQueueing(0);
    threadNanos = MILLI;

    assertThat(budget.pauseAfter(100 * MILLI, 0)).isEqualTo(40 * MILLI);
  }

  @Test
  void aQuotaThatIsSetLaterShortensStepsAndAddsPauses() {
    BackgroundBudget budget = new BackgroundBudget(share);
    assertThat(budget.pauseAfter(10 * MILLI, 0)).isZero();
    assertThat(budget.stepSize(1_000, 0)).isEqualTo(1_000);

    quota = OptionalDouble.of(0.5);
    threadNanos = 10 * MILLI;
    assertThat(budget.pauseAfter(10 * MILLI, 5_000 * MILLI)).isEqualTo(80 * MILLI);
    assertThat(budget.stepSize(1_000, 5_000 * MILLI)).isEqualTo(500);
    threadNanos += 60_000 * MILLI;
    assertThat(budget.pauseAfter(60_000 * MILLI, 6_000 * MILLI))
        .isEqualTo(QuotaShare.MAX_PAUSE_NANOS);
  }
}
