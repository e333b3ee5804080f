package io.quorate.datamove.model;

import io.quorate.testing.Seeds;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares a real cluster with a model of the keyspace; {@code docs/testing.md} describes the runs.
 */
class ModelIT {
  @TempDir
  Path directory;

  @Seeds(3)
  void everyViewEqualsTheModel(long seed) {
    Scenario.run(seed, directory, new Coverage());
  }
}
