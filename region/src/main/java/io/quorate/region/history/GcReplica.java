package io.quorate.region.history;

import io.quorate.model.RegionDescriptor;
import io.quorate.region.command.AdvanceGcSafePoint;
import io.quorate.region.storage.GcPass;
import io.quorate.region.storage.HeadIndexer;
import java.util.Optional;

/** One region's replica, as seen by garbage collection. Thread-safe; only {@link #clean} blocks. */
public interface GcReplica {
  RegionDescriptor descriptor();

  boolean leading();

  long gcSafePoint();

  long lastRevision();

  /**
   * Returns a value that changes whenever data was added or removed by something other than a
   * command.
   */
  long dataMark();

  /** Returns the number of versions; {@link Long#MAX_VALUE} until the replica is counted. */
  long approximateVersions();

  /**
   * Proposes a GC safe point. Ignored while another proposal is in progress. The result is visible
   * only in the safe point.
   */
  void advanceGcSafePoint(long to);

  /**
   * Starts a pass up to the GC safe point if there is something to remove. May briefly block on
   * disk I/O.
   */
  Optional<GcPass> clean();

  /**
   * Returns whether the last {@link #clean} has left versions, since regions that were split off
   * still need the change index.
   */
  default boolean waitsForParts() {
    return false;
  }

  /** Starts to index the newest versions if some are not indexed yet. May briefly block. */
  default Optional<HeadIndexer> indexHeads() {
    return Optional.empty();
  }

  /** Returns whether the disk of this store is nearly full. */
  default boolean lacksSpace() {
    return false;
  }

  /** Returns the number of versions that this replica has written since it started. */
  default long writtenVersions() {
    return 0;
  }

  /** Returns the size of the versions; an estimate from the files until the replica is counted. */
  default long approximateBytes() {
    return Long.MAX_VALUE;
  }

  /** Returns whether a log entry could raise the region's GC safe point towards the target. */
  default boolean isBehind(long target) {
    return AdvanceGcSafePoint.reach(target, lastRevision()) > gcSafePoint();
  }
}
