package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One range read that can pause between two keys, so that a long read shares its thread with short
 * ones. It shows the state at its revision. Keys that are only counted are left to the source's
 * {@link KeyCounter}. Not thread-safe. Must be closed.
 */
public final class RangeReading implements AutoCloseable {
  private static final int DELETED_PER_CHECK = 64;

  private final VersionSource source;
  private final RangeQuery query;
  private final long revision;
  private final RangeCollector collector;
  private @Nullable KeyCursor scan;
  private @Nullable KeyCounter counter;
  private long deleted;

  private RangeReading(
      VersionSource source, RangeQuery query, long revision, RangeCollector collector) {
    this.source = source;
    this.query = query;
    this.revision = revision;
    this.collector = collector;
  }

  /** Starts a read like {@link MvccReader#range}, for a range that may contain many keys. */
  public static RangeReading begin(
      VersionSource source, RangeQuery query, long revision, MvccReader.Bounds bounds) {
    RangeReading reading =
        new RangeReading(source, query, revision, RangeCollector.of(query, bounds));
    if (!reading.collector.onlyCounts() || !reading.leaveToCounter(query.range())) {
      reading.scan = query.scan(source, query.range(), revision);
    }
    return reading;
  }

  private boolean leaveToCounter(KeyRange rest) {
    counter = source.counter(rest, revision).orElse(null);
    return counter != null;
  }

  /**
   * Continues the read.
   *
   * @param keys maximum number of keys to visit before the read pauses, including deleted keys
   * @return whether the result is complete; this method must not be called again after that
   */
  public boolean advance(int keys) {
    int left = keys;
    for (KeyCursor at = scan; at != null; at = scan) {
      if (left == 0) {
        return false;
      }
      left--;
      if (!at.next() || (at.isLive() && !add(at))) {
        return true;
      }
      if (scan != null && !at.isLive() && ++deleted % DELETED_PER_CHECK == 0 && !skipDeleted(at)) {
        return true;
      }
    }
    KeyCounter rest = counter;
    if (rest == null || !rest.advance(left)) {
      return false;
    }
    collector.addCount(rest.count());
    return true;
  }

  /** Continues behind the deleted keys that are known to follow. Returns false if none remain. */
  private boolean skipDeleted(KeyCursor at) {
    KeyRange empty = source.emptyAround(at.key(), revision).orElse(null);
    if (empty == null) {
      return true;
    }
    KeyRange all = query.range();
    Bytes border = query.isReverse() ? empty.start() : empty.end();
    KeyRange rest =
        query.isReverse() ? KeyRange.of(all.start(), border) : KeyRange.of(border, all.end());
    if (border.isEmpty() || rest.isEmpty()) {
      return false;
    }
    scan = query.scan(source, rest, revision);
    at.close();
    return true;
  }

  /** Adds the key; if those behind it only count, they need no walk. */
  private boolean add(KeyCursor at) {
    boolean onlyCounted = collector.onlyCounts();
    if (!collector.add(at)) {
      return false;
    }
    if (!onlyCounted && collector.onlyCounts() && leaveToCounter(query.after(at.key()))) {
      at.close();
      scan = null;
    }
    return true;
  }

  /** Returns the {@link KeyVersion#weight} of the keys that are kept so far. */
  public long weight() {
    return collector.weight();
  }

  /** Returns the complete result, or empty if it exceeds the bounds and must not be truncated. */
  public Optional<RangeResult> result() {
    return collector.result();
  }

  @Override
  public void close() {
    if (scan != null) {
      scan.close();
    }
  }
}
