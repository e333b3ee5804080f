package io.quorate.client.txn;

import io.quorate.client.Compare;
import io.quorate.client.OperationKind;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Collects the reads that a transaction needs at its start revision before it can run. Pure.
 * Created for one transaction. Not thread-safe.
 */
final class TxnReads {
  /**
   * A range operation that earlier writes of the transaction do not affect. Its result is that of a
   * plain read.
   *
   * @param place position among the operations of the path, without nested transactions
   * @param pinned whether the operation names a revision
   */
  record Direct(int place, KeyRange range, RangeOptions options, boolean pinned) {}

  /** Ranges that are needed completely, and whether with their values. */
  private final Map<KeyRange, Boolean> whole = new LinkedHashMap<>();

  /** Those of them whose keys are deleted one by one. */
  private final Set<KeyRange> deleted = new HashSet<>();

  private final List<Direct> direct = new ArrayList<>();
  private final Set<KeyRange> readSet = new LinkedHashSet<>();

  /** Direct reads that may depend on only a part of their range, by their places. */
  private final Map<Integer, PartialRead> partial = new LinkedHashMap<>();

  private final List<KeyRange> writtenBefore = new ArrayList<>();
  private int place;

  private final LargeDeletions large;

  private TxnReads(LargeDeletions large) {
    this.large = large;
  }

  /** Returns the reads for the evaluation of the compares. */
  static TxnReads ofCompares(Txn txn) {
    TxnReads reads = new TxnReads(LargeDeletions.NONE);
    TxnPath.compares(
        txn, compare -> reads.need(compare.range(), compare.target() == Compare.Target.VALUE));
    return reads;
  }

  /** Returns the reads for the execution of the path. */
  static TxnReads ofPath(TxnPath path, LargeDeletions large) {
    TxnReads reads = new TxnReads(large);
    path.evaluated(compare -> reads.addToReadSet(compare.range()));
    path.forEach(reads::collect);
    return reads;
  }

  Map<KeyRange, Boolean> whole() {
    return whole;
  }

  boolean deletes(KeyRange range) {
    return deleted.contains(range);
  }

  List<Direct> direct() {
    return direct;
  }

  /** Returns all ranges that the reads may depend on. */
  List<KeyRange> readSet() {
    Set<KeyRange> all = new LinkedHashSet<>(readSet);
    partial.values().forEach(read -> all.add(read.range()));
    return List.copyOf(all);
  }

  /**
   * Returns the ranges that must not change before the commit, given the results of
   * {@link #direct}.
   */
  List<KeyRange> readSet(Map<Integer, RangeResult> results) {
    Set<KeyRange> all = new LinkedHashSet<>(readSet);
    partial.forEach((at, read) ->
        all.add(read.merge(Objects.requireNonNull(results.get(at)), 0).dependsOn()));
    return List.copyOf(all);
  }

  private void need(KeyRange range, boolean values) {
    if (!range.isEmpty()) {
      whole.merge(range, values, Boolean::logicalOr);
    }
  }

  private void addToReadSet(KeyRange range) {
    if (!range.isEmpty()) {
      readSet.add(range);
    }
  }

  private void readRemainder(KeyRange range, boolean values) {
    for (KeyRange piece : large.remainder(range, place)) {
      need(piece, values);
      addToReadSet(piece);
    }
  }

  private void collect(TxnOp op) {
    if (TxnRules.keepsDeadline(op)) {
      op.ranges(key -> need(key, /* values= */ false));
      op.ranges(this::addToReadSet);
    }
    if (op instanceof TxnOp.Put put) {
      if (put.options().previous() || put.options().requiresKey()) {
        need(
            KeyRange.single(put.key()),
            put.options().previous() || put.options().ignoreValue());
      }
      writtenBefore.add(KeyRange.single(put.key()));
    } else if (op instanceof TxnOp.Update update) {
      // Later reads of the transaction see the result. They are relied on, so it is exact then.
      need(KeyRange.single(update.key()), /* values= */ true);
      writtenBefore.add(KeyRange.single(update.key()));
    } else if (op instanceof TxnOp.Delete delete) {
      if (!large.isAt(place)) {
        deleted.addAll(large.remainder(delete.range(), place));
      }
      if (!large.isAt(place) || delete.options().previous()) {
        readRemainder(delete.range(), delete.options().previous());
      }
      writtenBefore.add(delete.range());
    } else if (op instanceof TxnOp.Range read) {
      collect(read);
    } else if (op.kind() != OperationKind.APPEND) {
      throw new IllegalArgumentException(
          "a transaction over several regions cannot plan " + op.kind());
    }
    place++;
  }

  private void collect(TxnOp.Range read) {
    RangeOptions options = read.options();
    if (options.revision() > 0) {
      direct.add(new Direct(place, read.range(), options, /* pinned= */ true));
      return;
    }
    if (writtenBefore.stream().anyMatch(range -> range.overlaps(read.range()))) {
      readRemainder(
          read.range(),
          !options.countOnly() && (!options.keysOnly() || options.target() == SortTarget.VALUE));
    } else if (!options.count() && PartialRead.suits(read.range(), options)) {
      PartialRead part = new PartialRead(read.range(), options, Map.of());
      partial.put(place, part);
      direct.add(new Direct(place, read.range(), part.storedOptions(), /* pinned= */ false));
    } else {
      addToReadSet(read.range());
      direct.add(new Direct(place, read.range(), options, /* pinned= */ false));
    }
  }
}
