package io.quorate.region.oracle;

import java.util.List;
import java.util.Set;

/**
 * What PD knows of the times of revisions.
 *
 * @param revision newest revision before the other fields were determined
 * @param restoring the namespaces in which a restore is in progress
 */
public record RevisionAges(List<Age> ages, long revision, Set<Integer> restoring) {
  /** All revisions up to this one were assigned at least this many milliseconds ago. */
  public record Age(long revision, long millis) {}

  public RevisionAges {
    ages = List.copyOf(ages);
  }
}
