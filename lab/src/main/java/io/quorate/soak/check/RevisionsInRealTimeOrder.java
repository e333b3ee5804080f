package io.quorate.soak.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that revisions follow real time over all keys. A put must get a greater revision than any
 * that a client had received before the put started. A snapshot must include all puts acknowledged
 * before the snapshot started. Revisions received directly from the oracle must follow the same
 * order.
 */
final class RevisionsInRealTimeOrder implements Invariant {
  @Override
  public List<String> violations(History history) {
    List<Op> reported = new ArrayList<>();
    history.puts().stream().filter(Op::isAcked).forEach(reported::add);
    history.reads().stream().filter(read -> read.learned() > 0).forEach(reported::add);
    history.ops().stream().filter(Op::isRevisionRequest).forEach(reported::add);
    Op[] byEnd = reported.toArray(Op[]::new);
    Arrays.sort(byEnd, Comparator.comparingLong(Op::ended));

    List<Op> evaluated = new ArrayList<>();
    history.puts().stream().filter(put -> history.revisionOf(put) > 0).forEach(evaluated::add);
    history.reads().stream().filter(read -> read.snapshot() > 0).forEach(evaluated::add);
    history.ops().stream().filter(Op::isRevisionRequest).forEach(evaluated::add);
    Op[] byBegin = evaluated.toArray(Op[]::new);
    Arrays.sort(byBegin, Comparator.comparingLong(Op::startedAt));

    List<String> violations = new ArrayList<>();
    int ended = 0;
    Op greatest = Op.put(0, 0, 0, Long.MIN_VALUE, Long.MIN_VALUE);
    for (Op op : byBegin) {
      while (ended < byEnd.length && byEnd[ended].ended() < op.startedAt()) {
        greatest = byEnd[ended].learned() > greatest.learned() ? byEnd[ended] : greatest;
        ended++;
      }
      boolean inOrder = op.snapshot() > 0
          ? op.snapshot() >= greatest.learned()
          : revision(history, op) > greatest.learned();
      if (!inOrder && violations.size() < REPORTED_MAX) {
        violations.add(op + (op.isPut() ? " (revision " + revision(history, op) + ")" : "")
            + " is older than a result received before it started: " + greatest);
      }
    }
    return violations;
  }

  private static long revision(History history, Op op) {
    return op.isPut() ? history.revisionOf(op) : op.revision();
  }
}
