package io.quorate.client.recipe;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.SortOrder;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallResults;
import io.quorate.client.typed.Entry;
import io.quorate.client.typed.Scan;
import io.quorate.client.typed.TypedView;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A {@link CachedPrefix} of the keys of a typed view. It holds the stored form and decodes on each
 * read, so a value that the codec refuses fails only the reads that return it. All reads fail like
 * {@link CachedPrefix#view} when the copy is no longer updated. Thread-safe.
 */
public final class TypedCache<K, V> implements AutoCloseable {
  private final TypedView<K, V> view;
  private final CachedPrefix stored;

  private TypedCache(TypedView<K, V> view, CachedPrefix stored) {
    this.view = view;
    this.stored = stored;
  }

  /** Loads the keys of a view. The future completes when the copy is complete. */
  public static <K, V> CompletableFuture<TypedCache<K, V>> open(
      TypedView<K, V> view, CachedPrefix.Limits limits, CachedPrefix.Listener listener) {
    return CallResults.map(
        CachedPrefix.open(view.client(), view.keys(), limits, listener),
        stored -> new TypedCache<>(view, stored),
        CachedPrefix::close);
  }

  public Optional<V> get(K key) {
    return stored.get(view.key(key)).map(kv -> view.entry(kv).value());
  }

  /** Returns all entries in key order, at one revision. */
  public List<Entry<K, V>> entries() {
    return scan(Scan.all()).toList();
  }

  /**
   * Returns the entries of a scan, at one revision. The stream decodes only those that it passes.
   */
  public Stream<Entry<K, V>> scan(Scan<K> scan) {
    TxnOp.Range read = view.read(scan);
    RangeOptions options = read.options();
    if (options.revision() > 0) {
      throw new IllegalArgumentException("a cache has no past revisions; use atNewestRevision()");
    }
    KeyRange range = read.range();
    NavigableMap<Bytes, KeyValue> keys = stored.view().keys().tailMap(range.start(), true);
    if (!range.isUnbounded()) {
      keys = keys.headMap(range.end(), false);
    }
    return (options.order() == SortOrder.DESCENDING ? keys.descendingMap() : keys)
        .values().stream()
            .limit(options.limit() == 0 ? Long.MAX_VALUE : options.limit())
            .map(view::entry);
  }

  /**
   * Waits until the copy contains every write that was acknowledged before this call. Returns the
   * copy's revision.
   */
  public CompletableFuture<Long> sync() {
    return stored.sync();
  }

  @Override
  public void close() {
    stored.close();
  }
}
