package io.quorate.region.split;

import java.util.List;
import java.util.OptionalDouble;

/**
 * Decides whether a split by load can help: some store must have processor time for the work that
 * it spreads. Pure.
 *
 * @deprecated PD decides about splits by load
 */
@Deprecated
public final class SpareProcessors {
  /**
   * A region's requests are handled one after another: a second region uses one more processor at
   * most.
   */
  private static final double NEEDED = 1.0;

  private SpareProcessors() {}

  /**
   * Whether a split spreads work.
   *
   * @param idle processors that were idle lately, of each live store; empty for a store that does
   *     not report it
   */
  public static boolean exist(List<OptionalDouble> idle) {
    return idle.stream().anyMatch(store -> store.isEmpty() || store.getAsDouble() >= NEEDED);
  }
}
