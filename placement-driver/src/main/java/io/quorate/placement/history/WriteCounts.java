package io.quorate.placement.history;

import io.quorate.model.StoreId;
import io.quorate.proto.NamespaceReport;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Counts the writes of each namespace from the reports of the stores, for a retention by revisions.
 * Revisions are also drawn by the neighbours, and by requests that change no key. Writes that no
 * report shows, such as those before this leader's term, only keep more history. Not thread-safe.
 */
public final class WriteCounts {
  /** About this many entries are kept for each namespace. */
  private static final int ENTRIES_MAX = 32;

  private final long retained;
  private final Map<StoreId, NamespaceReport> lastReports = new HashMap<>();
  /** By namespace: numbers of writes by a revision that is below all of theirs. */
  private final Map<Integer, NavigableMap<Long, Long>> writes = new HashMap<>();

  /** @param retained number of writes whose history is kept */
  public WriteCounts(long retained) {
    this.retained = retained;
  }

  /** Takes the latest report of a store. It may be the same as before. */
  public void record(StoreId store, NamespaceReport report) {
    NamespaceReport before = lastReports.put(store, report);
    if (before == null) {
      return;
    }
    report.getWritesMap().forEach((namespace, total) -> {
      // Negative after a restart of the store.
      long added = total - before.getWritesOrDefault(namespace, 0);
      if (added > 0) {
        add(
            writes.computeIfAbsent(namespace, id -> new TreeMap<>()),
            before.getWritesRevision(),
            added);
      }
    });
  }

  private void add(NavigableMap<Long, Long> counts, long above, long count) {
    Map.Entry<Long, Long> earlier = counts.floorEntry(above);
    boolean joins = earlier != null && earlier.getValue() < retained / ENTRIES_MAX;
    counts.merge(earlier != null && joins ? earlier.getKey() : above, count, Long::sum);
    counts.headMap(compactTo(counts)).clear();
  }

  /**
   * Returns a revision after which the namespace has at least the retained number of writes; 0 if
   * none is known.
   */
  public long compactTo(int namespace) {
    return compactTo(writes.getOrDefault(namespace, Collections.emptyNavigableMap()));
  }

  private long compactTo(NavigableMap<Long, Long> counts) {
    long later = 0;
    for (Map.Entry<Long, Long> entry : counts.descendingMap().entrySet()) {
      later += entry.getValue();
      if (later >= retained) {
        return entry.getKey();
      }
    }
    return 0;
  }

  /** Forgets the namespaces that no longer exist. */
  public void forget(IntPredicate dropped) {
    writes.keySet().removeIf(dropped::test);
  }
}
