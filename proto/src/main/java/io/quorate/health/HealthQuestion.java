package io.quorate.health;

import io.quorate.health.ProcessHealth.Condition;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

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

  /**
   * Those of {@code /readyz} add up to {@link #READY}. A corrupt replica is replaced, so it fails
   * none.
   */
  private static final Map<String, Map<String, HealthQuestion>> CHECKS = Map.of(
      "/livez",
      Map.of("serializable_read", ALIVE),
      "/readyz",
      Map.of(
          "data_corruption",
          ALIVE,
          "serializable_read",
          WORKING,
          "linearizable_read",
          WORKING.and(Condition.NO_LEADER).and(Condition.KEYS_UNAVAILABLE),
          "non_learner",
          ALIVE.and(Condition.STARTING)));

  public HealthQuestion {
    failsOn = Set.copyOf(failsOn);
  }

  /** Returns the question of an HTTP page; empty if the path is no health page. */
  public static Optional<HealthQuestion> ofPage(String path, Map<String, List<String>> query) {
    return switch (path) {
      case "/ready" -> Optional.of(STARTED);
      case "/can-stop" -> Optional.of(CAN_STOP);
      case "/health" -> Optional.of(ofEtcdHealth(query));
      default -> checksOfPage(path, query).map(checks -> ofAll(checks.values()));
    };
  }

  /**
   * Returns the checks of {@code /livez}, {@code /readyz} or a page below them, by etcd's names;
   * empty for other paths. The first two omit the checks that {@code exclude} names.
   */
  public static Optional<NavigableMap<String, HealthQuestion>> checksOfPage(
      String path, Map<String, List<String>> query) {
    int slash = path.indexOf('/', 1);
    NavigableMap<String, HealthQuestion> checks =
        new TreeMap<>(CHECKS.getOrDefault(slash < 0 ? path : path.substring(0, slash), Map.of()));
    if (slash >= 0) {
      checks.keySet().retainAll(Set.of(path.substring(slash + 1)));
    }
    if (checks.isEmpty()) {
      return Optional.empty();
    }
    if (slash < 0) {
      query.getOrDefault("exclude", List.of()).forEach(checks::remove);
    }
    return Optional.of(checks);
  }

  private static HealthQuestion ofAll(Collection<HealthQuestion> questions) {
    Set<Condition> all = new HashSet<>();
    questions.forEach(question -> all.addAll(question.failsOn));
    return new HealthQuestion(all);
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
