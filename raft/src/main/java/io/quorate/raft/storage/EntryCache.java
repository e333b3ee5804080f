package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;
import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last few entries of one log. jraft drops an entry from memory after it is applied. But
 * for each message, the leader and the follower need the term of the entry before it. Without this
 * cache, each heartbeat would read the database. Under load, each append would read the whole
 * previous entry. Written by the group's log stage, read by any thread.
 */
final class EntryCache {
  private static final int SLOTS = 8;

  /** Larger entries are held by weak references, so that a group keeps at most 32 KB in memory. */
  private static final int ENTRY_BYTES_MAX = 4 << 10;

  private final AtomicReferenceArray<@Nullable Supplier<@Nullable LogEntry>> slots =
      new AtomicReferenceArray<>(SLOTS);

  void add(LogEntry entry) {
    LogEntry kept = copy(entry);
    boolean small = LogRecord.dataLength(entry) <= ENTRY_BYTES_MAX;
    slots.set(slot(entry.getId().getIndex()), small ? () -> kept : new WeakReference<>(kept)::get);
  }

  @Nullable
  LogEntry get(long index) {
    Supplier<@Nullable LogEntry> slot = slots.get(slot(index));
    LogEntry entry = slot == null ? null : slot.get();
    return entry != null && entry.getId().getIndex() == index ? copy(entry) : null;
  }

  void clear() {
    for (int i = 0; i < SLOTS; i++) {
      slots.set(i, null);
    }
  }

  private static int slot(long index) {
    return (int) (index % SLOTS);
  }

  /** Returns a copy, because readers change the positions of its buffers. */
  private static LogEntry copy(LogEntry entry) {
    LogEntry copy = new LogEntry(entry.getType());
    copy.setId(entry.getId().copy());
    copy.setPeers(entry.getPeers());
    copy.setLearners(entry.getLearners());
    copy.setOldPeers(entry.getOldPeers());
    copy.setOldLearners(entry.getOldLearners());
    copy.setData(entry.getData() == null ? LogEntry.EMPTY_DATA : entry.getData().duplicate());
    return copy;
  }
}
