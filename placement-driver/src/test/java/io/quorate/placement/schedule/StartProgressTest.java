package io.quorate.placement.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreId;
import io.quorate.placement.schedule.StartProgress.Report;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartProgressTest {
  private static final long SECOND = 1_000_000_000;
  private static final StoreId OLD = new StoreId(1);
  private static final StoreId STARTED = new StoreId(2);

  @ParameterizedTest
  @CsvSource({"100, 1500, 5", "0, 0, 20", "5, 9000, 20", "100, 9000, 200"})
  void aRestartedStoreGetsItsShareAsFastAsItCommits(
      long commitsPerSecond, long micros, long seconds) {
    StartProgress progress = new StartProgress();
    progress.update(Map.of(OLD, old(-1), STARTED, old(-1)));
    for (long second = 0; second <= seconds; second++) {
      long commits = second * commitsPerSecond;
      progress.update(Map.of(
          OLD, old(second), STARTED, new Report(second * SECOND, commits, commits * micros)));
      assertThat(progress.of(STARTED, second * SECOND) >= 1).isEqualTo(second == seconds);
    }
  }

  /** Commits 100 times a second, each in 1 ms. */
  private static Report old(long second) {
    long uptime = 1000 + second;
    return new Report(uptime * SECOND, uptime * 100, uptime * 100_000);
  }
}
