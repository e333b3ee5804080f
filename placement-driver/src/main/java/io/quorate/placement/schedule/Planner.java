package io.quorate.placement.schedule;

import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Plans one scheduling round. The schedulers run one after the other, and each takes the operators
 * of the previous ones into account. Stateless.
 */
public final class Planner {
  private Planner() {}

  /** Returns all schedulers, the most urgent first. */
  public static List<Scheduler> rules(List<KeyRange> scattered) {
    return List.of(
        new EvictLeaders(),
        new ReplicaChecker(),
        new GatherLeaders(),
        new Scatter(scattered),
        new MergeChecker(),
        new HotRegions(),
        new BalanceLeaders(),
        new BalanceRegions());
  }

  /**
   * Returns the operators of this round.
   *
   * @param paused names of the schedulers to skip
   */
  public static List<Operator> plan(
      ClusterView view, ScheduleConfig scheduleConfig, List<Scheduler> rules, Set<String> paused) {
    List<Operator> planned = new ArrayList<>();
    ClusterView now = view;
    for (Scheduler rule : rules) {
      if (!paused.contains(rule.name())) {
        List<Operator> more = rule.plan(now, scheduleConfig);
        planned.addAll(more);
        now = rule.claim(now.with(more));
      }
    }
    return planned;
  }
}
