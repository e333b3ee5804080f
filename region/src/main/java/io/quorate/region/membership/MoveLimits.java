package io.quorate.region.membership;

import java.time.Duration;

/**
 * Limits for moving replicas.
 *
 * @param promoteLag maximum number of entries that a learner may lag behind the leader to be
 *     promoted; replicas that lag more are reported to PD as pending
 * @param replicaDownAfter time without a response after which a replica is reported to PD as down
 * @param handoverPause maximum time for which writes are delayed during a leadership transfer
 * @param missingReplicaDelay how long a leader must request a missing replica before an empty one
 *     is created; a split may create it meanwhile
 * @param requestsRemembered maximum number of regions whose requests for a missing replica are
 *     tracked at a time; others must be requested again
 * @param installRetries maximum number of retries of a failed snapshot installation per region, in
 *     the life of the process; afterwards the replica stays stopped, and the disk should be checked
 */
public record MoveLimits(
    long promoteLag,
    Duration replicaDownAfter,
    Duration handoverPause,
    Duration missingReplicaDelay,
    int requestsRemembered,
    int installRetries) {
  public MoveLimits {
    if (promoteLag < 1
        || replicaDownAfter.toMillis() < 1
        || handoverPause.toMillis() < 1
        || missingReplicaDelay.isNegative()
        || requestsRemembered < 1
        || installRetries < 0) {
      throw new IllegalArgumentException("move limits must be positive: lag " + promoteLag
          + ", replica down after " + replicaDownAfter + ", leadership transfer pause "
          + handoverPause
          + ", missing replica delay " + missingReplicaDelay + ", remembered requests "
          + requestsRemembered
          + ", install retries " + installRetries);
    }
  }

  public static MoveLimits defaults() {
    return new MoveLimits(
        1_000, Duration.ofSeconds(10), Duration.ofSeconds(1), Duration.ofMillis(400), 1_024, 3);
  }

  public MoveLimits withInstallRetries(int retries) {
    return new MoveLimits(
        promoteLag,
        replicaDownAfter,
        handoverPause,
        missingReplicaDelay,
        requestsRemembered,
        retries);
  }
}
