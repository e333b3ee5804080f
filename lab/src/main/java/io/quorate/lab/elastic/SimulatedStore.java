package io.quorate.lab.elastic;

import io.quorate.client.placement.HeartbeatListener;
import io.quorate.client.placement.HeartbeatStream;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.JoinStoreResponse;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.StoreStats;
import java.util.List;
import java.util.Map;

/**
 * A store without data. It joins PD, lives as long as its channels, and reports the regions whose
 * first replica it holds. Used by one thread at a time.
 */
final class SimulatedStore implements HeartbeatListener {
  /** A real store reports an unchanged region as often. */
  private static final int REGION_HEARTBEAT_SECONDS = 10;

  private static final long DISK_BYTES = 1L << 40;
  private static final long REGION_BYTES = 500L << 20;

  private final PlacementClient placement;
  private final long id;
  private final HeartbeatStream stream;
  private List<RegionDescriptor> led = List.of();
  private long seconds;

  SimulatedStore(List<Endpoint> drivers, ChannelFactory channels, int number) {
    placement = PlacementClient.connect(PlacementClientConfig.defaults(drivers, number), channels);
    String host = "store-" + number + ".invalid";
    JoinStoreResponse joined = placement
        .joinStore(new StoreDescriptor(
            StoreId.NONE,
            number,
            host + ":2379",
            host + ":2380",
            Map.of(),
            StoreDescriptor.State.UP))
        .join();
    id = joined.getStoreId();
    placement.identify(joined.getClusterId(), id, number);
    stream = placement.heartbeatStream(this);
  }

  PlacementClient placement() {
    return placement;
  }

  void lead(List<Located> regions) {
    led = regions.stream()
        .map(Located::region)
        .filter(region -> region.peers().get(0).store().value() == id)
        .toList();
    HeartbeatRequest.Builder replicas = heartbeat().setFull(true);
    for (Located each : regions) {
      each.region()
          .peerOn(new StoreId(id))
          .ifPresent(peer ->
              replicas.addHeldRegions(each.region().id().value()).addHeldReplicas(peer.replica()));
    }
    stream.send(replicas);
  }

  private HeartbeatRequest.Builder heartbeat() {
    return HeartbeatRequest.newBuilder()
        .setStore(StoreStats.newBuilder()
            .setCapacityBytes(DISK_BYTES)
            .setAvailableBytes(DISK_BYTES / 2)
            .setLeaderCount(led.size()));
  }

  /** Called once per second. */
  void sendHeartbeat() {
    HeartbeatRequest.Builder heartbeat = heartbeat();
    int first = (int) (seconds++ % REGION_HEARTBEAT_SECONDS);
    for (int i = first; i < led.size(); i += REGION_HEARTBEAT_SECONDS) {
      heartbeat.addRegions(RegionHeartbeat.newBuilder()
          .setRegion(Wire.region(led.get(i)))
          .setLeader(Wire.peer(led.get(i).peers().get(0)))
          .setTerm(2)
          .setApproximateBytes(REGION_BYTES)
          .setIntervalMs(REGION_HEARTBEAT_SECONDS * 1_000)
          .setWrittenKeys(100)
          .setWrittenBytes(25_600));
    }
    stream.send(heartbeat);
  }

  @Override
  public void opened() {}

  @Override
  public void onResponse(HeartbeatResponse response) {}

  @Override
  public void broken(String reason) {}
}
