package io.quorate.placement.schedule;

import java.util.function.Supplier;

/** Decision of a scheduler for one region: an operator, or the reason why there is none. */
public sealed interface SchedulingDecision {
  record Planned(Operator operator) implements SchedulingDecision {
    @Override
    public String why() {
      return operator.why();
    }
  }

  /**
   * No operator is planned. The message is created lazily, since one round rejects thousands of
   * regions.
   */
  record Nothing(Supplier<String> words) implements SchedulingDecision {
    @Override
    public String why() {
      return words.get();
    }
  }

  static SchedulingDecision nothing(Supplier<String> description) {
    return new Nothing(description);
  }

  static SchedulingDecision nothing(String description) {
    return new Nothing(() -> description);
  }

  default boolean isPlanned() {
    return this instanceof Planned;
  }

  /** Returns the reason in one line. */
  String why();
}
