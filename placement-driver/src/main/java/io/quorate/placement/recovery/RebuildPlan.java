package io.quorate.placement.recovery;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.RestoreCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The state that a new PD group can restore for a cluster whose PD data was lost.
 *
 * @param record restores the identity of the cluster
 * @param regions number of regions that leaders reported
 * @param holes key ranges that no leader reported
 * @param missing stores with replicas that have not joined
 */
public record RebuildPlan(
    RestoreCluster record, int regions, List<KeyRange> holes, Set<StoreId> missing) {
  /**
   * Revisions that are skipped above the newest one that any store has seen. The lost PD may have assigned more, to
   * clients that had not used them yet. At a million revisions a second, the margin covers a quarter of an hour.
   */
  public static final long REVISION_MARGIN = 1_000_000_000;

  /**
   * Ids of regions and replicas that are skipped, since the lost PD may have assigned them to stores that have not
   * joined.
   */
  private static final long ID_MARGIN = 1_000_000;

  private static final long ID_MAX = Integer.MAX_VALUE;

  /**
   * What the stores reported.
   *
   * @param regions reported by their leaders
   * @param held greatest id of a region or replica on any store
   * @param revision newest revision that any store has seen
   * @param compacted revision up to which any store has removed old versions
   */
  public record Told(
      long clusterId,
      Collection<StoreDescriptor> stores,
      List<RegionDescriptor> regions,
      long held,
      long revision,
      long compacted) {}

  public static RebuildPlan of(Told reported) {
    Set<StoreId> known = new TreeSet<>();
    reported.stores().forEach(store -> known.add(store.id()));
    Set<StoreId> missing = new TreeSet<>();
    long lastId = reported.held();
    for (RegionDescriptor region : reported.regions()) {
      lastId = Math.max(lastId, region.id().value());
      for (Peer peer : region.peers()) {
        lastId = Math.max(lastId, peer.replica());
        if (!known.contains(peer.store())) {
          missing.add(peer.store());
        }
      }
    }
    Set<StoreId> all = new TreeSet<>(known);
    all.addAll(missing);
    long bound = reported.revision() + REVISION_MARGIN;
    RestoreCluster record = new RestoreCluster(
        reported.clusterId(),
        Protocol.FEATURE_LEVEL,
        all.stream().mapToLong(StoreId::value).max().orElse(0),
        Math.min(ID_MAX - 1, lastId + ID_MARGIN),
        // Previous terms are at most the bound of the last rebuild plus the elections since, far
        // below this bound.
        new ClusterImage.Marks(bound, reported.compacted(), bound, bound),
        List.copyOf(reported.stores()));
    return new RebuildPlan(record, reported.regions().size(), holes(reported.regions()), missing);
  }

  private static List<KeyRange> holes(List<RegionDescriptor> regions) {
    List<RegionDescriptor> sorted = new ArrayList<>(regions);
    sorted.sort(Comparator.comparing(region -> region.range().start()));
    List<KeyRange> holes = new ArrayList<>();
    Bytes at = Bytes.EMPTY;
    for (RegionDescriptor region : sorted) {
      if (region.range().start().compareTo(at) > 0) {
        holes.add(KeyRange.of(at, region.range().start()));
      }
      if (region.range().isUnbounded()) {
        return holes;
      }
      at = region.range().end();
    }
    holes.add(KeyRange.of(at, Bytes.EMPTY));
    return holes;
  }
}
