package io.quorate.region.engine;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.raft.host.RaftConfig;
import io.quorate.raft.host.RaftHost;
import io.quorate.region.command.Split;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.merge.MergeLimits;
import io.quorate.region.serve.CountingOracle;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionListener;
import io.quorate.region.serve.SpaceGate;
import io.quorate.region.serve.call.RegionRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;

/** Three stores in one process, with real logs, databases and connections. */
final class RegionCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long RESPONSE_WITHIN_SECONDS = 15;

  static final Duration LONGEST_ELECTION_TIMEOUT = Duration.ofSeconds(60);

  final CountingOracle oracle = new CountingOracle();
  private final Path directory;
  private final StoreEngineConfig engineConfig;
  private final UnaryOperator<RaftConfig> settings;
  private final Map<Long, Store> stores = new ConcurrentSkipListMap<>();
  private final Map<Long, Integer> ports = new ConcurrentHashMap<>();
  private final AtomicLong requests = new AtomicLong();

  private record Store(StoreEngine engine, Server server, SimpleMeterRegistry raftMetrics) {}

  RegionCluster(Path directory) {
    this(directory, UnaryOperator.identity());
  }

  RegionCluster(Path directory, UnaryOperator<RaftConfig> settings) {
    this(directory, settings, StoreEngineConfig.defaults());
  }

  RegionCluster(
      Path directory, UnaryOperator<RaftConfig> settings, StoreEngineConfig engineConfig) {
    this.directory = directory;
    this.engineConfig = engineConfig;
    this.settings = settings;
    for (long id = 1; id <= 3; id++) {
      start(id);
    }
  }

  /**
   * Starts a cluster in which a slow machine neither changes a leader nor aborts a transfer or
   * merge. Store 1 leads its only region.
   */
  static RegionCluster withoutUnplannedElections(Path directory, RegionId first) {
    List<Peer> peers = List.of(Peer.voter(1, 1), Peer.voter(2, 2), Peer.voter(3, 3));
    RegionDescriptor region = new RegionDescriptor(first, KeyRange.ALL, RegionEpoch.FIRST, peers);
    // While a JVM loads its classes, connections can time out. Only a cluster with the usual
    // election timeout repeats a lost campaign, so such a cluster elects a leader first.
    try (RegionCluster warmUp = new RegionCluster(directory.resolve("warm-up"))) {
      warmUp.create(region, 1);
    }
    StoreEngineConfig usual = StoreEngineConfig.defaults();
    MoveLimits moves = usual.moves();
    RegionCluster cluster = new RegionCluster(
        directory,
        raft ->
            raft.withTimeouts(LONGEST_ELECTION_TIMEOUT, Duration.ofSeconds(1), raft.heartbeat()),
        new StoreEngineConfig(
            usual.region(),
            usual.regionThreads(),
            usual.readerThreads(),
            usual.maxQueuedReads(),
            usual.store(),
            usual.tick(),
            new MoveLimits(
                moves.promoteLag(),
                TIMEOUT,
                TIMEOUT,
                moves.missingReplicaDelay(),
                moves.requestsRemembered(),
                moves.installRetries()),
            usual.gcLimits(),
            new MergeLimits(TIMEOUT, usual.merges().queryEvery()),
            usual.leases(),
            usual.watch(),
            usual.resolveEvery()));
    cluster.create(region, 1);
    return cluster;
  }

  /** Makes the keys before {@code end} a new region. Its replicas get the ids after its own. */
  void split(RegionId parent, Bytes end, RegionId child) {
    RegionHost leader = leader(parent);
    List<Long> replicas = leader.descriptor().peers().stream()
        .map(peer -> child.value() + peer.store().value())
        .toList();
    leader
        .split(new Split(
            leader.descriptor().epoch(), List.of(new Split.NewRegion(end, child, replicas))))
        .join();
  }

  void start(long id) {
    RaftConfig config = settings.apply(RaftConfig.defaults(42, id, 0)
        .withTimeouts(Duration.ofMillis(600), Duration.ofMillis(200), Duration.ofMillis(100)));
    SimpleMeterRegistry raftMetrics = new SimpleMeterRegistry();
    StoreEngine engine = StoreEngine.open(
        engineConfig,
        new StoreId(id),
        directory.resolve("store-" + id),
        new EngineParts(
            database -> RaftHost.open(
                config,
                database,
                store -> Optional.ofNullable(ports.get(store)).map(port -> "127.0.0.1:" + port),
                address -> NettyChannelBuilder.forTarget(address).usePlaintext().build(),
                raftMetrics),
            highest -> oracle,
            new Silent(),
            new SimpleMeterRegistry(),
            new SpaceGate(),
            RequestMemory.ofHeap()));
    try {
      Server server = NettyServerBuilder.forAddress(new InetSocketAddress(
              InetAddress.getLoopbackAddress(), ports.computeIfAbsent(id, _ -> freePort())))
          .directExecutor()
          .maxInboundMessageSize(config.maxMessageBytes())
          .addService(engine.raft().transportService())
          .build()
          .start();
      engine.start();

      stores.put(id, new Store(engine, server, raftMetrics));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a port below those that the system assigns, which any socket could take while its store
   * is down.
   */
  private static int freePort() {
    return ThreadLocalRandom.current()
        .ints(1_000, 26_000, 32_000)
        .filter(RegionCluster::isFree)
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException _) {
      return false;
    }
  }

  void stop(long id) {
    Store store = stores.remove(id);
    if (store != null) {
      store.server().shutdownNow();
      store.engine().close();
    }
  }

  /** Stops a store that hands over no leadership. */
  void kill(long id) {
    Store store = Objects.requireNonNull(stores.get(id));
    store.server().shutdownNow();
    store.engine().raft().disconnect();
    stop(id);
  }

  StoreEngine engine(long id) {
    Store store = stores.get(id);
    if (store == null) {
      throw new IllegalStateException("store " + id + " does not run");
    }
    return store.engine();
  }

  int sleepingReplicas(long id) {
    return (int) Objects.requireNonNull(stores.get(id))
        .raftMetrics()
        .get("quorate.raft.sleeping")
        .gauge()
        .value();
  }

  void create(RegionDescriptor region, long preferred) {
    // The voters must exist when the campaign begins.
    stores.keySet().stream()
        .sorted(Comparator.comparing(id -> id == preferred))
        .forEach(id -> engine(id).createRegion(region, id == preferred));
    leader(region.id());
  }

  /** Waits until a replica is the leader, and returns it. */
  RegionHost leader(RegionId region) {
    return Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(() -> findLeader(region), Optional::isPresent)
        .orElseThrow();
  }

  private Optional<RegionHost> findLeader(RegionId region) {
    return stores.values().stream()
        .flatMap(store -> store.engine().region(region).stream())
        .filter(RegionHost::leading)
        .findFirst();
  }

  /**
   * Waits until the leader's store is known, and returns its id. The leader may lose leadership at
   * any time.
   */
  long leaderStore(RegionId region) {
    return Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(() -> findLeader(region).flatMap(RegionHost::leader), Optional::isPresent)
        .orElseThrow()
        .store()
        .value();
  }

  /** Sends a request once, to the current leader. */
  Response once(RegionId region, Request.Builder body) {
    return once(leader(region), body);
  }

  /** Sends a request once, to this replica. */
  Response once(RegionHost host, Request.Builder body) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    Request request = body.setRequestId(requests.incrementAndGet())
        .setRegionId(host.descriptor().id().value())
        .setEpoch(Wire.epoch(host.descriptor().epoch()))
        .setTimeoutMs(5000)
        .build();
    host.handle(new RegionRequest(request, "", 0, 1), response::complete);
    try {
      return response.get(RESPONSE_WITHIN_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new AssertionError("no answer to " + request, e);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Sends a request until it succeeds. Also retries after an unknown outcome. */
  Response send(RegionId region, Request.Builder body) {
    return Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .until(() -> once(region, body), response -> !response.hasRegionError());
  }

  Map<Long, StoreEngine> engines() {
    Map<Long, StoreEngine> engines = new TreeMap<>();
    stores.forEach((id, store) -> engines.put(id, store.engine()));
    return engines;
  }

  @Override
  public void close() {
    engines().keySet().forEach(this::stop);
  }

  private static final class Silent implements RegionListener {
    @Override
    public void onChanged(RegionHost region) {}

    @Override
    public void onFailed(RegionHost region, String reason) {}
  }
}
