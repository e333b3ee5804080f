package io.quorate.placement.node.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.placement.recovery.RebuildPlan;
import io.quorate.placement.registry.ClusterInfo;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.Envelope;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.JoinStoreResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the lost data of all PD members. New members that were started for the rebuild accept
 * the stores with their own ids, and assign neither revisions nor ids. An administrator checks
 * whether all stores and key ranges were reported, and finishes the rebuild with one log record.
 *
 * <p>The collected data is only in the leader's memory; a new leader collects it again.
 * Thread-safe; never blocks.
 */
public final class RebuildHost {
  private static final Logger LOG = LoggerFactory.getLogger(RebuildHost.class);

  private final boolean rebuilding;
  private final Supplier<ClusterImage> recorded;

  @GuardedBy("this")
  private final Map<StoreId, StoreDescriptor> stores = new TreeMap<>();

  @GuardedBy("this")
  private long clusterId;

  private volatile ClusterImage collected = ClusterImage.EMPTY;

  /**
   * Creates the host of one member.
   *
   * @param rebuilding whether its data directory was created for a rebuild
   * @param recorded returns the cluster state in the group's log
   */
  public RebuildHost(boolean rebuilding, Supplier<ClusterImage> recorded) {
    this.rebuilding = rebuilding;
    this.recorded = recorded;
  }

  /** Returns whether the rebuild is still collecting reports. */
  public boolean isCollecting() {
    return rebuilding && !recorded.get().isFounded();
  }

  /**
   * Returns the cluster state by which requests are checked. During a rebuild it is built from the
   * stores' reports.
   */
  public ClusterImage image() {
    return isCollecting() ? collected : recorded.get();
  }

  /** Takes the cluster id from the first store that connects. */
  public synchronized void adoptClusterId(Envelope envelope) {
    if (clusterId == 0 && envelope.getClusterId() != 0 && envelope.getFromStore() != 0) {
      clusterId = envelope.getClusterId();
      collected = provisional();
      LOG.info("cluster rebuild started: cluster={}", Long.toHexString(clusterId));
    }
  }

  /**
   * Accepts a store with the id and addresses that it reports. The lost registrations cannot be
   * checked.
   */
  public synchronized JoinStoreResponse join(JoinStoreRequest request) {
    StoreDescriptor store = Wire.store(request.getStore());
    if (store.id().equals(StoreId.NONE)) {
      return refused(
          PlacementError.Code.UNAVAILABLE,
          "the placement drivers are being rebuilt: add new stores after the rebuild");
    }
    adoptClusterId(
        request.getEnvelope().toBuilder().setFromStore(store.id().value()).build());
    if (request.getEnvelope().getClusterId() != clusterId) {
      return refused(
          PlacementError.Code.WRONG_CLUSTER,
          "cluster " + Long.toHexString(clusterId)
              + " is being rebuilt, the store belongs to cluster "
              + Long.toHexString(request.getEnvelope().getClusterId()));
    }
    StoreDescriptor known = stores.get(store.id());
    if (known != null && known.incarnation() != store.incarnation()) {
      return refused(
          PlacementError.Code.UNKNOWN_STORE,
          "another process already joined as store " + store.id()
              + ": one of the two data directories is a copy");
    }
    stores.put(store.id(), store);
    collected = provisional();
    LOG.info("store joined the rebuild: store={} address={}", store.id(), store.clientAddress());
    return JoinStoreResponse.newBuilder()
        .setClusterId(clusterId)
        .setStoreId(store.id().value())
        .build();
  }

  private static JoinStoreResponse refused(PlacementError.Code code, String reason) {
    return JoinStoreResponse.newBuilder()
        .setError(PlacementErrors.of(code, reason))
        .build();
  }

  @GuardedBy("this")
  private ClusterImage provisional() {
    return ClusterImage.EMPTY
        .with(new RestoreCluster(
            clusterId,
            Protocol.FEATURE_LEVEL_MIN,
            0,
            1,
            new ClusterImage.Marks(0, 0, 0),
            List.copyOf(stores.values())))
        .image()
        .notBootstrapped();
  }

  /**
   * Returns the state that can be restored from the reports so far; empty if this member is not the
   * leader or no store has joined.
   */
  public synchronized Optional<RebuildPlan> plan(RegistryHost registry) {
    Optional<ClusterInfo> clusterInfo = registry.reported();
    if (clusterInfo.isEmpty() || clusterId == 0) {
      return Optional.empty();
    }
    List<StoreStats> stats = clusterInfo.get().stores().stream()
        .flatMap(store -> store.stats().stream())
        .toList();
    List<RegionDescriptor> regions =
        clusterInfo.get().regions().stream().map(RegionInfo::descriptor).toList();
    return Optional.of(RebuildPlan.of(new RebuildPlan.Reports(
        clusterId,
        stores.values(),
        regions,
        registry.read(tracker -> tracker.stores().highestHeld()).orElse(0L),
        stats.stream().mapToLong(StoreStats::getHighestRevision).max().orElse(0),
        stats.stream().mapToLong(store -> store.getHistory().getSettled()).max().orElse(0))));
  }

  /** Returns the stores that joined and have not reported their regions yet. */
  public synchronized List<StoreId> silent(RegistryHost registry) {
    return registry.reported().stream()
        .flatMap(clusterInfo -> clusterInfo.stores().stream())
        .filter(store -> store.stats().isEmpty())
        .map(store -> store.store().id())
        .toList();
  }
}
