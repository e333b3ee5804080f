package io.quorate.region.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects one page in the key order of its scan. Counts the keys of the range unless the query
 * skips the count. Not thread-safe.
 */
final class KeyOrderCollector implements RangeCollector {
  private final RangeQuery query;
  private final MvccReader.Bounds bounds;
  private final long page;
  private final long limit;
  private final List<KeyVersion> items = new ArrayList<>();
  private long bytes;
  private long count;
  private boolean more;
  private boolean tooLarge;

  KeyOrderCollector(RangeQuery query, MvccReader.Bounds bounds) {
    this.query = query;
    this.bounds = bounds;
    this.page = query.pageBytes() > 0 && bounds.cut()
        ? Math.min(query.pageBytes(), bounds.bytes())
        : bounds.bytes();
    this.limit = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
  }

  @Override
  public boolean add(KeyCursor scan) {
    count++;
    if (more) {
      return true;
    }
    if (items.size() < limit && bytes < page) {
      Version version = scan.version();
      if (query.accepts(version)) {
        KeyVersion item = MvccReader.shown(scan.key(), version, query);
        items.add(item);
        bytes += item.weight();
      }
      return true;
    }
    if (query.isFiltered() && !query.accepts(scan.version())) {
      return true;
    }
    tooLarge = items.size() < limit && !bounds.cut();
    more = true;
    return !tooLarge && !query.skipCount();
  }

  @Override
  public boolean onlyCounts() {
    return more;
  }

  @Override
  public void addCount(long keys) {
    count += keys;
  }

  @Override
  public long weight() {
    return bytes;
  }

  @Override
  public Optional<RangeResult> result() {
    return tooLarge
        ? Optional.empty()
        : Optional.of(new RangeResult(items, more, query.skipCount() ? 0 : count));
  }
}
