package io.quorate.region.storage;

import io.quorate.model.Protocol;
import io.quorate.raft.storage.RaftDatabase;
import java.util.SplittableRandom;

/** Gives a store the formats of an older feature level, so that tests can convert them. */
public final class FeatureLevels {
  /** The level of a cluster that is not being upgraded, and the default of all fixtures. */
  public static final int NEWEST = Protocol.FEATURE_LEVEL_MAX;

  /** The first level at which every store sends snapshots in chunks. */
  public static final int CHUNKED_SNAPSHOTS = 12;

  public static final int FIRST = 1;
  public static final int HEAD_INDEX = 6;
  public static final int GC_AT_SAFE_POINT = 8;
  public static final int VERSIONS_IN_PLACE = 10;
  public static final int REGION_COUNTERS = 12;

  private FeatureLevels() {}

  /** Makes the store write as a release of that level did. */
  static void apply(int level, SharedStore store, RaftDatabase database) {
    if (level >= REGION_COUNTERS) {
      store.useNewestFormats(database);
    }
    if (level >= VERSIONS_IN_PLACE) {
      store.useVersionsInPlace(database);
    }
    if (level >= GC_AT_SAFE_POINT) {
      store.collectAtSafePoint();
    }
    if (level >= HEAD_INDEX) {
      store.useHeadIndex(database);
    }
  }

  /** Returns an older level for every fourth seed, and the newest for all others. */
  public static int of(long seed) {
    return of(seed, FIRST);
  }

  /** Same, from the level {@code oldest} on. */
  public static int of(long seed, int oldest) {
    return Math.floorMod(seed, 4) == 3 ? older(seed, oldest) : NEWEST;
  }

  /** Returns a level from {@code oldest} on, but not the newest. */
  public static int older(long seed, int oldest) {
    return new SplittableRandom(seed).nextInt(oldest, NEWEST);
  }
}
