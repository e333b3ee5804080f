package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * Reads ranges with etcd's semantics (etcd server/etcdserver/txn/range.go): filter, sort, then
 * limit. The count ignores all three. Stateless.
 */
public final class MvccReader {
  private MvccReader() {}

  /**
   * Limits the size of a result.
   *
   * @param bytes maximum sum of {@link KeyVersion#weight()}
   * @param cut whether a result in key order may end at the limit with {@code more} set; otherwise
   *     the read fails
   */
  public record Bounds(long bytes, boolean cut) {}

  /**
   * Reads a range at a revision.
   *
   * @param revision revision to read at; replaces the revision of the query
   * @return empty if the result exceeds the bounds and must not be truncated; results sorted by
   *     another field than the key are never truncated
   */
  public static Optional<RangeResult> range(
      VersionSource source, RangeQuery query, long revision, Bounds bounds) {
    if (query.range().isEmpty()) {
      return Optional.of(RangeResult.EMPTY);
    }
    if (query.range().isSingle()) {
      return single(source, query, revision, bounds);
    }
    try (RangeReading reading = RangeReading.begin(source, query, revision, bounds)) {
      boolean complete = false;
      while (!complete) {
        complete = reading.advance(Integer.MAX_VALUE);
      }
      return reading.result();
    }
  }

  private static Optional<RangeResult> single(
      VersionSource source, RangeQuery query, long revision, Bounds bounds) {
    Bytes key = query.range().start();
    Version version =
        revision == VersionSource.NEWEST ? source.newest(key) : source.at(key, revision);
    if (!version.isLive()) {
      return Optional.of(RangeResult.EMPTY);
    }
    long count = query.skipCount() && !query.countOnly() ? 0 : 1;
    if (query.countOnly() || !query.accepts(version)) {
      return Optional.of(new RangeResult(List.of(), false, count));
    }
    KeyVersion found = shown(key, version, query);
    return !bounds.cut() && found.weight() > bounds.bytes()
        ? Optional.empty()
        : Optional.of(new RangeResult(List.of(found), false, count));
  }

  static KeyVersion shown(Bytes key, Version version, RangeQuery query) {
    return new KeyVersion(key, query.keysOnly() ? version.withoutValue() : version);
  }
}
