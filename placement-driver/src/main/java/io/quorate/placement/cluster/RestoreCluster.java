package io.quorate.placement.cluster;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.proto.InboundCopy;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Restores the identity of a cluster whose PD data was lost, from what its stores know. Accepted
 * only by a new PD group. It contains no regions: their leaders report them.
 *
 * @param clusterId id of the lost cluster
 * @param lastStoreId not below any assigned store id
 * @param lastId not below any id assigned to a region or replica
 * @param marks the bound is above every revision that may have been assigned
 * @param stores all stores that remain in the cluster
 * @param namespaces ids of the namespaces that may have a region, ascending
 * @param epoch the one that the cluster continues
 * @param closed the unfinished restores and migrations, by the ids of their namespaces
 */
public record RestoreCluster(
    long clusterId,
    long featureLevel,
    long lastStoreId,
    long lastId,
    ClusterImage.Marks marks,
    List<StoreDescriptor> stores,
    List<Integer> namespaces,
    Epoch epoch,
    Map<Integer, InboundCopy> closed)
    implements PlacementRecord {
  public RestoreCluster {
    stores = List.copyOf(stores);
    namespaces = List.copyOf(namespaces);
    closed = Map.copyOf(closed);
  }

  /** Restores a cluster whose namespaces are all open. */
  public RestoreCluster(
      long clusterId,
      long featureLevel,
      long lastStoreId,
      long lastId,
      ClusterImage.Marks marks,
      List<StoreDescriptor> stores,
      List<Integer> namespaces,
      Epoch epoch) {
    this(clusterId, featureLevel, lastStoreId, lastId, marks, stores, namespaces, epoch, Map.of());
  }

  /** Restores a cluster in its first epoch, with all namespaces up to an id. */
  public RestoreCluster(
      long clusterId,
      long featureLevel,
      long lastStoreId,
      long lastId,
      ClusterImage.Marks marks,
      List<StoreDescriptor> stores,
      int lastNamespace) {
    this(
        clusterId,
        featureLevel,
        lastStoreId,
        lastId,
        marks,
        stores,
        upTo(lastNamespace),
        Epoch.FIRST);
  }

  private static List<Integer> upTo(int last) {
    return IntStream.rangeClosed(1, last).boxed().toList();
  }

  /** Returns the highest id of a namespace with a region. */
  public int lastNamespace() {
    return namespaces.isEmpty() ? 0 : namespaces.get(namespaces.size() - 1);
  }

  /** Restores a cluster without namespaces. */
  public RestoreCluster(
      long clusterId,
      long featureLevel,
      long lastStoreId,
      long lastId,
      ClusterImage.Marks marks,
      List<StoreDescriptor> stores) {
    this(clusterId, featureLevel, lastStoreId, lastId, marks, stores, 0);
  }

  /** Returns the record with the namespaces up to this id. */
  public RestoreCluster withNamespaces(int last) {
    return new RestoreCluster(clusterId, featureLevel, lastStoreId, lastId, marks, stores, last);
  }

  @Override
  public ReplayResult replay(ClusterImage image) {
    return image.isFounded()
        ? ReplayResult.refused(
            image,
            ProposalResult.Reason.STALE,
            "the cluster already exists as " + Long.toHexString(image.clusterId()))
        : ReplayResult.done(UnfinishedCopies.close(image.restored(this), closed));
  }

  /**
   * Returns a placeholder for the first regions. With it the cluster counts as bootstrapped, so no
   * store is told to create empty regions.
   */
  List<BootstrapRegion> founding() {
    StoreId first = new StoreId(1);
    RegionDescriptor none = new RegionDescriptor(
        new RegionId(lastId),
        KeyRange.ALL,
        RegionEpoch.FIRST,
        List.of(Peer.voter(first.value(), lastId)));
    return List.of(new BootstrapRegion(none, first));
  }
}
