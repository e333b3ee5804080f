package io.quorate.client.typed;

import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnOp;
import io.quorate.client.call.ScanRanges;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects a page of the entries of a typed view. By default it has up to 1,000 entries in ascending
 * key order. Immutable.
 */
public final class Scan<K> {
  private static final int DEFAULT_LIMIT = 1_000;

  private final Function<Layout<K, ?>, KeyRange> keys;
  private final RangeOptions options;

  /** Stored key after which the scan begins; null to begin with the first one. */
  private final @Nullable Bytes position;

  private Scan(
      Function<Layout<K, ?>, KeyRange> keys, RangeOptions options, @Nullable Bytes position) {
    this.keys = keys;
    this.options = options;
    this.position = position;
  }

  private Scan(Function<Layout<K, ?>, KeyRange> keys) {
    this(keys, RangeOptions.DEFAULT.withLimit(DEFAULT_LIMIT).withoutCount(), null);
  }

  /** Selects all keys of the view. */
  public static <K> Scan<K> all() {
    return new Scan<>(Layout::inOrder);
  }

  /** Selects the keys from one on and before another one. */
  public static <K> Scan<K> range(K from, K to) {
    return new Scan<>(layout -> layout.range(from, to));
  }

  /** Selects the keys that start with a text or with the elements of a tuple. */
  public static <K> Scan<K> startingWith(K key) {
    return new Scan<>(layout -> layout.startingWith(key));
  }

  /** Starts with the greatest key. */
  public Scan<K> descending() {
    return new Scan<>(keys, options.sortedBy(SortTarget.KEY, SortOrder.DESCENDING), position);
  }

  /** Sets the maximum number of entries in a page, at least 1. */
  public Scan<K> withLimit(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException("a page must have at least one entry: " + entries);
    }
    return new Scan<>(keys, options.withLimit(entries), position);
  }

  /**
   * Continues after the position of a {@linkplain Page#nextToken token}, at its revision. Range,
   * direction and limit stay those of this scan, so the token may come from an untrusted caller. A
   * forged one can name any key of the range, and any revision that is not compacted.
   *
   * <p>Once the revision is compacted, the read fails with a {@link RefusedException} with the code
   * {@code COMPACTED}. It fails with an {@link IllegalArgumentException} if the position is outside
   * the range, or the revision does not exist yet.
   *
   * @throws IllegalArgumentException if the text is no token
   */
  public Scan<K> after(String token) {
    PageToken decoded = PageToken.decode(token);
    return new Scan<>(keys, options.at(decoded.revision()), decoded.key());
  }

  /**
   * Keeps the position that {@link #after} or {@link Page#next} has set, and drops its revision.
   * Such a scan never expires, but its page may show a later state than the preceding one.
   */
  public Scan<K> atNewestRevision() {
    return new Scan<>(keys, options.at(0), position);
  }

  TxnOp.Range read(Layout<K, ?> layout) {
    KeyRange range = keys.apply(layout);
    if (position == null) {
      return new TxnOp.Range(range, options);
    }
    if (!range.contains(position)) {
      throw PageToken.invalid("is outside the range of this scan");
    }
    return new TxnOp.Range(ScanRanges.after(range, position, options.order()), options);
  }

  <V> TypedOperation<?, Page<K, V>> on(Layout<K, V> layout) {
    TxnOp.Range read = read(layout);
    return new TypedOperation<>(
        read,
        (RangeResult found) -> new Page<>(
            found.kvs().stream().map(layout::entry).toList(),
            found.revision(),
            next(read.range(), found)),
        this::explain);
  }

  private RuntimeException explain(RefusedException refused) {
    if (refused.code() == RefusalCode.COMPACTED && options.revision() > 0) {
      return new RefusedException(
          RefusalCode.COMPACTED,
          refused.getMessage() + ": the scan of revision " + options.revision()
              + " has expired; start again at the first page, or continue with atNewestRevision()",
          refused.compacted());
    }
    return refused.code() == RefusalCode.FUTURE_REVISION && position != null
        ? PageToken.invalid("has a revision that this cluster has not reached")
        : refused;
  }

  private Optional<Scan<K>> next(KeyRange range, RangeResult found) {
    if (!found.more()) {
      return Optional.empty();
    }
    Bytes last = found.kvs().get(found.kvs().size() - 1).key();
    KeyRange rest = ScanRanges.after(range, last, options.order());
    return Optional.of(new Scan<>(layout -> rest, options.at(found.revision()), null));
  }
}
