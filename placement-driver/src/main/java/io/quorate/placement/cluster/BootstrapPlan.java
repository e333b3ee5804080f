package io.quorate.placement.cluster;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import java.util.ArrayList;
import java.util.List;

/** Plans the ranges, stores and preferred leaders of the first regions. Stateless. */
public final class BootstrapPlan {
  private BootstrapPlan() {}

  /**
   * Splits the user keyspace at the keys and distributes replicas and leaders round-robin over the
   * stores.
   *
   * @param splitKeys valid according to {@link #checkSplitKeys}; n keys give n + 1 regions
   * @param stores at least one
   * @param replicaCount replicas of each region, limited by the number of stores
   * @param lastId last allocated id
   */
  public static Bootstrap plan(
      List<Bytes> splitKeys, List<StoreId> stores, int replicaCount, long lastId) {
    if (stores.isEmpty() || replicaCount < 1) {
      throw new IllegalArgumentException(
          stores.size() + " stores are too few for " + replicaCount + " replicas");
    }
    checkSplitKeys(splitKeys);
    int regions = splitKeys.size() + 1;
    int replicas = Math.min(replicaCount, stores.size());
    long nextReplica = lastId + regions + 1;
    List<BootstrapRegion> founding = new ArrayList<>(regions);
    for (int i = 0; i < regions; i++) {
      Bytes start = i == 0 ? Bytes.EMPTY : splitKeys.get(i - 1);
      Bytes end = i == regions - 1 ? Bytes.EMPTY : splitKeys.get(i);
      List<Peer> peers = new ArrayList<>(replicas);
      for (int j = 0; j < replicas; j++) {
        peers.add(new Peer(stores.get((i + j) % stores.size()), nextReplica++, PeerRole.VOTER));
      }
      RegionDescriptor descriptor = new RegionDescriptor(
          new RegionId(lastId + 1 + i), KeyRange.of(start, end), RegionEpoch.FIRST, peers);
      founding.add(new BootstrapRegion(descriptor, stores.get(i % stores.size())));
    }
    return new Bootstrap(lastId, nextReplica - 1, founding);
  }

  /** Rejects keys that are empty, unordered or duplicated. */
  public static void checkSplitKeys(List<Bytes> splitKeys) {
    for (int i = 0; i < splitKeys.size(); i++) {
      Bytes key = splitKeys.get(i);
      if (key.isEmpty()) {
        throw new IllegalArgumentException("a split key must have at least one byte");
      }
      if (i > 0 && splitKeys.get(i - 1).compareTo(key) >= 0) {
        throw new IllegalArgumentException(
            "split keys must be in ascending order without duplicates: '" + splitKeys.get(i - 1)
                + "' comes before '" + key + "'");
      }
    }
  }
}
