package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.file.Directories;
import io.quorate.testing.Seeds;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Compares a real cluster with a model of the keyspace; {@code docs/testing.md} describes the runs. */
class ModelIT {
  @TempDir
  Path directory;

  @Seeds(3)
  void everyViewEqualsTheModel(long seed) {
    Scenario.run(seed, directory, new Coverage());
  }

  @Test
  @EnabledIfSystemProperty(named = "model.minutes", matches = "\\d+")
  void aLongRunReachesEveryRarePath() {
    Coverage coverage = new Coverage();
    long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("model.minutes"));
    for (long seed = Long.getLong("seeds.from", System.currentTimeMillis());
        System.nanoTime() - endNanos < 0;
        seed++) {
      Path files = directory.resolve(Long.toString(seed));
      Scenario.run(seed, files, coverage);
      Directories.delete(files);
      System.out.println("seed " + seed + " passed: " + coverage);
    }
    assertThat(coverage.missing()).as("paths that no seed has reached").isEmpty();
  }
}
