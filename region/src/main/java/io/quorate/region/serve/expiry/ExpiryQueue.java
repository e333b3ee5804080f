package io.quorate.region.serve.expiry;

import io.quorate.model.Bytes;
import io.quorate.region.command.lease.ExpireKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Holds the keys of a region that expire next, as many as fit into a limit of memory. All other
 * keys expire at or after the {@linkplain #horizon horizon}. Pure: times are arguments, in
 * milliseconds. Not thread-safe.
 */
final class ExpiryQueue {
  static final long NEVER = Long.MAX_VALUE;

  /** Approximate size of an entry without the bytes of its key. */
  private static final int ENTRY_BYTES = 160;

  private record Entry(long deadline, Bytes key, long modRevision) {}

  private final NavigableSet<Entry> byDeadline =
      new TreeSet<>(Comparator.comparingLong(Entry::deadline).thenComparing(Entry::key));
  private final Map<Bytes, Entry> byKey = new HashMap<>();
  private long bytes;
  private long horizon = NEVER;

  /**
   * Adds a key, or replaces an older version of it. Then drops the keys that expire last, down to
   * the limit.
   */
  void offer(Bytes key, long modRevision, long deadline, long maxBytes) {
    Entry known = byKey.get(key);
    if (known != null
        && (known.modRevision() > modRevision
            || (known.modRevision() == modRevision && known.deadline() <= deadline))) {
      return;
    }
    remove(key);
    if (deadline < horizon) {
      Entry entry = new Entry(deadline, key, modRevision);
      byDeadline.add(entry);
      byKey.put(key, entry);
      bytes += ENTRY_BYTES + key.length();
    }
    while (bytes > maxBytes && byDeadline.size() > 1) {
      Entry last = byDeadline.last();
      remove(last.key());
      omit(last.deadline());
    }
  }

  /**
   * Records that a key which is not in the queue needs attention at this time. Drops the keys after
   * it, so that the queue has room for the scan at that time.
   */
  void omit(long time) {
    horizon = Math.min(horizon, time);
    while (!byDeadline.isEmpty() && byDeadline.last().deadline() > horizon) {
      remove(byDeadline.last().key());
    }
  }

  void remove(Bytes key) {
    Entry entry = byKey.remove(key);
    if (entry != null) {
      byDeadline.remove(entry);
      bytes -= ENTRY_BYTES + key.length();
    }
  }

  /** Removes and returns keys whose time has passed, until they have about this many bytes. */
  List<ExpireKeys.Expired> takeExpired(long now, int maxBytes) {
    List<ExpireKeys.Expired> expired = new ArrayList<>();
    long before = bytes;
    while (before - bytes < maxBytes && nextDeadline() <= now) {
      Entry first = byDeadline.first();
      remove(first.key());
      expired.add(new ExpireKeys.Expired(first.key(), first.modRevision()));
    }
    return expired;
  }

  /** Returns when the first key of the queue expires. */
  long nextDeadline() {
    return byDeadline.isEmpty() ? NEVER : byDeadline.first().deadline();
  }

  /** Returns the time before which no key expires that was offered and is not in the queue. */
  long horizon() {
    return horizon;
  }

  /** Called before all keys of the region are offered again. */
  void resetHorizon() {
    horizon = NEVER;
  }

  long bytes() {
    return bytes;
  }
}
