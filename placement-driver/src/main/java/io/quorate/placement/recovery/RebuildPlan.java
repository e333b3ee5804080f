package io.quorate.placement.recovery;

import io.quorate.model.Bytes;
import io.quorate.model.GivenUp;
import io.quorate.model.KeyRange;
import io.quorate.model.LostAddress;
import io.quorate.model.Peer;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.RestoreCluster;
import io.quorate.placement.cluster.SkippedIds;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
   * Revisions that are skipped above the newest one that any store has seen. The lost PD may have
   * assigned more, to clients that had not used them yet. At a million revisions a second, the
   * margin covers a quarter of an hour.
   */
  public static final long REVISION_MARGIN = 1_000_000_000;

  /**
   * The incarnation of a lost store. It differs from the real one, so the store cannot return with
   * its data.
   */
  private static final long UNKNOWN_INCARNATION = -1;

  static final long ID_MAX = Integer.MAX_VALUE;

  /**
   * What the stores reported.
   *
   * @param regions reported by their leaders
   * @param held greatest id of a region or replica on any store
   * @param revision newest revision that any store has seen
   * @param compacted revision up to which any store has removed old versions
   */
  public record Reports(
      long clusterId,
      Collection<StoreDescriptor> stores,
      List<RegionDescriptor> regions,
      long held,
      long revision,
      long compacted) {}

  public static RebuildPlan of(Reports reported) {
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
        Protocol.FEATURE_LEVEL_MIN,
        all.stream().mapToLong(StoreId::value).max().orElse(0),
        Math.min(ID_MAX - 1, lastId + SkippedIds.REGIONS),
        marks(bound, reported.compacted()),
        List.copyOf(reported.stores()));
    return new RebuildPlan(record, reported.regions().size(), holes(reported.regions()), missing);
  }

  /**
   * Returns this plan with the members of regions that have no leader. Those that have not joined
   * are missing.
   */
  public RebuildPlan withMembers(Set<StoreId> members) {
    Set<StoreId> absent = absent(members);
    absent.addAll(missing);
    return new RebuildPlan(record, regions, holes, absent);
  }

  /**
   * Returns the record that finishes the rebuild. The lost stores stay in the cluster as draining
   * stores without an address. So their ids are not reused, and their regions can be repaired or
   * recovered.
   */
  public RestoreCluster finish(Set<StoreId> lost) {
    List<StoreDescriptor> stores = new ArrayList<>(record.stores());
    long lastStoreId = record.lastStoreId();
    for (StoreId store : absent(lost)) {
      stores.add(lostStore(store));
      lastStoreId = Math.max(lastStoreId, store.value());
    }
    return new RestoreCluster(
        record.clusterId(),
        record.featureLevel(),
        lastStoreId + (holes.isEmpty() ? 0 : SkippedIds.STORES),
        record.lastId(),
        record.marks(),
        stores);
  }

  private StoreDescriptor lostStore(StoreId id) {
    String nowhere = LostAddress.of(id);
    StoreDescriptor store = new StoreDescriptor(
        id, UNKNOWN_INCARNATION, nowhere, nowhere, Map.of(), StoreDescriptor.State.DRAINING);
    // The mark starts the recovery of regions without a majority, which the administrator must
    // accept first.
    return holes.isEmpty()
        ? new StoreDescriptor(
            id, UNKNOWN_INCARNATION, nowhere, nowhere, GivenUp.mark(store), store.state())
        : store;
  }

  /** Returns this plan with a revision that a store has reported for a region without a leader. */
  public RebuildPlan withRevision(long revision) {
    long bound = Math.max(record.marks().bound(), revision + REVISION_MARGIN);
    return new RebuildPlan(
        new RestoreCluster(
            record.clusterId(),
            record.featureLevel(),
            record.lastStoreId(),
            record.lastId(),
            marks(bound, record.marks().compacted()),
            record.stores()),
        regions,
        holes,
        missing);
  }

  /** Returns this plan with an id that only the log of a region without a leader names. */
  public RebuildPlan withId(long id) {
    long lastId = Math.max(record.lastId(), Math.min(ID_MAX - 1, id + SkippedIds.REGIONS));
    return new RebuildPlan(
        new RestoreCluster(
            record.clusterId(),
            record.featureLevel(),
            record.lastStoreId(),
            lastId,
            record.marks(),
            record.stores()),
        regions,
        holes,
        missing);
  }

  private static ClusterImage.Marks marks(long bound, long compacted) {
    // Previous terms are at most the bound of the last rebuild plus the elections since, far below
    // this bound.
    return new ClusterImage.Marks(bound, compacted, bound, bound);
  }

  private Set<StoreId> absent(Set<StoreId> stores) {
    Set<StoreId> absent = new TreeSet<>(stores);
    record.stores().forEach(joined -> absent.remove(joined.id()));
    return absent;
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
