package io.quorate.datamove.model;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Counts how often the runs have reached rare paths. Thread-safe. */
final class Coverage {
  /** A rare path, with the features that lead to it. */
  enum Path {
    UNKNOWN_OUTCOME(Feature.SHORT_TIMEOUTS),
    APPLIED_WITHOUT_RESPONSE(Feature.SHORT_TIMEOUTS),
    EXPIRY(Feature.TIMES_TO_LIVE),
    LEASE_END(Feature.LEASES),
    COMPACTED_READ(Feature.COMPACTIONS),
    AUTOMATIC_COMPACTION(Feature.RETENTION),
    COLLECTED_VERSIONS,
    WATCH_WITHOUT_MEMORY,
    LARGE_IMPORT(Feature.IMPORTS),
    LARGE_DELETION(Feature.IMPORTS, Feature.DELETIONS),
    LARGEST_VALUE(Feature.LARGE_VALUES),
    LARGEST_TRANSACTION(Feature.LARGE_VALUES),
    SPLIT(Feature.SPLITS),
    MERGE(Feature.MERGES),
    MOVE(Feature.MOVES),
    LEADER_TRANSFER(Feature.MOVES),
    SLEEP(Feature.PAUSES),
    STORE_ABSENCE(Feature.ABSENCES),
    STORE_CRASH(Feature.CRASHES),
    PD_RESTART(Feature.PD_RESTARTS),
    CUT_LINK(Feature.LINK_FAULTS),
    SLOW_LINK(Feature.LINK_FAULTS),
    RELAY(Feature.LINK_FAULTS),
    NEIGHBOUR(Feature.NAMESPACES),
    DROPPED_CLONE(Feature.NAMESPACES),
    STOP_BY_CORRUPT_FILE(Feature.CORRUPT_FILES),
    STOP_BY_MISSING_DIRECTORY(Feature.FAILING_WRITES),
    STOP_BY_FAILED_WRITE(Feature.FAILING_WRITES),
    RESTORE,
    MIGRATION,
    BACKUP(Feature.BACKUP),
    ARCHIVE(Feature.ARCHIVE),
    MIRROR(Feature.MIRROR),
    FEED(Feature.FEED);

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is unmodifiable.
    private final Set<Feature> features;

    Path(Feature... features) {
      this.features = Set.of(features);
    }
  }

  private final Map<Path, Long> counts = new ConcurrentSkipListMap<>();

  void reached(Path path) {
    counts.merge(path, 1L, Long::sum);
  }

  List<Path> missing() {
    return Stream.of(Path.values()).filter(path -> !counts.containsKey(path)).toList();
  }

  /** Returns whether a seed with these features is likely to add no path while some are missing. */
  boolean gainsNothingFrom(Set<Feature> features) {
    List<Path> missing = missing();
    return !missing.isEmpty()
        && missing.stream().noneMatch(path -> features.containsAll(path.features));
  }

  @Override
  public String toString() {
    return counts.toString();
  }
}
