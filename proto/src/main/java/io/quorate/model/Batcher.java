package io.quorate.model;

import io.quorate.api.Internal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Collects items into batches that are bounded by count and by bytes. An item that exceeds the byte
 * limit alone is a batch of its own. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class Batcher<T> {

  private final int maxItems;
  private final long maxBytes;
  private final ToLongFunction<T> size;
  private final Consumer<List<T>> batches;
  private List<T> items = new ArrayList<>();
  private long bytes;

  /**
   * Creates an empty batcher.
   *
   * @param batches receives each batch, which is never empty, and may keep it
   */
  public Batcher(int maxItems, long maxBytes, ToLongFunction<T> size, Consumer<List<T>> batches) {
    this.maxItems = maxItems;
    this.maxBytes = maxBytes;
    this.size = size;
    this.batches = batches;
  }

  /** Divides items into consecutive batches. */
  public static <T> List<List<T>> divide(
      Iterable<T> items, int maxItems, long maxBytes, ToLongFunction<T> size) {
    List<List<T>> batches = new ArrayList<>();
    Batcher<T> batcher = new Batcher<>(maxItems, maxBytes, size, batches::add);
    items.forEach(batcher::add);
    batcher.flush();
    return batches;
  }

  /** Adds an item. Passes on the current batch first if the item does not fit into it. */
  public void add(T item) {
    long more = size.applyAsLong(item);
    if (items.size() == maxItems || bytes + more > maxBytes) {
      flush();
    }
    items.add(item);
    bytes += more;
  }

  /** Passes on the current batch, unless it is empty. */
  public void flush() {
    if (!items.isEmpty()) {
      List<T> full = items;
      items = new ArrayList<>();
      bytes = 0;
      batches.accept(full);
    }
  }
}
