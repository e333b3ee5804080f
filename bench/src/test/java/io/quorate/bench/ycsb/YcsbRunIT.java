package io.quorate.bench.ycsb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
}
