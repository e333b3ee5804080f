package io.quorate.region.mvcc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** Collects the first keys in the order of another field than the key. Not thread-safe. */
final class SortingCollector implements RangeCollector {
  private final RangeQuery query;
  private final long maxBytes;
  private final long limit;
  private final Comparator<KeyVersion> order;
  /**
   * The items kept so far. The last one in sort order is at the head, so that a better item
   * replaces it.
   */
  private final PriorityQueue<KeyVersion> kept;

  private long bytes;
  private long count;
  private long matches;

  SortingCollector(RangeQuery query, MvccReader.Bounds bounds) {
    this.query = query;
    this.maxBytes = bounds.bytes();
    this.limit = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
    this.order = order(query);
    this.kept = new PriorityQueue<>(Collections.reverseOrder(order));
  }

  @Override
  public boolean add(KeyCursor scan) {
    count++;
    Version version = scan.version();
    if (!query.accepts(version)) {
      return true;
    }
    matches++;
    KeyVersion item = new KeyVersion(scan.key(), version);
    kept.add(item);
    bytes += item.weight();
    if (kept.size() > limit) {
      bytes -= kept.remove().weight();
    }
    return bytes <= maxBytes;
  }

  @Override
  public long weight() {
    return bytes;
  }

  @Override
  public Optional<RangeResult> result() {
    if (bytes > maxBytes) {
      return Optional.empty();
    }
    List<KeyVersion> items = new ArrayList<>(kept);
    items.sort(order);
    if (query.keysOnly()) {
      items.replaceAll(item -> MvccReader.shown(item.key(), item.version(), query));
    }
    return Optional.of(
        new RangeResult(items, matches > items.size(), query.skipCount() ? 0 : count));
  }

  /** Breaks ties by key, so that every replica returns the same result. */
  static Comparator<KeyVersion> order(RangeQuery query) {
    Comparator<KeyVersion> by = switch (query.target()) {
      case KEY -> Comparator.comparing(KeyVersion::key);
      case VERSION -> Comparator.comparingLong(item -> item.version().version());
      case CREATE -> Comparator.comparingLong(item -> item.version().createRevision());
      case MOD -> Comparator.comparingLong(item -> item.version().modRevision());
      case VALUE -> Comparator.comparing(item -> item.version().value());
    };
    return (query.order() == RangeQuery.Order.DESCEND ? by.reversed() : by)
        .thenComparing(KeyVersion::key);
  }
}
