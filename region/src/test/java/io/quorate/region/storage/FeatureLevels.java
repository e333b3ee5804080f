package io.quorate.region.storage;

import io.quorate.model.Protocol;
import java.util.SplittableRandom;

/** The feature levels at which tests run. */
public final class FeatureLevels {
  /** The level of a cluster that is not being upgraded, and the default of all fixtures. */
  public static final int NEWEST = Protocol.FEATURE_LEVEL_MAX;

  /** The first level at which every store sends snapshots in chunks. */
  public static final int CHUNKED_SNAPSHOTS = 12;

  private FeatureLevels() {}

  /** Returns an older level for every fourth seed, and the newest for all others. */
  public static int of(long seed) {
    return of(seed, Protocol.FEATURE_LEVEL);
  }

  /** Same, for a test whose requests need the level {@code oldest}. */
  public static int of(long seed, int oldest) {
    return Math.floorMod(seed, 4) == 3 ? older(seed, oldest) : NEWEST;
  }

  /** Returns a level from {@code oldest} on, but not the newest. */
  public static int older(long seed, int oldest) {
    return new SplittableRandom(seed).nextInt(oldest, NEWEST);
  }
}
