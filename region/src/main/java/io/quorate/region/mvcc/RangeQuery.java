package io.quorate.region.mvcc;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/**
 * Parameters of a range read, with etcd's semantics: filter, then sort, then limit. The count
 * ignores all three.
 *
 * @param range range of user keys
 * @param revision revision to read at; 0 means the newest
 * @param limit maximum number of keys; 0 means no limit
 * @param target field to sort by
 * @param order sort direction; {@code NONE} means ascending for every target
 * @param keysOnly whether to return keys without values
 * @param countOnly whether to return only the count
 * @param minMod minimum mod revision; 0 disables the filter
 * @param maxMod maximum mod revision; 0 disables the filter
 * @param minCreate minimum create revision; 0 disables the filter
 * @param maxCreate maximum create revision; 0 disables the filter
 * @param pageBytes size in bytes at which a page in key order ends; 0 applies only the reader's
 *     bounds
 * @param skipCount whether to omit the count, so that a read may stop early
 */
public record RangeQuery(
    KeyRange range,
    long revision,
    long limit,
    Target target,
    Order order,
    boolean keysOnly,
    boolean countOnly,
    long minMod,
    long maxMod,
    long minCreate,
    long maxCreate,
    long pageBytes,
    boolean skipCount) {
  /** Field to sort by. */
  public enum Target {
    KEY,
    VERSION,
    CREATE,
    MOD,
    VALUE
  }

  /** Sort direction. */
  public enum Order {
    NONE,
    ASCEND,
    DESCEND
  }

  /** Returns a query for all keys of the range at the newest revision, in key order. */
  public static RangeQuery of(KeyRange range) {
    return new RangeQuery(range, 0, 0, Target.KEY, Order.NONE, false, false, 0, 0, 0, 0, 0, false);
  }

  public static RangeQuery of(Bytes key) {
    return of(KeyRange.single(key));
  }

  public RangeQuery at(long asOf) {
    return new RangeQuery(
        range, asOf, limit, target, order, keysOnly, countOnly, minMod, maxMod, minCreate,
        maxCreate, pageBytes, skipCount);
  }

  public RangeQuery withLimit(long keys) {
    return new RangeQuery(
        range, revision, keys, target, order, keysOnly, countOnly, minMod, maxMod, minCreate,
        maxCreate, pageBytes, skipCount);
  }

  public RangeQuery sortedBy(Target by, Order direction) {
    return new RangeQuery(
        range, revision, limit, by, direction, keysOnly, countOnly, minMod, maxMod, minCreate,
        maxCreate, pageBytes, skipCount);
  }

  public RangeQuery withPageBytes(long bytes) {
    return new RangeQuery(
        range, revision, limit, target, order, keysOnly, countOnly, minMod, maxMod, minCreate,
        maxCreate, bytes, skipCount);
  }

  /** Returns whether the result has another order than ascending keys. */
  public boolean isSorted() {
    return target != Target.KEY || order == Order.DESCEND;
  }

  /** Returns whether the result is in descending key order. */
  public boolean isReverse() {
    return target == Target.KEY && order == Order.DESCEND;
  }

  /** Returns whether {@link #scan} finds the keys in another order than that of the result. */
  boolean needsSort() {
    return target != Target.KEY;
  }

  /** Opens the scan that finds the keys of the result. */
  KeyCursor scan(VersionSource source, KeyRange part, long asOf) {
    return isReverse()
        ? source.scanReverse(part, asOf, needsValues())
        : source.keyCursor(part, asOf, needsValues());
  }

  /** Returns the part of the range that {@link #scan} passes after a key. */
  KeyRange after(Bytes key) {
    return isReverse() ? KeyRange.of(range.start(), key) : KeyRange.of(key.next(), range.end());
  }

  /** Returns whether the values are returned or compared. */
  boolean needsValues() {
    return !countOnly && (!keysOnly || target == Target.VALUE);
  }

  /** Returns whether the query filters keys by their revisions. */
  public boolean isFiltered() {
    return minMod != 0 || maxMod != 0 || minCreate != 0 || maxCreate != 0;
  }

  /** Returns whether the version passes the filters. */
  public boolean accepts(Version version) {
    return (minMod == 0 || version.modRevision() >= minMod)
        && (maxMod == 0 || version.modRevision() <= maxMod)
        && (minCreate == 0 || version.createRevision() >= minCreate)
        && (maxCreate == 0 || version.createRevision() <= maxCreate);
  }
}
