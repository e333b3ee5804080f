package io.quorate.client.call;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Merges the results of several regions for parts of one range into one result, as if a single
 * region had returned it. Pure.
 */
public final class RangeMerge {
  private RangeMerge() {}

  /**
   * Merges, sorts and truncates the result.
   *
   * @param parts in key order; each is sorted as requested, and contains at least the keys up to
   *     the limit
   */
  static RangeResult merge(long revision, List<RangeResult> parts, RangeOptions options) {
    List<KeyValue> all = new ArrayList<>();
    List<RangeResult> ordered = new ArrayList<>(parts);
    boolean byKey = options.target() == SortTarget.KEY;
    if (byKey && options.order() == SortOrder.DESCENDING) {
      Collections.reverse(ordered);
    }
    long count = 0;
    boolean more = false;
    for (RangeResult part : ordered) {
      all.addAll(part.kvs());
      count += part.count();
      more |= part.more();
    }
    if (!byKey) {
      all.sort(options.comparator());
    }
    long limit = options.limit();
    if (limit > 0 && all.size() > limit) {
      more = true;
      all = all.subList(0, (int) limit);
    }
    return new RangeResult(revision, all, more, count);
  }

  /** Returns the same keys in the same order without their values. */
  static RangeResult withoutValues(RangeResult result) {
    List<KeyValue> keys = result.kvs().stream().map(KeyValue::withoutValue).toList();
    return new RangeResult(result.revision(), keys, result.more(), result.count());
  }
}
