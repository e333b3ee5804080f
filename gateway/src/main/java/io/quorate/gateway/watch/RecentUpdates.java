package io.quorate.gateway.watch;

import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The newest events of a {@link SharedWatch}, for subscriptions that are a little behind. It has
 * all events after {@link #base}, in complete revisions. Not thread-safe.
 */
final class RecentUpdates {
  /** Heap of an event beside its keys and values. */
  private static final int EVENT_BYTES = 384;

  /** Size up to which updates are combined. Such a response needs no reservation. */
  private static final int BATCH_BYTES = 32 << 10;

  private record Entry(List<WatchEvent> events, long bytes, long tick) {}

  private final MemoryPool memory;

  /** By the revision of the last event. */
  private final NavigableMap<Long, Entry> entries = new TreeMap<>();

  private long base;
  private long bytes;

  RecentUpdates(MemoryPool memory, long base) {
    this.memory = memory;
    this.base = base;
  }

  long base() {
    return base;
  }

  /**
   * Adds events. Drops the oldest ones as needed, and leaves half of the memory to other ranges.
   */
  void add(List<WatchEvent> events, long tick) {
    long size = WatchResponses.bytes(events) + (long) EVENT_BYTES * events.size();
    while (bytes + size > memory.limit() / 2 || !memory.tryTake(size, /* passes= */ true)) {
      if (entries.isEmpty()) {
        skip(events);
        return;
      }
      dropOldest();
    }
    bytes += size;
    entries.put(lastRevision(events), new Entry(events, size, tick));
  }

  /** Continues after events that are not kept. */
  void skip(List<WatchEvent> events) {
    dropBefore(Long.MAX_VALUE);
    base = lastRevision(events);
  }

  private static long lastRevision(List<WatchEvent> events) {
    return events.get(events.size() - 1).revision();
  }

  void dropBefore(long tick) {
    while (!entries.isEmpty() && entries.firstEntry().getValue().tick() < tick) {
      dropOldest();
    }
  }

  private void dropOldest() {
    base = entries.firstKey();
    long size = entries.pollFirstEntry().getValue().bytes();
    bytes -= size;
    memory.release(size);
  }

  /**
   * Returns the next update after a revision. It may begin with earlier events.
   *
   * @param complete revision up to which all events were added
   */
  WatchUpdate after(long revision, long complete) {
    List<WatchEvent> events = new ArrayList<>();
    long size = 0;
    for (Entry entry : entries.tailMap(revision, false).values()) {
      size += entry.bytes();
      if (size > BATCH_BYTES && !events.isEmpty()) {
        return new WatchUpdate(events, lastRevision(events));
      }
      events.addAll(entry.events());
    }
    return new WatchUpdate(events, complete);
  }
}
