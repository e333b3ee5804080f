package io.quorate.raft.storage;

import com.alipay.sofa.jraft.entity.LogEntry;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the term and the checksum of each entry of one log in memory, eight bytes for each. Votes,
 * heartbeats and probes need only these, and an entry may have megabytes. Entries that were written
 * before the start are added when they are first read. Thread-safe.
 */
final class EntryDigests {
  /** A search for the start of a term, and the entries that are compared, fit many times. */
  private static final int OLD_ENTRIES_MAX = 128;

  private static final int SMALLEST = 16;

  /**
   * The entries that were appended since the start, without gaps; 0 where the term is too large.
   */
  @GuardedBy("this")
  private long[] appended = new long[SMALLEST];

  /** Index of the first element of {@link #appended}. */
  @GuardedBy("this")
  private long first;

  @GuardedBy("this")
  private int size;

  /** Older entries by index; the least recently used is the first. */
  @GuardedBy("this")
  private final Map<Long, Long> old = new LinkedHashMap<>(0, 0.75f, /* accessOrder= */ true);

  @GuardedBy("this")
  private long truncations;

  /** Adds the new last entry of the log. */
  void onAppended(LogEntry entry) {
    append(entry.getId().getIndex(), pack(entry));
  }

  private synchronized void append(long index, long digest) {
    if (index != first + size) {
      first = index;
      size = 0;
    }
    if (size == appended.length) {
      appended = Arrays.copyOf(appended, 2 * size);
    }
    appended[size++] = digest;
  }

  /** Returns a number that changes whenever entries may be replaced by others. */
  synchronized long truncations() {
    return truncations;
  }

  /**
   * Adds an entry that was read from disk.
   *
   * @param truncationsBefore result of {@link #truncations} before the read
   */
  void onRead(LogEntry entry, long truncationsBefore) {
    long digest = pack(entry);
    synchronized (this) {
      if (truncations == truncationsBefore) {
        old.put(entry.getId().getIndex(), digest);
        if (old.size() > OLD_ENTRIES_MAX) {
          old.remove(old.keySet().iterator().next());
        }
      }
    }
  }

  /** Returns the term and checksum of an entry; null if they are not known. */
  synchronized LogSummary.@Nullable Entry get(long index) {
    long digest = index >= first && index < first + size
        ? appended[(int) (index - first)]
        : old.getOrDefault(index, 0L);
    return digest == 0 ? null : new LogSummary.Entry(index, digest >>> Integer.SIZE, (int) digest);
  }

  /** Forgets the entries before the index. */
  synchronized void truncateBefore(long index) {
    old.keySet().removeIf(known -> known < index);
    int removed = (int) Math.max(0, Math.min(size, index - first));
    size -= removed;
    first += removed;
    appended = Arrays.copyOfRange(appended, removed, removed + Math.max(SMALLEST, size));
  }

  /** Forgets the entries after the index. */
  synchronized void truncateAfter(long index) {
    truncations++;
    old.keySet().removeIf(known -> known > index);
    size = (int) Math.max(0, Math.min(size, index + 1 - first));
  }

  private static long pack(LogEntry entry) {
    long term = entry.getId().getTerm();
    return term >>> Integer.SIZE != 0
        ? 0
        : term << Integer.SIZE
            | Integer.toUnsignedLong(LogSummary.checksum(entry.getType(), entry.getData()));
  }
}
