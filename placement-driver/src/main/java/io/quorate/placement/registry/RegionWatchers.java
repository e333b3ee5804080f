package io.quorate.placement.registry;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.PlacementError;
import io.quorate.proto.RegionsChanged;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Sends the region map to watching clients: all regions first, then each change, as fast as the
 * client reads. Not thread-safe; {@link RegistryHost} uses it under its lock. Never blocks.
 */
final class RegionWatchers {
  private static final int REGIONS_PER_MESSAGE = 500;

  private final Supplier<ClusterImage> image;
  private final RegistryLimits limits;
  private final IdentityHashMap<ReplySink<RegionsChanged>, Watcher> watchers =
      new IdentityHashMap<>();

  private static final class Watcher {
    private final WatchBuffer buffer;
    private Map<StoreId, StoreDescriptor> sentStores = Map.of();

    Watcher(WatchBuffer buffer) {
      this.buffer = buffer;
    }
  }

  /**
   * Creates the object without streams.
   *
   * @param image returns the newest applied cluster state
   */
  RegionWatchers(Supplier<ClusterImage> image, RegistryLimits limits) {
    this.image = image;
    this.limits = limits;
  }

  /** Starts a stream, or ends it with BUSY if there are too many. */
  void add(ReplySink<RegionsChanged> sink, HeartbeatTracker regions) {
    if (watchers.size() >= limits.watchersMax()) {
      end(
          sink,
          PlacementError.newBuilder()
              .setCode(PlacementError.Code.BUSY)
              .setMessage(
                  watchers.size() + " clients already watch the regions: use lookups instead")
              .build());
      return;
    }
    watchers.put(sink, new Watcher(new WatchBuffer(limits.watchPendingMax())));
    send(sink, regions);
  }

  void remove(ReplySink<RegionsChanged> sink) {
    watchers.remove(sink);
  }

  void endAll(PlacementError error) {
    List.copyOf(watchers.keySet()).forEach(sink -> end(sink, error));
    watchers.clear();
  }

  static void end(ReplySink<RegionsChanged> sink, PlacementError error) {
    sink.send(RegionsChanged.newBuilder().setError(error).build());
    sink.complete();
  }

  /** Queues a changed region for each stream. */
  void offer(RegionInfo region) {
    watchers.values().forEach(watcher -> watcher.buffer.offer(region));
  }

  void sendAll(HeartbeatTracker regions) {
    // Iterate over a copy: closed streams are removed during the iteration.
    List.copyOf(watchers.keySet()).forEach(sink -> send(sink, regions));
  }

  /** Sends queued regions to a stream until it is not ready any more. */
  void send(ReplySink<RegionsChanged> sink, HeartbeatTracker regions) {
    Watcher watcher = watchers.get(sink);
    while (watcher != null && sink.isReady()) {
      List<RegionInfo> changed = watcher.buffer.next(regions, REGIONS_PER_MESSAGE);
      Map<StoreId, StoreDescriptor> stores = image.get().stores();
      boolean storesChanged = !watcher.sentStores.equals(stores);
      if (changed.isEmpty() && !storesChanged) {
        return;
      }
      RegionsChanged.Builder message = RegionsChanged.newBuilder();
      changed.forEach(region -> message.addRegions(region.toWire()));
      if (storesChanged) {
        watcher.sentStores = stores;
        stores.values().forEach(store -> message.addStores(Wire.store(store)));
      }
      sink.send(message.build());
    }
  }
}
