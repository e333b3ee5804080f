package io.quorate.console;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.HeartbeatListener;
import io.quorate.client.placement.HeartbeatStream;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.model.Bytes;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.load.LoadLimits;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.RegionHeartbeat;
import io.quorate.proto.StoreStats;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A real placement driver with stores that only send heartbeats: as many regions as wanted, for
 * pictures and measurements of the console. Keys cannot be read.
 */
final class SimulatedStores implements AutoCloseable {
  private static final int STORES = 5;
  private static final int REPLICAS = 3;
  private static final long HEARTBEAT_SECONDS = 10;
  private static final long GIB = 1L << 30;
  private static final List<String> PREFIXES =
      List.of("catalog/items/", "metrics/", "orders/2026/", "sessions/", "users/");

  private final PlacementNode driver;
  private final List<QuorateClient> opened = new ArrayList<>();
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("simulated-stores"));
  private final List<Store> stores = new ArrayList<>();
  private List<Located> regions = List.of();
  private long heartbeats;
  private volatile boolean firstRegionCounted = true;

  private record Store(long id, HeartbeatStream stream) {}

  SimulatedStores(Path directory, String listen, int regionCount, LoadLimits limits) {
    driver = PlacementNode.start(
        PlacementConfig.defaults(directory)
            .withListen(listen)
            .withBootstrap(STORES, splitKeys(regionCount), REPLICAS)
            .withLoad(limits),
        new SimpleMeterRegistry());
    for (int i = 1; i <= STORES; i++) {
      stores.add(join(i));
    }
    var _ = thread.scheduleWithFixedDelay(this::heartbeat, 0, 1, TimeUnit.SECONDS);
  }

  private static List<Bytes> splitKeys(int regionCount) {
    TreeSet<Bytes> keys = new TreeSet<>();
    for (int i = 0; i < regionCount - 1; i++) {
      String prefix = PREFIXES.get(i % PREFIXES.size());
      keys.add(Bytes.utf8(prefix + String.format(Locale.ROOT, "%06d", i / PREFIXES.size() * 40)));
    }
    return List.copyOf(keys);
  }

  String address() {
    return driver.address();
  }

  void setFirstRegionCounted(boolean counted) {
    firstRegionCounted = counted;
  }

  private Store join(int number) {
    QuorateClient client = QuorateClient.open(ClientConfig.of(driver.address()));
    opened.add(client);
    PlacementClient placement = client.placement();
    StoreDescriptor self = new StoreDescriptor(
        new StoreId(0),
        number,
        "10.0.0." + number + ":2379",
        "10.0.0." + number + ":2380",
        Map.of("zone", "abc".substring(number % 3, number % 3 + 1)),
        StoreDescriptor.State.UP);
    var joined = placement.joinStore(self).join();
    placement.identify(joined.getClusterId(), joined.getStoreId(), number);
    HeartbeatStream stream = placement.heartbeatStream(new HeartbeatListener() {
      @Override
      public void opened() {}

      @Override
      public void onResponse(HeartbeatResponse response) {}

      @Override
      public void broken(String reason) {}
    });
    return new Store(joined.getStoreId(), stream);
  }

  private void heartbeat() {
    PlacementClient placement = opened.get(0).placement();
    if (heartbeats % HEARTBEAT_SECONDS == 0) {
      regions =
          placement.members().join().getBootstrapped() ? placement.listRegions().join() : List.of();
    }
    for (Store store : stores) {
      HeartbeatRequest.Builder heartbeat = HeartbeatRequest.newBuilder();
      int leaders = 0;
      for (int i = 0; i < regions.size(); i++) {
        if (regions.get(i).region().peers().get(0).store().value() == store.id) {
          leaders++;
          if (i % HEARTBEAT_SECONDS == heartbeats % HEARTBEAT_SECONDS) {
            heartbeat.addRegions(region(regions.get(i), (double) i / regions.size()));
          }
        }
      }
      store.stream.send(heartbeat.setStore(StoreStats.newBuilder()
          .setCapacityBytes(400 * GIB)
          .setAvailableBytes(250 * GIB - store.id * 9 * GIB)
          .setUsedBytes(130 * GIB + store.id * 9 * GIB)
          .setReserveBytes(GIB)
          .setLeaderCount(leaders)
          .setRegionCount(leaders * REPLICAS)
          .setProposals(heartbeats * 4_000)
          .setProposalMicros(
              (long) (heartbeats * 4_000 * (2_300 + 400 * Math.sin(heartbeats / 300.0))))));
    }
    heartbeats++;
  }

  private RegionHeartbeat region(Located region, double place) {
    double reads = reads(place);
    double writes = writes(place);
    return RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(region.region()))
        .setLeader(Wire.peer(region.region().peers().get(0)))
        .setTerm(3)
        .setUncounted(place == 0 && !firstRegionCounted)
        .setApproximateBytes((long) (60 + 30 * Math.sin(place * 90)) << 20)
        .setApproximateKeys((long) (200_000 + 90_000 * Math.sin(place * 70)))
        .setAppliedIndex(100_000 + heartbeats * 3)
        .setIntervalMs((int) TimeUnit.SECONDS.toMillis(HEARTBEAT_SECONDS))
        .setReadKeys((long) (reads * HEARTBEAT_SECONDS))
        .setReadBytes((long) (reads * HEARTBEAT_SECONDS * 700))
        .setWrittenKeys((long) (writes * HEARTBEAT_SECONDS))
        .setWrittenBytes((long) (writes * HEARTBEAT_SECONDS * 400))
        .build();
  }

  /**
   * Sessions follow the day, the catalog has a few favourites, and a job reads all users again and
   * again.
   */
  private double reads(double place) {
    double hours = heartbeats / 3_600.0;
    double load = Math.random() < 0.5 ? 1 : 3;
    if (place > 0.6 && place < 0.8) {
      load += 120 * (1 + Math.sin(hours * 9)) * (1 + Math.sin(place * 800));
    }
    if (place < 0.2) {
      load += 900 * Math.pow(Math.abs(Math.sin(place * 47)), 40);
    }
    double job = 0.8 + hours * 6 % 1 * 0.2;
    return place > job - 0.01 && place < job ? load + 1_500 : load;
  }

  /** Orders are appended, so the busy keys move on; metrics are written everywhere. */
  private double writes(double place) {
    double hours = heartbeats / 3_600.0;
    double newest = 0.4 + hours * 0.15 % 0.2;
    double load = Math.random() < 0.8 ? 0 : 1;
    if (place > 0.2 && place < 0.4) {
      load += 25;
    }
    return place > newest - 0.004 && place <= newest ? load + 2_000 : load;
  }

  @Override
  public void close() {
    thread.shutdownNow();
    opened.forEach(QuorateClient::close);
    driver.close();
  }
}
