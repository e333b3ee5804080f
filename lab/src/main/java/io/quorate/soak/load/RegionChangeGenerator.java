package io.quorate.soak.load;

import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Generates random changes of regions. Stateless.
 *
 * @param keys keys of the load, which determine the split keys
 * @param txns keys of the transactions, which determine half of the split keys; empty if there are
 *     no transactions
 * @param round round number of the transactions
 */
public record RegionChangeGenerator(LoadKeys keys, Optional<TxnKeys> txns, long round) {
  /** Creates a generator without transactions. */
  public static RegionChangeGenerator of(LoadKeys keys) {
    return new RegionChangeGenerator(keys, Optional.empty(), 0);
  }

  /**
   * Change to request from PD.
   *
   * @param region region to change. For a merge, this is the left region.
   * @param key split key
   * @param from store whose replica moves
   * @param to target store of the replica or of the leadership
   */
  record Drawn(Change change, RegionId region, Bytes key, StoreId from, StoreId to) {}

  /** Returns a random change of this kind, or empty if the map has no region that allows it. */
  Optional<Drawn> draw(
      Change change,
      List<Located> regions,
      Map<StoreId, Map<String, String>> serving,
      SplittableRandom random) {
    if (regions.isEmpty()) {
      return Optional.empty();
    }
    return switch (change) {
      case SPLIT -> split(regions, random);
      case MERGE -> merge(regions, random);
      case TRANSFER -> transfer(pick(regions, random), random);
      case MOVE -> move(pick(regions, random), serving, random);
    };
  }

  private static <T> T pick(List<T> from, SplittableRandom random) {
    return from.get(random.nextInt(from.size()));
  }

  /**
   * Uses a random key directly after a key of the load. All split keys are different, so another
   * split is always possible.
   */
  private Optional<Drawn> split(List<Located> regions, SplittableRandom random) {
    Bytes key = txns.isPresent() && random.nextBoolean()
        ? txns.get().splitKey(round, random)
        : keys.bytes(random.nextInt(keys.count()))
            .concat(Bytes.utf8("~" + Long.toString(random.nextLong(1L << 40), 36)));
    return regions.stream()
        .filter(region -> region.region().range().contains(key))
        .findFirst()
        .map(region ->
            new Drawn(Change.SPLIT, region.region().id(), key, StoreId.NONE, StoreId.NONE));
  }

  private static Optional<Drawn> merge(List<Located> regions, SplittableRandom random) {
    List<Located> lefts = new ArrayList<>();
    for (int i = 0; i + 1 < regions.size(); i++) {
      if (stores(regions.get(i)).equals(stores(regions.get(i + 1)))) {
        lefts.add(regions.get(i));
      }
    }
    return lefts.isEmpty()
        ? Optional.empty()
        : Optional.of(new Drawn(
            Change.MERGE,
            pick(lefts, random).region().id(),
            Bytes.EMPTY,
            StoreId.NONE,
            StoreId.NONE));
  }

  private static Optional<Drawn> transfer(Located region, SplittableRandom random) {
    List<StoreId> successors = region.region().peers().stream()
        .filter(peer -> peer.role() == PeerRole.VOTER)
        .filter(peer -> region.leader().filter(peer::equals).isEmpty())
        .map(Peer::store)
        .toList();
    return successors.isEmpty()
        ? Optional.empty()
        : Optional.of(new Drawn(
            Change.TRANSFER,
            region.region().id(),
            Bytes.EMPTY,
            StoreId.NONE,
            pick(successors, random)));
  }

  /** A replica moves to a store with the same labels, so that the region keeps its zones. */
  private static Optional<Drawn> move(
      Located region, Map<StoreId, Map<String, String>> serving, SplittableRandom random) {
    Set<StoreId> holding = stores(region);
    if (holding.isEmpty()) {
      return Optional.empty();
    }
    StoreId from = pick(List.copyOf(holding), random);
    Map<String, String> labels = serving.getOrDefault(from, Map.of());
    List<StoreId> free = serving.keySet().stream()
        .filter(store -> !holding.contains(store) && labels.equals(serving.get(store)))
        .toList();
    return free.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Drawn(Change.MOVE, region.region().id(), Bytes.EMPTY, from, pick(free, random)));
  }

  private static Set<StoreId> stores(Located region) {
    return region.region().peers().stream().map(Peer::store).collect(Collectors.toSet());
  }
}
