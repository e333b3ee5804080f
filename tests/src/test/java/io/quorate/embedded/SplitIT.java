package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the election in a new region. {@link ElasticIT} and the model test split regions under
 * load.
 */
class SplitIT {
  private static final int SPLITS = 20;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

  @Test
  void newRegionDoesNotWaitForTheElectionTimeout() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(3).start()) {
      Disturbance disturbance = new Disturbance(cluster);

      List<Duration> elections = IntStream.range(0, SPLITS)
          .mapToObj(number -> split(disturbance, Bytes.utf8("k" + number)))
          .toList();

      // The others may be slow because the machine is busy.
      assertThat(Collections.min(elections))
          .as("fastest of %s", elections)
          .isLessThan(ELECTION_TIMEOUT);
    }
  }

  /** Returns the time until the new region has a leader. */
  private static Duration split(Disturbance disturbance, Bytes key) {
    long startedAt = System.nanoTime();
    disturbance.split(key);
    await()
        .pollInterval(Duration.ofMillis(10))
        .atMost(Duration.ofSeconds(60))
        .until(() -> disturbance.leaders().stream()
            .anyMatch(region -> region.descriptor().range().end().equals(key)));
    return Duration.ofNanos(System.nanoTime() - startedAt);
  }
}
