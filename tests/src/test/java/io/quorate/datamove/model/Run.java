package io.quorate.datamove.model;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * What the parts of one seed's run share.
 *
 * @param firstRevision revision of the state that the clients start with
 */
record Run(
    Set<Feature> features,
    ModelCluster cluster,
    History history,
    Coverage coverage,
    Path directory,
    long firstRevision) {
  /** Limit for everything that must succeed without disturbances. */
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  static ConditionFactory eventually(String what) {
    return Awaitility.await(what)
        .atMost(TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(50))
        .pollInSameThread();
  }
}
