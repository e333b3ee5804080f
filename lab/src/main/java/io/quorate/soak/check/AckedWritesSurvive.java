package io.quorate.soak.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that no acknowledged put was lost. At the end, each key must hold its newest acknowledged
 * put or a put with a greater revision. The key's version counts its puts, so it also shows a lost
 * put in between.
 */
final class AckedWritesSurvive implements Invariant {
  @Override
  public List<String> violations(History history) {
    Map<Integer, Op> newest = new HashMap<>();
    Map<Integer, Long> acked = new HashMap<>();
    for (Op put : history.puts()) {
      if (put.isAcked()) {
        newest.merge(put.key(), put, (a, b) -> a.revision() >= b.revision() ? a : b);
      }
    }
    for (Op op : history.ops()) {
      if (op.isAcked()) {
        acked.merge(op.key(), 1L, Long::sum);
      }
    }
    List<String> violations = new ArrayList<>();
    for (Op put : newest.values()) {
      Op last = history.last().get(put.key());
      if (violations.size() == REPORTED_MAX) {
        break;
      }
      if (last == null) {
        violations.add("the final read of the key of " + put + " is missing");
      } else if (last.revision() < put.revision()) {
        violations.add("lost: " + put + ", the key holds " + last);
      } else if (last.revision() == put.revision() && last.value() != put.value()) {
        violations.add("another value at the same revision: " + put + ", the key holds " + last);
      } else {
        Op before = history.before().get(put.key());
        long atLeast = (before == null ? 0 : before.version()) + acked.getOrDefault(put.key(), 0L);
        if (last.version() < atLeast) {
          violations.add("lost an intermediate put: at least " + atLeast
              + " puts were executed, the key holds " + last);
        }
      }
    }
    return violations;
  }
}
