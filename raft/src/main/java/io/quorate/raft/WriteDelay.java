package io.quorate.raft;

import io.quorate.api.Internal;
import java.util.Locale;

/**
 * The reasons for which a region holds a write back before it proposes it.
 *
 * @hidden
 */
@Internal
public enum WriteDelay {
  /** PD must confirm a revision that the request names. */
  PLACEMENT_DRIVER,
  /** The size of what the write changes is being measured. */
  SIZE_CHECK,
  /** The store's compactions are behind. */
  COMPACTIONS,
  /** A range with its keys is being deleted. */
  RANGE_DELETION,
  /** The leader's disk is behind those of its followers. */
  LEADER_DISK,
  /** A new replica must catch up with the log. */
  LEARNER;

  /** Returns the name in metrics and logs. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
