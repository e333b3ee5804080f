package io.quorate.client;

import io.quorate.api.Api;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Options of a range request. Start from {@link #DEFAULT} and change what is needed.
 *
 * @param limit maximum number of keys to return, after sorting and filters; 0: all
 * @param revision revision to read at; 0: the newest
 * @param target field to sort by
 * @param order sort direction
 * @param keysOnly whether to omit the values
 * @param countOnly whether to return only the count
 * @param count whether to count all keys of the range
 * @param filter filter by revisions; does not affect the count
 * @param timeout of the whole request; absent: the client's request timeout
 * @param belowCompacted whether to read at a compacted revision while its versions still exist; for
 *     owners of GC barriers
 * @param stale whether any replica may serve the read; the result is then a past state, the same
 *     over all regions, at most one or two seconds old while the replicas receive messages from
 *     their leaders; the result contains its revision
 */
@Api
public record RangeOptions(
    long limit,
    long revision,
    SortTarget target,
    SortOrder order,
    boolean keysOnly,
    boolean countOnly,
    boolean count,
    RevisionFilter filter,
    Optional<Duration> timeout,
    boolean belowCompacted,
    boolean stale) {
  /** Returns all keys at the newest revision, in key order, with their count. */
  public static final RangeOptions DEFAULT = new RangeOptions(
      0,
      0,
      SortTarget.KEY,
      SortOrder.ASCENDING,
      false,
      false,
      true,
      RevisionFilter.NONE,
      Optional.empty(),
      false,
      false);

  public RangeOptions {
    if (limit < 0 || revision < 0) {
      throw new IllegalArgumentException("limit and revision must be 0 or more");
    }
  }

  public RangeOptions withLimit(long keys) {
    return with(builder -> builder.limit = keys);
  }

  public RangeOptions at(long atRevision) {
    return with(builder -> builder.revision = atRevision);
  }

  public RangeOptions sortedBy(SortTarget by, SortOrder direction) {
    return with(builder -> {
      builder.target = by;
      builder.order = direction;
    });
  }

  public RangeOptions withKeysOnly() {
    return with(builder -> builder.keysOnly = true);
  }

  public RangeOptions withValues() {
    return with(builder -> builder.keysOnly = false);
  }

  public RangeOptions withCountOnly() {
    return with(builder -> {
      builder.countOnly = true;
      builder.count = true;
    });
  }

  /** Omits the count, which saves the stores a scan. The count of the result is 0. */
  public RangeOptions withoutCount() {
    return with(builder -> builder.count = false);
  }

  public RangeOptions filtered(RevisionFilter by) {
    return with(builder -> builder.filter = by);
  }

  public RangeOptions withTimeout(Duration whole) {
    return with(builder -> builder.timeout = Optional.of(whole));
  }

  /**
   * Allows reads below the compacted revision while the versions still exist. For owners of GC
   * barriers.
   */
  public RangeOptions withBelowCompacted() {
    return with(builder -> builder.belowCompacted = true);
  }

  /**
   * Allows any replica to serve the read. Such reads scale with the number of replicas, and need no
   * leader if the revision is old enough.
   */
  public RangeOptions withStale() {
    return with(builder -> builder.stale = true);
  }

  /** Only the region leaders serve the read, so it returns every acknowledged write. */
  public RangeOptions withoutStale() {
    return with(builder -> builder.stale = false);
  }

  /** Returns whether the keys are requested in ascending key order. */
  public boolean inKeyOrder() {
    return target == SortTarget.KEY && order == SortOrder.ASCENDING;
  }

  /** Returns the requested sort order. Ties are sorted by key. */
  public Comparator<KeyValue> comparator() {
    Comparator<KeyValue> by = target.ascending();
    return (order == SortOrder.ASCENDING ? by : by.reversed()).thenComparing(KeyValue::key);
  }

  private RangeOptions with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.finish();
  }

  /** Mutable copy of the options. Not thread-safe; used within one call. */
  private final class Builder {
    private long limit = RangeOptions.this.limit;
    private long revision = RangeOptions.this.revision;
    private SortTarget target = RangeOptions.this.target;
    private SortOrder order = RangeOptions.this.order;
    private boolean keysOnly = RangeOptions.this.keysOnly;
    private boolean countOnly = RangeOptions.this.countOnly;
    private boolean count = RangeOptions.this.count;
    private RevisionFilter filter = RangeOptions.this.filter;
    private Optional<Duration> timeout = RangeOptions.this.timeout;
    private boolean belowCompacted = RangeOptions.this.belowCompacted;
    private boolean stale = RangeOptions.this.stale;

    RangeOptions finish() {
      return new RangeOptions(
          limit,
          revision,
          target,
          order,
          keysOnly,
          countOnly,
          count,
          filter,
          timeout,
          belowCompacted,
          stale);
    }
  }
}
