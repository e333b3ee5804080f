package io.quorate.client.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts the conflicts of a client at the most recently used contended keys. Keeps only hash codes,
 * since keys may be long and the counts are only hints. Thread-safe.
 */
final class HotKeys {
  private static final int MAX_KEYS = 256;

  @GuardedBy("this")
  private final Map<Integer, Long> conflicts =
      new LinkedHashMap<>(MAX_KEYS, 0.75f, /* accessOrder= */ true);

  synchronized void onConflict(Bytes key) {
    conflicts.merge(key.hashCode(), 1L, Long::sum);
    if (conflicts.size() > MAX_KEYS) {
      conflicts.remove(conflicts.keySet().iterator().next());
    }
  }

  synchronized long conflicts(Bytes key) {
    return conflicts.isEmpty() ? 0 : conflicts.getOrDefault(key.hashCode(), 0L);
  }
}
