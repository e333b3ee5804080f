package io.quorate.placement.schedule;

import io.quorate.model.RegionId;
import io.quorate.placement.registry.RegionInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A list of steps that changes one region. It is planned from one view.
 *
 * @param by name of the scheduler that planned it, or "operator" for a request of an administrator
 * @param kind determines the limit that it counts against
 * @param region the region when the operator was planned
 * @param steps executed one after the other
 * @param why reason in one line
 */
public record Operator(String by, Kind kind, RegionInfo region, List<Step> steps, String why) {
  /** The purpose of an operator. */
  public enum Kind {
    LEADER,
    REGION,
    REPLICA,
    HOT,
    MERGE,
    /** Requested by an administrator. It has no limit and replaces a running operator. */
    ADMIN
  }

  public Operator {
    steps = List.copyOf(steps);
  }

  public RegionId id() {
    return region.descriptor().id();
  }

  /**
   * Returns the regions that this operator merges into its region. If they change, the operator may
   * have to end.
   */
  public List<RegionId> rights() {
    return steps.stream()
        .filter(Step.Merge.class::isInstance)
        .map(step -> ((Step.Merge) step).right().id())
        .toList();
  }

  /** Returns the steps that copy the region, from the one with this index on. */
  List<Step.AddLearner> copiesFrom(int step) {
    return steps.stream()
        .skip(step)
        .filter(Step.AddLearner.class::isInstance)
        .map(Step.AddLearner.class::cast)
        .toList();
  }

  /** Returns the number of replica ids that must be allocated before the operator is admitted. */
  public int idsWanted() {
    return (int) steps.stream()
        .filter(step -> step instanceof Step.AddLearner add && add.replica() == 0)
        .count();
  }

  /** Returns the operator with an id for each replica that it adds. */
  public Operator withIds(LongSupplier ids) {
    List<Step> numbered = new ArrayList<>();
    for (Step step : steps) {
      numbered.add(
          step instanceof Step.AddLearner add && add.replica() == 0
              ? new Step.AddLearner(add.store(), ids.getAsLong())
              : step);
    }
    return new Operator(by, kind, region, numbered, why);
  }

  @Override
  public String toString() {
    return by + " region=" + id() + " " + steps + ": " + why;
  }
}
