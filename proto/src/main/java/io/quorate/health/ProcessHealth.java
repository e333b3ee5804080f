package io.quorate.health;

import java.util.HashMap;
import java.util.Map;

/**
 * What keeps one process from being healthy, with the reasons. A {@link HealthQuestion} selects the
 * conditions that count. Immutable.
 *
 * @param reasons one line for each condition that holds
 * @param term that of the PD leader whose report they include; 0 if there is none
 */
public record ProcessHealth(Map<Condition, String> reasons, long term) {
  public static final ProcessHealth GOOD = new ProcessHealth(Map.of(), 0);

  /** Begins the reason why a server that holds all its copies is still starting. */
  static final String LEARNER = "this server is a learner";

  /** In the order in which they are reported. */
  public enum Condition {
    /** The process has failed, stops, or has a stalled disk. Other processes never cause this. */
    FAULT,
    /** Writes are refused because of a full disk or the quota. */
    NO_SPACE,
    /** The process does not reach a PD leader. */
    NO_LEADER,
    /** Since its start, the process has not yet held its share of the replicas and caught up. */
    STARTING,
    /** Some regions have no leader, or this process does not reach it. */
    KEYS_UNAVAILABLE,

    /** A region or the PD group would have no majority without this process. */
    NEEDED,
    /** A failure with which the process serves all keys. */
    DEGRADED
  }

  public ProcessHealth {
    reasons = Map.copyOf(reasons);
  }

  /** Adds a condition, unless the reason is empty or the condition already has one. */
  public ProcessHealth with(Condition condition, String reason) {
    return reason.isEmpty() ? this : and(new ProcessHealth(Map.of(condition, reason), 0));
  }

  /** Adds the conditions of another part of the process. */
  public ProcessHealth and(ProcessHealth other) {
    Map<Condition, String> all = new HashMap<>(other.reasons);
    all.putAll(reasons);
    return new ProcessHealth(all, Math.max(term, other.term));
  }

  /**
   * Returns the health under the PD leader of a term. An earlier leader's report lacks the failure
   * that ended its term.
   */
  public ProcessHealth inTerm(long current) {
    return term == 0 || term >= current
        ? this
        : with(Condition.NEEDED, "the new PD leader has not evaluated this store yet");
  }

  /** Returns whether the process lacks nothing but its promotion, which is up to the operator. */
  public boolean awaitsPromotion() {
    return reason(Condition.STARTING).startsWith(LEARNER);
  }

  /** Returns the reason of a condition; empty if it does not hold. */
  public String reason(Condition condition) {
    return reasons.getOrDefault(condition, "");
  }

  /** Returns why the response to the question is no; empty if it is yes. */
  public String problem(HealthQuestion question) {
    return question.failsOn().stream()
        .sorted()
        .filter(reasons::containsKey)
        .findFirst()
        .map(this::reason)
        .orElse("");
  }

  /**
   * Returns the response in the form of etcd's page {@code /health}. A positive one names a failure
   * that does not count.
   */
  public String toJson(HealthQuestion question) {
    String problem = problem(question);
    String reason = problem.isEmpty() ? reason(Condition.DEGRADED) : problem;
    String quoted =
        reason.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("\\p{Cntrl}", " ");
    return "{\"health\":\"" + problem.isEmpty() + "\",\"reason\":\"" + quoted + "\"}";
  }
}
