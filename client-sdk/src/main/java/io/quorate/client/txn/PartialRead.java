package io.quorate.client.txn;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.SortTarget;
import io.quorate.client.call.ScanRanges;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A transaction's read of the first or last keys of a range, or of their number. Combines the
 * transaction's own writes with only as many stored keys as the result needs. Pure.
 *
 * @param written own writes in the range; an empty value marks a deleted key
 */
record PartialRead(KeyRange range, RangeOptions options, Map<Bytes, Optional<KeyValue>> written) {
  static boolean suits(KeyRange range, RangeOptions options) {
    boolean limited = options.target() == SortTarget.KEY
        && options.limit() > 0
        && options.limit() < Integer.MAX_VALUE;
    return (limited || options.countOnly()) && !range.isEmpty() && !range.isSingle();
  }

  /**
   * Returns the options for the stored keys. Their limit leaves one key beyond the result, even if
   * own writes hide some.
   */
  RangeOptions storedOptions() {
    long hidden = written.size() - shownWrites().count();
    return options.countOnly() ? options : options.withLimit(options.limit() + hidden + 1);
  }

  /** Returns the written keys of which the count must know whether they are stored. */
  Set<Bytes> keysToCheck() {
    return counts() ? written.keySet() : Set.of();
  }

  /** @param dependsOn the part of the range whose change could change the result */
  record Merged(RangeResult result, KeyRange dependsOn) {}

  /**
   * @param stored result of a read with {@link #storedOptions}
   * @param replaced number of the {@link #keysToCheck} that are stored
   */
  Merged merge(RangeResult stored, int replaced) {
    long live = written.values().stream().filter(Optional::isPresent).count();
    long count = counts() ? stored.count() - replaced + live : 0;
    if (options.countOnly()) {
      return new Merged(new RangeResult(stored.revision(), List.of(), false, count), range);
    }
    List<KeyValue> kvs = Stream.concat(
            stored.kvs().stream().filter(kv -> !written.containsKey(kv.key())), shownWrites())
        .sorted(options.comparator())
        .toList();
    int size = (int) Math.min(options.limit(), kvs.size());
    boolean more = kvs.size() > size;
    return new Merged(
        new RangeResult(stored.revision(), kvs.subList(0, size), more, count),
        more && !counts()
            ? ScanRanges.through(range, kvs.get(size).key(), options.order())
            : range);
  }

  private boolean counts() {
    return options.count() || options.countOnly();
  }

  private Stream<KeyValue> shownWrites() {
    return written.values().stream()
        .flatMap(Optional::stream)
        .filter(options.filter()::accepts)
        .map(kv -> options.keysOnly() ? kv.withoutValue() : kv);
  }
}
