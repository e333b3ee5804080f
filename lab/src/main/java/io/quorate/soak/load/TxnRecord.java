package io.quorate.soak.load;

import io.quorate.history.SeenTxn;
import io.quorate.history.SeenTxn.Append;
import io.quorate.history.SeenTxn.Outcome;
import io.quorate.history.SeenTxn.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** Records the transactions of one thread. Owned by that thread until it has ended. */
final class TxnRecord {
  private final AtomicLong ids;
  private final List<SeenTxn> seen = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Map<String, Long> counts = new TreeMap<>();

  /**
   * Creates an empty record.
   *
   * @param ids provides a unique number for each transaction
   */
  TxnRecord(AtomicLong ids) {
    this.ids = ids;
  }

  List<SeenTxn> seen() {
    return seen;
  }

  List<String> violations() {
    return violations;
  }

  Map<String, Long> counts() {
    return counts;
  }

  void count(String what) {
    counts.merge("txn_" + what, 1L, Long::sum);
  }

  void violated(String what) {
    violations.add(what);
  }

  void ended(List<Step> steps, Outcome outcome, long startedAt) {
    long ended = outcome == Outcome.UNKNOWN ? SeenTxn.NEVER : System.nanoTime();
    // Reads of a transaction that did not commit prove nothing.
    List<Step> kept = outcome == Outcome.COMMITTED
        ? steps
        : steps.stream().filter(Append.class::isInstance).toList();
    if (!kept.isEmpty()) {
      seen.add(new SeenTxn(ids.incrementAndGet(), kept, outcome, startedAt, ended));
    }
  }
}
