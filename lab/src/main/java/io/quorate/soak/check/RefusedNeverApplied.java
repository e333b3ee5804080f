package io.quorate.soak.check;

import java.util.List;

/** Checks that a put is never visible if its client was told that it was not executed. */
final class RefusedNeverApplied implements Invariant {
  @Override
  public List<String> violations(History history) {
    return history.reads().stream()
        .filter(read -> read.revision() > 0)
        .filter(read -> history
            .put(read.value())
            .filter(put -> put.outcome() == Op.Outcome.REFUSED)
            .isPresent())
        .limit(REPORTED_MAX)
        .map(read -> "a rejected put is visible: " + read)
        .toList();
  }
}
