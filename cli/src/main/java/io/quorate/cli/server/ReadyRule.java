package io.quorate.cli.server;

import io.quorate.health.HealthQuestion;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when a process reports that it is ready: an operator or a tool takes the next process out
 * of service then. Pure.
 *
 * @param question that of the health page which must agree
 * @param outageMax how long the process waits while the cluster is down. A tool that starts the
 *     machines one by one must get to the next one. Absent for a process without data, whose
 *     readiness must mean that it has copied them
 */
record ReadyRule(HealthQuestion question, Optional<Duration> outageMax) {
  /** For a process that holds nothing which the others could need. */
  static final ReadyRule AT_ONCE = new ReadyRule(HealthQuestion.ALIVE, Optional.empty());

  /** Below the 90 s that systemd waits by default. */
  static final Duration OUTAGE_MAX = Duration.ofSeconds(60);

  /**
   * Does not need a PD leader, which a new cluster of separate processes has only when most of them
   * run.
   */
  static final HealthQuestion CAUGHT_UP =
      new HealthQuestion(Set.of(Condition.FAULT, Condition.STARTING));

  /** @param database of the process; it must not have been opened yet */
  static ReadyRule of(HealthQuestion question, Path database, Duration outageMax) {
    return new ReadyRule(question, Optional.of(outageMax).filter(any -> Files.exists(database)));
  }

  /**
   * Returns what the process waits for; empty if it is ready. A learner is ready when it has its
   * copies, since the operator promotes it only afterwards.
   *
   * @param outage for how long {@link #isOutage} has held
   */
  String pending(ProcessHealth health, Duration outage) {
    boolean excused = health.awaitsPromotion()
        || outageMax.filter(max -> outage.compareTo(max) >= 0).isPresent();
    return health.problem(excused ? new HealthQuestion(Set.of(Condition.FAULT)) : question);
  }

  static boolean isOutage(ProcessHealth health) {
    return !health.reason(Condition.NO_LEADER).isEmpty()
        || !health.reason(Condition.KEYS_UNAVAILABLE).isEmpty();
  }
}
