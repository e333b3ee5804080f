package io.quorate.soak.check;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All operations and results of the clients, from a known initial state to final reads after all
 * faults were reverted. Immutable.
 *
 * <p>The initial state comes from the final reads of the previous history. It counts as puts that
 * were acknowledged before the start. The history also contains the unknown and rejected puts of
 * earlier histories, since these may become visible late.
 */
public final class History {
  private final List<Op> ops;
  private final Map<Integer, Op> before;
  private final Map<Integer, Op> last;
  private final Op[] putsByValue;
  private final Map<Long, Long> learnedRevisions;

  /**
   * Creates a history.
   *
   * @param ops operations in any order
   * @param before initial content of each key. A missing key did not exist.
   * @param last final content of each key, from reads that started after all other operations had
   *     ended
   */
  public History(Collection<Op> ops, Collection<Op> before, Collection<Op> last) {
    this.ops = List.copyOf(ops);
    this.before = byKey(before);
    this.last = byKey(last);
    List<Op> puts = new ArrayList<>();
    this.before.values().stream()
        .filter(op -> op.revision() > 0)
        .map(History::asPut)
        .forEach(puts::add);
    this.ops.stream().filter(Op::isPut).forEach(puts::add);
    this.putsByValue = puts.toArray(Op[]::new);
    Arrays.sort(putsByValue, Comparator.comparingLong(Op::value));
    this.learnedRevisions = learned();
  }

  private static Map<Integer, Op> byKey(Collection<Op> reads) {
    Map<Integer, Op> byKey = new HashMap<>();
    reads.forEach(read -> byKey.put(read.key(), read));
    return byKey;
  }

  private static Op asPut(Op read) {
    return Op.put(read.key(), read.value(), read.revision(), Long.MIN_VALUE, Long.MIN_VALUE);
  }

  /** Finds the revisions of puts with unknown outcome in the reads. */
  private Map<Long, Long> learned() {
    Map<Long, Long> revisions = new HashMap<>();
    for (Op read : reads()) {
      if (read.revision() > 0 && put(read.value()).filter(Op::isAcked).isEmpty()) {
        revisions.putIfAbsent(read.value(), read.revision());
      }
    }
    return revisions;
  }

  /** Returns the operations without the final reads. */
  public List<Op> ops() {
    return ops;
  }

  /** Returns all puts sorted by value, including those that created the initial state. */
  List<Op> puts() {
    return Arrays.asList(putsByValue);
  }

  /** Returns all successful reads, including the final ones. */
  List<Op> reads() {
    List<Op> reads = new ArrayList<>(last.values());
    ops.stream().filter(op -> op.isRead() && op.outcome() == Op.Outcome.OK).forEach(reads::add);
    return reads;
  }

  /** Returns the put of this value, whatever its outcome. */
  Optional<Op> put(long value) {
    int low = 0;
    int high = putsByValue.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      long at = putsByValue[middle].value();
      if (at == value) {
        return Optional.of(putsByValue[middle]);
      }
      if (at < value) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the revision of a put from its acknowledgement or from reads, or 0 if it is unknown.
   */
  long revisionOf(Op put) {
    return put.isAcked() ? put.revision() : learnedRevisions.getOrDefault(put.value(), 0L);
  }

  Map<Integer, Op> before() {
    return before;
  }

  Map<Integer, Op> last() {
    return last;
  }

  /**
   * Returns the rejected puts and those with unknown outcome. Later histories must check them too.
   */
  public List<Op> unsettled() {
    return ops.stream()
        .filter(op -> op.isPut() && op.outcome() != Op.Outcome.OK)
        .filter(op -> revisionOf(op) == 0)
        .toList();
  }
}
