package io.quorate.region.watch;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The newest applied batches of a region, kept while a watcher catches up. Changes that were
 * applied during its last slice come from here. Otherwise it might never reach the end. Guarded by
 * the monitor of its {@link WatchHub}.
 */
final class Tail {
  private record Batch(long index, List<Event> events, long bytes) {}

  private final long maxBytes;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private boolean kept;
  private long from;
  private long bytes;

  Tail(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  boolean isKept() {
    return kept;
  }

  /** Starts to keep the batches after the index, unless it already keeps batches. */
  void keepFrom(long index) {
    if (!kept) {
      kept = true;
      from = index;
    }
  }

  void forget() {
    kept = false;
    batches.clear();
    bytes = 0;
  }

  /** Drops all batches up to the index, since events of its batch are missing. */
  void skip(long index) {
    batches.clear();
    bytes = 0;
    from = index;
  }

  void add(long index, List<Event> events) {
    long weight = 0;
    for (Event event : events) {
      weight += event.weight();
    }
    batches.add(new Batch(index, events, weight));
    bytes += weight;
    while (bytes > maxBytes && !batches.isEmpty()) {
      Batch oldest = batches.remove();
      bytes -= oldest.bytes();
      from = oldest.index();
    }
  }

  /** Returns whether the tail contains everything applied after the index. */
  boolean covers(long index) {
    return kept && from <= index;
  }

  void after(long index, Consumer<Event> to) {
    for (Batch batch : batches) {
      if (batch.index() > index) {
        batch.events().forEach(to);
      }
    }
  }
}
