package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.file.Directories;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs new seeds of the model test for {@code -Dmodel.minutes}. Runs only if it is selected by
 * name. While rare paths are missing after a third of the time, it takes only seeds that lead to
 * one.
 */
@Timeout(value = 1, unit = TimeUnit.DAYS)
class ModelSoak {
  @TempDir
  Path directory;

  @Test
  void aLongRunReachesEveryRarePath() {
    Coverage coverage = new Coverage();
    long nanos = TimeUnit.MINUTES.toNanos(Long.getLong("model.minutes", 60));
    long start = System.nanoTime();
    for (long seed = Long.getLong("seeds.from", System.currentTimeMillis());
        System.nanoTime() - start < nanos;
        seed++) {
      if (System.nanoTime() - start > nanos / 3
          && coverage.gainsNothingFrom(Scenario.features(seed))) {
        continue;
      }
      Path files = directory.resolve(Long.toString(seed));
      Scenario.run(seed, files, coverage);
      TenantScenario.run(seed, files.resolve("tenants"));
      Directories.delete(files);
      System.out.println("seed " + seed + " passed: " + coverage);
    }
    assertThat(coverage.missing()).as("paths that no seed has reached").isEmpty();
  }
}
