package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import site.ycsb.BasicDB;
import site.ycsb.ByteIterator;
import site.ycsb.Status;

/** Runs YCSB's client with its own binding that stores nothing. */
@Timeout(60)
class YcsbRunIT {
  @ParameterizedTest
  @EnumSource(names = {"C", "E"})
  void runsUntilItsTimeIsOverWithoutALimitOfOperations(
      YcsbWorkload workload, @TempDir Path directory) throws Exception {
    Path export = directory.resolve("export");
    YcsbBinding binding = new YcsbBinding(
        "site.ycsb.BasicDB",
        System.getProperty("java.class.path"),
        List.of(),
        Map.of("basicdb.verbose", "false", "basicdb.simulatedelay", "2"));
    YcsbRun run =
        new YcsbRun(workload, 1000, /* operations= */ 0, /* seconds= */ 2, 2, 0, 8, "", Map.of());

    IntervalLogs logs = new IntervalLogs(directory);
    assertThat(run.run(YcsbRun.Phase.RUN, export, /* json= */ false, logs.enabledIn(binding)))
        .isZero();
    assertThat(export).content().containsPattern("Return=OK, [1-9]");
    Timeline timeline = new Timeline(0);
    logs.addTo(timeline);
    assertThat(timeline.export(/* withParts= */ true))
        .containsPattern("(READ|SCAN|INSERT)], Operations, [1-9]");
  }

  @Test
  void failsIfTheBindingThrows(@TempDir Path directory) throws Exception {
    YcsbBinding binding = new YcsbBinding(
        ThrowingBinding.class.getName(),
        System.getProperty("java.class.path"),
        List.of(),
        Map.of());
    YcsbRun run = new YcsbRun(
        YcsbWorkload.C, 10, /* operations= */ 10, /* seconds= */ 0, 1, 0, 8, "", Map.of());
    List<String> errors = new ArrayList<>();

    int code = run.run(
        YcsbRun.Phase.RUN, directory.resolve("export"), /* json= */ false, binding, errors::add);

    assertThat(errors).anyMatch(line -> line.contains("broken binding"));
    assertThat(code).isEqualTo(1);
  }

  /** Throws at each read. */
  public static final class ThrowingBinding extends BasicDB {
    @Override
    public Status read(
        String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
      throw new IllegalStateException("broken binding");
    }
  }
}
