package io.quorate.client.txn;

import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The deletions of a path that lock their ranges, since a lock for each key would be too much.
 * Pure.
 *
 * @param byPlace the ranges of each, in key order and without what earlier operations delete, by
 *     its position among the operations of the path
 */
record LargeDeletions(NavigableMap<Integer, List<KeyRange>> byPlace) {
  static final LargeDeletions NONE = new LargeDeletions(new TreeMap<>());

  /** No key is empty. */
  private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY.next(), Bytes.EMPTY);

  /** Selects the deletions of ranges that contain no other write. */
  static LargeDeletions of(TxnPath path) {
    List<TxnOp> operations = new ArrayList<>();
    path.forEach(operations::add);
    // An append must be the primary key.
    if (operations.stream().anyMatch(TxnOp.Append.class::isInstance)) {
      return NONE;
    }
    List<KeyRange> put = new ArrayList<>();
    operations.stream()
        .filter(operation -> operation.writes() && !(operation instanceof TxnOp.Delete))
        .forEach(operation -> operation.ranges(put::add));
    ReadSet written = new ReadSet(put);
    NavigableMap<Integer, List<KeyRange>> large = new TreeMap<>();
    List<KeyRange> deleted = new ArrayList<>();
    for (int place = 0; place < operations.size(); place++) {
      if (operations.get(place) instanceof TxnOp.Delete delete
          && delete.range().overlaps(ALL_KEYS)) {
        KeyRange range = delete.range().intersect(ALL_KEYS);
        if (!range.isSingle() && !written.overlaps(range)) {
          large.put(place, without(range, deleted));
        }
        deleted.add(range);
      }
    }
    large.values().removeIf(List::isEmpty);
    return new LargeDeletions(large);
  }

  private static List<KeyRange> without(KeyRange range, List<KeyRange> holes) {
    List<KeyRange> rest = range.isEmpty() ? List.of() : List.of(range);
    for (KeyRange hole : holes) {
      List<KeyRange> next = new ArrayList<>();
      for (KeyRange piece : rest) {
        if (!piece.overlaps(hole)) {
          next.add(piece);
          continue;
        }
        if (piece.start().compareTo(hole.start()) < 0) {
          next.add(new KeyRange(piece.start(), hole.start()));
        }
        if (KeyRange.compareEnds(hole.end(), piece.end()) < 0) {
          next.add(new KeyRange(hole.end(), piece.end()));
        }
      }
      rest = next;
    }
    return rest;
  }

  boolean isEmpty() {
    return byPlace.isEmpty();
  }

  boolean isAt(int place) {
    return byPlace.containsKey(place);
  }

  /** Returns the parts of a range that no large deletion before the place covers, in key order. */
  List<KeyRange> remainder(KeyRange range, int place) {
    return isEmpty()
        ? List.of(range)
        : without(
            range,
            byPlace.headMap(place).values().stream().flatMap(List::stream).toList());
  }

  /**
   * Returns the number of sub-revisions that each deletion receives, since its keys are counted
   * only when it holds its locks. One further share remains for the other writes.
   */
  int subsEach() {
    return Integer.MAX_VALUE / (byPlace.size() + 1);
  }
}
