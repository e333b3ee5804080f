package io.quorate.datamove.model;

import io.quorate.file.Directories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs new seeds of all courses of the model test with paused threads, for
 * {@code -Dpauses.minutes}, and at least one. Runs only if it is selected by name.
 */
@Timeout(value = 1, unit = TimeUnit.DAYS)
class LateThreadsSoak {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void everyViewEqualsTheModel() throws Exception {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("pauses.minutes", 60));
    long seed = Long.getLong("seeds.from", System.currentTimeMillis());
    do {
      Path files = directory.resolve(Long.toString(seed));
      for (ChurnScenario.Load load : ChurnScenario.Load.values()) {
        PausedRun.churn(
            seed,
            files.resolve(load.name()),
            load,
            Duration.ofSeconds(Long.getLong("pauses.seconds", 90)));
      }
      PausedRun.wholeModel(seed, files.resolve("whole"));
      Directories.delete(files);
      seed++;
    } while (System.nanoTime() - end < 0);
  }
}
