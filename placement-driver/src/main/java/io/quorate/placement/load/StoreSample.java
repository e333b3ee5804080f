package io.quorate.placement.load;

import io.quorate.model.Peer;
import io.quorate.placement.registry.RegionInfo;
import io.quorate.proto.StoreLoad;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Data and load of one store during a slice. Immutable.
 *
 * @param readKeys per second, from the regions that it leads
 * @param writtenKeys per second, to the regions that it leads
 */
record StoreSample(long store, long dataBytes, float readKeys, float writtenKeys) {
  /** Sums up the regions for each of the stores, ordered by id. */
  static List<StoreSample> of(List<Long> stores, List<RegionInfo> regions) {
    Map<Long, StoreSample> sums = new TreeMap<>();
    stores.forEach(store -> sums.put(store, new StoreSample(store, 0, 0, 0)));
    for (RegionInfo region : regions) {
      for (Peer peer : region.descriptor().peers()) {
        boolean leads = region
            .leader()
            .filter(leader -> leader.store().equals(peer.store()))
            .isPresent();
        sums.computeIfPresent(
            peer.store().value(),
            (store, sum) -> sum.plus(
                region.approximateBytes(),
                leads ? region.load().readKeys() : 0,
                leads ? region.load().writtenKeys() : 0));
      }
    }
    return List.copyOf(sums.values());
  }

  /** Returns the stores of the last slice with their data then, and their mean load. */
  static List<StoreSample> merge(List<LoadSlice> slices) {
    Map<Long, StoreSample> means = new TreeMap<>();
    for (StoreSample last : slices.get(slices.size() - 1).stores()) {
      means.put(last.store, new StoreSample(last.store, last.dataBytes, 0, 0));
    }
    double recorded = slices.stream().mapToLong(LoadSlice::nanos).sum();
    for (LoadSlice slice : slices) {
      double share = slice.nanos() / recorded;
      for (StoreSample sample : slice.stores()) {
        means.computeIfPresent(
            sample.store,
            (store, mean) -> mean.plus(0, sample.readKeys * share, sample.writtenKeys * share));
      }
    }
    return List.copyOf(means.values());
  }

  private StoreSample plus(long bytes, double read, double written) {
    return new StoreSample(
        store, dataBytes + bytes, (float) (readKeys + read), (float) (writtenKeys + written));
  }

  StoreLoad toWire() {
    return StoreLoad.newBuilder()
        .setStoreId(store)
        .setDataBytes(dataBytes)
        .setReadKeys(readKeys)
        .setWrittenKeys(writtenKeys)
        .build();
  }
}
