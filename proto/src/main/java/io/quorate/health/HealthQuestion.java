package io.quorate.health;

import io.quorate.health.ProcessHealth.Condition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What a probe wants to know about a process. Immutable.
 *
 * @param failsOn the conditions that make the response negative
 */
public record HealthQuestion(Set<Condition> failsOn) {
  /** Does the process run? */
  public static final HealthQuestion ALIVE = new HealthQuestion(Set.of());

  /** Does the process itself work, whatever the state of the others? */
  public static final HealthQuestion WORKING = ALIVE.and(Condition.FAULT);

  /**
   * Does it do its part in the cluster? A lost region does not count, so that it cannot take all
   * processes out of service.
   */
  public static final HealthQuestion STARTED =
      WORKING.and(Condition.NO_LEADER).and(Condition.STARTING);

  /** Can it also serve all keys? */
  public static final HealthQuestion READY = STARTED.and(Condition.KEYS_UNAVAILABLE);

  /** Does the cluster survive its stop? Without a PD leader, that is unknown. */
  public static final HealthQuestion CAN_STOP =
      ALIVE.and(Condition.NO_LEADER).and(Condition.NEEDED);

  public HealthQuestion {
    failsOn = Set.copyOf(failsOn);
  }

  /** Returns the question of an HTTP page; empty if the path is no health page. */
  public static Optional<HealthQuestion> ofPage(String path, Map<String, List<String>> query) {
    return switch (path) {
      case "/livez" -> Optional.of(ALIVE);
      case "/ready" -> Optional.of(STARTED);
      case "/readyz" -> Optional.of(READY);
      case "/can-stop" -> Optional.of(CAN_STOP);
      case "/health" -> Optional.of(ofEtcdHealth(query));
      default -> Optional.empty();
    };
  }

  /**
   * Older manifests of kubeadm use {@code /health?exclude=NOSPACE&serializable=true} as the
   * liveness probe.
   */
  private static HealthQuestion ofEtcdHealth(Map<String, List<String>> query) {
    HealthQuestion reads =
        query.getOrDefault("serializable", List.of()).indexOf("true") == 0 ? WORKING : READY;
    return query.getOrDefault("exclude", List.of()).contains("NOSPACE")
        ? reads
        : reads.and(Condition.NO_SPACE);
  }

  /** Returns whether the response needs a request to PD. */
  public boolean needsCluster() {
    return failsOn.contains(Condition.NO_LEADER);
  }

  private HealthQuestion and(Condition condition) {
    Set<Condition> more = new HashSet<>(failsOn);
    more.add(condition);
    return new HealthQuestion(more);
  }
}
