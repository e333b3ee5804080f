package io.quorate.datamove.model;

import io.quorate.testing.Seeds;
import io.quorate.testing.StartsProcesses;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A short round of the model test with paused threads; {@link LateThreadsSoak} is the long one. */
@StartsProcesses
class LateThreadsIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Seeds(1)
  void everyViewEqualsTheModelWhileRegionsChange(long seed) throws Exception {
    PausedRun.churn(
        seed,
        directory,
        ChurnScenario.Load.CHANGES,
        Duration.ofSeconds(Long.getLong("pauses.seconds", 15)));
  }
}
