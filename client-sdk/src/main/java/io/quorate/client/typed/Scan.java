package io.quorate.client.typed;

import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.function.Function;

/**
 * Selects a page of the entries of a typed view. By default it has up to 1,000 entries in ascending
 * key order. Immutable.
 */
public final class Scan<K> {
  private static final int DEFAULT_LIMIT = 1_000;

  private final Function<Layout<K, ?>, KeyRange> keys;
  private final RangeOptions options;

  private Scan(Function<Layout<K, ?>, KeyRange> keys, RangeOptions options) {
    this.keys = keys;
    this.options = options;
  }

  private Scan(Function<Layout<K, ?>, KeyRange> keys) {
    this(keys, RangeOptions.DEFAULT.withLimit(DEFAULT_LIMIT).withoutCount());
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
    return new Scan<>(keys, options.sortedBy(SortTarget.KEY, SortOrder.DESCENDING));
  }

  /** Sets the maximum number of entries in a page, at least 1. */
  public Scan<K> withLimit(int entries) {
    if (entries < 1) {
      throw new IllegalArgumentException("a page must have at least one entry: " + entries);
    }
    return new Scan<>(keys, options.withLimit(entries));
  }

  <V> TypedOperation<?, Page<K, V>> on(Layout<K, V> layout) {
    KeyRange range = keys.apply(layout);
    return new TypedOperation<>(
        new TxnOp.Range(range, options),
        (RangeResult found) -> new Page<>(
            found.kvs().stream().map(layout::entry).toList(),
            found.revision(),
            after(range, found)));
  }

  private Optional<Scan<K>> after(KeyRange range, RangeResult found) {
    if (!found.more()) {
      return Optional.empty();
    }
    Bytes last = found.kvs().get(found.kvs().size() - 1).key();
    KeyRange rest = options.inKeyOrder()
        ? new KeyRange(last.next(), range.end())
        : new KeyRange(range.start(), last);
    return Optional.of(new Scan<>(layout -> rest, options.at(found.revision())));
  }
}
