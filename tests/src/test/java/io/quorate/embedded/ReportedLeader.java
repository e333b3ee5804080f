package io.quorate.embedded;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import java.time.Duration;
import java.util.Optional;
import org.awaitility.Awaitility;

/** Asks PD for the leader of the first region. */
final class ReportedLeader {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private ReportedLeader() {}

  /** Waits while PD knows none, as during an election. */
  static Peer of(EmbeddedCluster cluster) {
    return Awaitility.await()
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(
            () -> cluster
                .client()
                .placement()
                .lookup(KeyRange.ALL, 1)
                .join()
                .regions()
                .getFirst()
                .leader(),
            Optional::isPresent)
        .orElseThrow();
  }
}
