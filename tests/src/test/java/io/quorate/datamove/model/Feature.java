package io.quorate.datamove.model;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/** What a seed can switch on, besides puts, gets and ranges. */
enum Feature {
  ETCD_API,
  TRANSACTIONS,
  COUNTERS,
  APPENDS,
  TIMES_TO_LIVE,
  LEASES,
  DELETIONS,
  IMPORTS,
  COMPACTIONS,
  RETENTION,
  LARGE_VALUES,
  SHORT_TIMEOUTS,
  BACKUP,
  ARCHIVE,
  MIRROR,
  FEED,
  SPLITS,
  MERGES,
  MOVES,
  PAUSES,
  ABSENCES,
  CRASHES,
  PD_RESTARTS,
  CORRUPT_FILES,
  FAILING_WRITES,
  /** The run has a namespace of its own, beside {@link Neighbours}. */
  NAMESPACES,
  /** Cut links, one-way links, delay and loss between the stores, PD and the client. */
  LINK_FAULTS;

  static Set<Feature> draw(long seed, Random random) {
    Set<Feature> on = EnumSet.allOf(Feature.class);
    on.removeIf(feature -> feature == NAMESPACES ? seed % 2 != 0 : random.nextInt(5) < 2);
    return on;
  }
}
