package io.quorate.region.engine;

import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.model.RegionId;
import io.quorate.region.serve.RegionHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the election in new regions with real logs, in a cluster whose election timeout is longer
 * than the test waits. {@code PlannedChangesSimulation} checks how long it takes.
 */
class SplitIT {
  private static final int SPLITS = 20;
  private static final RegionId PARENT = new RegionId(10);

  @TempDir
  Path directory;

  @Test
  void noNewRegionWaitsForTheElectionTimeout() {
    try (RegionCluster cluster = RegionCluster.withoutUnplannedElections(directory, PARENT)) {
      for (int number = 1; number <= SPLITS; number++) {
        RegionId child = new RegionId(100L * number);
        cluster.split(PARENT, Bytes.utf8(String.format(Locale.ROOT, "k%02d", number)), child);

        await("the parent's store leads region " + child)
            .pollInterval(Duration.ofMillis(10))
            .atMost(RegionCluster.LONGEST_ELECTION_TIMEOUT.dividedBy(2))
            .until(() ->
                cluster.engine(1).region(child).filter(RegionHost::leading).isPresent());
      }
    }
  }
}
