package io.quorate.soak.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that no read is stale. A read must not return an older revision of a key than any client
 * had received from a put or read before the read started.
 */
final class ReadsNotStale implements Invariant {
  @Override
  public List<String> violations(History history) {
    List<Op> reported = new ArrayList<>(history.reads());
    history.puts().stream().filter(Op::isAcked).forEach(reported::add);
    Op[] byEnd = reported.toArray(Op[]::new);
    Arrays.sort(byEnd, Comparator.comparingInt(Op::key).thenComparingLong(Op::ended));
    Op[] byBegin = history.reads().toArray(Op[]::new);
    Arrays.sort(byBegin, Comparator.comparingInt(Op::key).thenComparingLong(Op::startedAt));

    List<String> violations = new ArrayList<>();
    int ended = 0;
    Op newest = Op.put(-1, 0, 0, Long.MIN_VALUE, Long.MIN_VALUE);
    for (Op read : byBegin) {
      while (ended < byEnd.length
          && (byEnd[ended].key() < read.key()
              || (byEnd[ended].key() == read.key() && byEnd[ended].ended() < read.startedAt()))) {
        Op next = byEnd[ended];
        newest = next.key() != newest.key() || next.revision() > newest.revision() ? next : newest;
        ended++;
      }
      if (newest.key() == read.key()
          && read.revision() < newest.revision()
          && violations.size() < REPORTED_MAX) {
        violations.add(read + " is older than a result received before it started: " + newest);
      }
    }
    return violations;
  }
}
