package io.quorate.placement.cluster;

import io.quorate.model.ClusterEpochs;
import io.quorate.placement.history.History;
import io.quorate.proto.ClusterEpoch;
import java.util.TreeMap;

/**
 * Begins a new epoch after a recovery that has discarded a part of the cluster's history. It
 * compacts the history of all namespaces and deletes their GC barriers, so that no watch, feed or
 * backup continues across the loss. A loss begins only one epoch.
 *
 * <p>After a restore PD has gone back in time, too. Its counters then skip the values that the
 * discarded history may have used, so every process that has outlived it replaces its copies.
 *
 * @param id random, not 0
 * @param restore generation of the plan for restored volumes; 0 for a recovery of regions
 * @param lastRevision the first revision is not below this one
 * @param lostStores for a recovery of regions: number of all stores that were given up
 */
public record BeginEpoch(long id, long restore, long lastRevision, int lostStores)
    implements PlacementRecord {
  /** Returns whether no epoch accounts for this loss yet. */
  public boolean isDue(ClusterImage image) {
    return isRestore(image) || lostStores > image.epoch().lostStores();
  }

  private boolean isRestore(ClusterImage image) {
    return restore > image.epoch().restore();
  }

  @Override
  public ReplayResult replay(ClusterImage image) {
    if (!isDue(image)) {
      return ReplayResult.done(image);
    }
    boolean restored = isRestore(image);
    Epoch before = image.epoch();
    long first = Math.max(lastRevision, image.revisionBound() + ClusterEpochs.REVISION_GAP);
    Epoch epoch = new Epoch(
        ClusterEpoch.newBuilder()
            .setId(id)
            .setFirstRevision(first)
            .setPreviousFirstRevision(image.marks().termBase())
            .build(),
        Math.max(restore, before.restore()),
        Math.max(lostStores, before.lostStores()),
        restored ? SkippedIds.lastNamespace(image.nextNamespace(), id) : before.lastNamespace());
    long authRevision = restored ? first : 0;
    return ReplayResult.done(UnfinishedCopies.protect(image
        .inEpoch(epoch, image.lastStoreId() + (restored ? SkippedIds.STORES : 0))
        .withHistory(new History(new TreeMap<>(), image.history().times(), 0))
        .withAuth(image.auth().withRevisionAtLeast(authRevision))
        .withNamespaces(image.namespaces().compacted(first, authRevision))));
  }
}
