package io.quorate.cli.differential;

import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * An intended difference from etcd, and how the comparison allows for it. Immutable.
 *
 * @param what the behavior of Quorate, as the manual words it
 */
record Difference(String what, String reason, Rule rule) {
  sealed interface Rule {}

  /** Quorate must refuse the call. etcd does not receive it. */
  record Refused(Predicate<Call> applies) implements Rule {}

  /** etcd receives a call with the same meaning. */
  record Translated(UnaryOperator<Call> forEtcd) implements Rule {}

  /** Neither server receives the call. */
  record Excluded(BiPredicate<Call, History> applies) implements Rule {}

  /** The outcomes may differ in this way. The resulting data are still compared. */
  record Tolerated(OutcomeTest applies) implements Rule {}

  /** A part of the responses is removed from both. */
  record Ignored(BiConsumer<Call, Outcome> remove) implements Rule {}

  interface OutcomeTest {
    boolean test(Call call, Outcome theirs, Outcome ours);
  }

  static boolean isExcluded(Call call, History history) {
    return Differences.ALL.stream()
        .anyMatch(each -> each.rule instanceof Excluded rule && rule.applies().test(call, history));
  }

  /** Returns the call that etcd receives; empty if Quorate must refuse it. */
  static Optional<Call> forEtcd(Call call) {
    Call sent = call;
    for (Difference each : Differences.ALL) {
      if (each.rule instanceof Refused rule && rule.applies().test(call)) {
        return Optional.empty();
      } else if (each.rule instanceof Translated rule) {
        sent = rule.forEtcd().apply(sent);
      }
    }
    return Optional.of(sent);
  }

  static boolean isTolerated(Call call, Outcome theirs, Outcome ours) {
    return Differences.ALL.stream()
        .anyMatch(
            each -> each.rule instanceof Tolerated rule && rule.applies().test(call, theirs, ours));
  }

  static void removeIgnored(Call call, Outcome outcome) {
    for (Difference each : Differences.ALL) {
      if (each.rule instanceof Ignored rule) {
        rule.remove().accept(call, outcome);
      }
    }
  }
}
