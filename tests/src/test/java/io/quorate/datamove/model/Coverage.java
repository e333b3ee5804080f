package io.quorate.datamove.model;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Counts how often the runs have reached rare paths. Thread-safe. */
final class Coverage {
  enum Path {
    UNKNOWN_OUTCOME,
    APPLIED_WITHOUT_RESPONSE,
    EXPIRY,
    LEASE_END,
    COMPACTED_READ,
    AUTOMATIC_COMPACTION,
    COLLECTED_VERSIONS,
    LARGE_IMPORT,
    LARGE_DELETION,
    LARGEST_VALUE,
    LARGEST_TRANSACTION,
    SPLIT,
    MERGE,
    MOVE,
    LEADER_TRANSFER,
    SLEEP,
    STORE_ABSENCE,
    STORE_CRASH,
    PD_RESTART,
    CUT_LINK,
    SLOW_LINK,
    RELAY,
    NEIGHBOUR,
    DROPPED_CLONE,
    STOP_BY_CORRUPT_FILE,
    STOP_BY_MISSING_DIRECTORY,
    STOP_BY_FAILED_WRITE,
    RESTORE,
    MIGRATION,
    BACKUP,
    ARCHIVE,
    MIRROR,
    FEED
  }

  private final Map<Path, Long> counts = new ConcurrentSkipListMap<>();

  void reached(Path path) {
    counts.merge(path, 1L, Long::sum);
  }

  List<Path> missing() {
    return Stream.of(Path.values()).filter(path -> !counts.containsKey(path)).toList();
  }

  @Override
  public String toString() {
    return counts.toString();
  }
}
