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
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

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
    return plan(splitKeys, stores, replicaCount, lastId, store -> List.of());
  }

  /**
   * Same, with the replicas of each region as far apart as the stores allow.
   *
   * @param locations returns a store's values of the location labels, the widest first
   */
  public static Bootstrap plan(
      List<Bytes> splitKeys,
      List<StoreId> stores,
      int replicaCount,
      long lastId,
      Function<StoreId, List<String>> locations) {
    if (stores.isEmpty() || replicaCount < 1) {
      throw new IllegalArgumentException(
          stores.size() + " stores are too few for " + replicaCount + " replicas");
    }
    checkSplitKeys(splitKeys);
    int regions = splitKeys.size() + 1;
    int replicas = Math.min(replicaCount, stores.size());
    long nextReplica = lastId + regions + 1;
    // Without locations, the turns alone give an even result.
    Map<StoreId, Integer> followed = new HashMap<>();
    List<BootstrapRegion> founding = new ArrayList<>(regions);
    for (int i = 0; i < regions; i++) {
      Bytes start = i == 0 ? Bytes.EMPTY : splitKeys.get(i - 1);
      Bytes end = i == regions - 1 ? Bytes.EMPTY : splitKeys.get(i);
      List<Peer> peers = new ArrayList<>(replicas);
      List<StoreId> free = new ArrayList<>(stores);
      Collections.rotate(free, -i);
      while (peers.size() < replicas) {
        // Of equally distant stores: the one with the fewest followers, then the next in turn.
        StoreId farthest = peers.isEmpty()
            ? free.get(0)
            : Collections.min(
                free,
                Comparator.comparing(
                        (StoreId store) -> shared(store, peers, locations), Arrays::compare)
                    .thenComparing(store -> followed.getOrDefault(store, 0)));
        if (!peers.isEmpty() && !locations.apply(farthest).isEmpty()) {
          followed.merge(farthest, 1, Integer::sum);
        }
        free.remove(farthest);
        peers.add(new Peer(farthest, nextReplica++, PeerRole.VOTER));
      }
      RegionDescriptor descriptor = new RegionDescriptor(
          new RegionId(lastId + 1 + i), KeyRange.of(start, end), RegionEpoch.FIRST, peers);
      founding.add(new BootstrapRegion(descriptor, stores.get(i % stores.size())));
    }
    return new Bootstrap(lastId, nextReplica - 1, founding);
  }

  /** Returns for each level of the location how many of the peers share it with the store. */
  private static long[] shared(
      StoreId store, List<Peer> peers, Function<StoreId, List<String>> locations) {
    List<String> own = locations.apply(store);
    return IntStream.rangeClosed(1, own.size())
        .mapToLong(levels -> peers.stream()
            .filter(peer ->
                locations.apply(peer.store()).subList(0, levels).equals(own.subList(0, levels)))
            .count())
        .toArray();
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
