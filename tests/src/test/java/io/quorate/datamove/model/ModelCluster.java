package io.quorate.datamove.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.RegionSpread;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.FreePorts;
import io.quorate.embedded.LimitedClusters;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.model.Bytes;
import io.quorate.model.Protocol;
import io.quorate.model.RequestLimits;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.proto.NamespaceSettings;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.region.split.SplitLimits;
import io.quorate.soak.network.FaultyNetwork;
import io.quorate.soak.network.LocalProcesses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The cluster of one run, with limits that the seed draws from tiny to default. Thread-safe. */
final class ModelCluster implements AutoCloseable {
  static final int STORES = 4;

  /** The names of all processes in the network. */
  static final List<String> NAMES =
      List.of("store-1", "store-2", "store-3", "store-4", "pd", "client");

  private final Path directory;
  private final EmbeddedCluster processes;
  private final LocalProcesses network = new LocalProcesses();
  private final Map<Integer, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Map<Integer, QuorateClient> nearClients = new ConcurrentHashMap<>();
  private final QuorateClient operator;
  private final QuorateClient client;

  /** Name and port of the run's namespace; empty and 0 for {@code default}. */
  private final String namespace;

  private final int port;
  private final Queue<MeterRegistry> meters = new ConcurrentLinkedQueue<>();
  private final RequestLimits limits;
  private volatile HistoryLimits history;

  ModelCluster(Path directory, Set<Feature> features, Random random) {
    this.directory = directory;
    this.history =
        features.contains(Feature.RETENTION) ? shortRetention(random) : HistoryLimits.defaults();
    // An idle region sleeps after two election timeouts.
    Duration election = Duration.ofMillis(oneOf(random, 600, 1_000));
    long cacheBytes = oneOf(random, 0, 8 << 10, 64 << 20);
    long requestBytes = oneOf(random, 16 << 20, 64 << 20);
    long splitKeys = oneOf(random, 2_000, 1_000_000);
    long bypassBytes = oneOf(random, 16 << 10, 16 << 20);
    long bufferBytes = oneOf(random, 4 << 20, 32 << 20);
    this.limits = new RequestLimits(
        oneOf(random, 1 << 20, Protocol.MAX_REQUEST_BYTES, 2 << 20), oneOf(random, 24, 128, 500));
    EmbeddedCluster.Builder builder = EmbeddedCluster.builder()
        .stores(STORES)
        .pds(1)
        .dataDir(directory)
        .splitKeys(splitKeys(random))
        .storeMeters(this::newMeters)
        .configurePds(config -> config.withHistory(history))
        .configureStores(config -> config
            .withRaft(new StoreConfig.RaftTimings(election, election.dividedBy(5)))
            .withBounds(
                cacheBytes,
                config
                    .limits()
                    .withRequestBytes(limits.bytes())
                    .withMemory(requestBytes, Duration.ofSeconds(1)))
            .withHeartbeats(Duration.ofMillis(200), Duration.ofSeconds(1))
            .withSplit(config
                .split()
                .withLimits(new SplitLimits(64 << 20, splitKeys, 1_000_000, 1L << 30)))
            .withDatabase(config
                .database()
                .withWalBypassAfterBytes(bypassBytes)
                .withWriteBufferBytes(bufferBytes, bufferBytes / 4)));
    StoreEngineConfig engine = EngineLimits.draw(limits.txnOperations(), random);
    boolean linkFaults = features.contains(Feature.LINK_FAULTS);
    this.processes = (linkFaults
            ? LimitedClusters.with(builder, engine, network)
            : LimitedClusters.with(builder, engine))
        .start();
    this.operator = linkFaults ? clientInNetwork() : processes.client();
    this.namespace = features.contains(Feature.NAMESPACES) ? "model" : "";
    this.port = namespace.isEmpty() ? 0 : FreePorts.take(1).get(0);
    this.client = namespace.isEmpty() ? operator : createNamespace();
  }

  private static List<Bytes> splitKeys(Random random) {
    return Stream.concat(
            Stream.of(Requests.QUIET.start(), Requests.QUIET.end()),
            random
                .ints(random.nextInt(4), 1, Requests.KEYS)
                .distinct()
                .sorted()
                .mapToObj(Requests::key))
        .toList();
  }

  private QuorateClient clientInNetwork() {
    network.listen("pd", processes.pdAddresses());
    return QuorateClient.open(network.client("client", ClientConfig.of(processes.pdAddresses())));
  }

  /** Creates the namespace with the split keys of {@code default}. */
  private QuorateClient createNamespace() {
    ClientConfig patient =
        ClientConfig.of(processes.pdAddresses()).withTimeouts(Run.TIMEOUT, Duration.ofSeconds(10));
    try (QuorateClient operator = QuorateClient.open(patient)) {
      List<Bytes> keys = operator.placement().listRegions().join().stream()
          .skip(1)
          .map(located -> located.region().range().start())
          .toList();
      operator
          .namespaces()
          .create(namespace, NamespaceSettings.newBuilder().setPort(port).build())
          .join();
      QuorateClient own = operator.namespace(namespace);
      Run.eventually("the namespace is split").until(() -> {
        new RegionSpread(own.placement()).splitAt(keys);
        return own.placement().listRegions().join().size() > keys.size();
      });
    }
    IntStream.rangeClosed(1, STORES).forEach(this::clientNear);
    return this.operator.namespace(namespace);
  }

  private static HistoryLimits shortRetention(Random random) {
    Retention retention = random.nextBoolean()
        ? new Retention(Retention.Mode.PERIODIC, oneOf(random, 500, 3_000))
        : new Retention(Retention.Mode.REVISION, oneOf(random, 20, 300));
    return new HistoryLimits(retention, 100, 200, 200);
  }

  private MeterRegistry newMeters() {
    MeterRegistry registry = new SimpleMeterRegistry();
    meters.add(registry);
    return registry;
  }

  static int oneOf(Random random, int... values) {
    return values[random.nextInt(values.length)];
  }

  RequestLimits limits() {
    return limits;
  }

  EmbeddedCluster processes() {
    return processes;
  }

  QuorateClient client() {
    return client;
  }

  /** Returns a client whose serializable reads go to the replicas of the store. */
  QuorateClient clientNear(int store) {
    return nearClients.computeIfAbsent(
        store,
        id -> QuorateClient.open(
            ClientConfig.of(processes.pdAddresses()).withNearStore(id), namespace));
  }

  /** Returns a channel to etcd's API of the store. */
  ManagedChannel channel(int store) {
    return channels.computeIfAbsent(
        store,
        id -> Grpc.newChannelBuilder(
                port == 0 ? processes.storeAddress(id) : "127.0.0.1:" + port,
                InsecureChannelCredentials.create())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build());
  }

  /** Replaces the channel to a store that has restarted, so that no call waits for a backoff. */
  void reconnect(int store) {
    Optional.ofNullable(channels.remove(store)).ifPresent(ManagedChannel::shutdownNow);
  }

  /** Returns what the stores put before the keys of the run's namespace. */
  Bytes prefix() {
    return NamespaceKeys.prefix(namespace.isEmpty() ? 0 : 1);
  }

  void restartPd() {
    processes.stopPd(1);
    processes.startPd(1);
  }

  /**
   * Restarts PD with a retention that is longer than the run, and returns the compacted revision.
   */
  long endShortRetention() {
    // The default would leave the cluster's setting as it is.
    history =
        new HistoryLimits(new Retention(Retention.Mode.PERIODIC, 7_200_000), 1_000, 60_000, 60_000);
    restartPd();
    processes.awaitReady(Run.TIMEOUT);
    return client.placement().history().show().join().getCompacted();
  }

  FaultyNetwork network() {
    return network.network();
  }

  boolean hasSleepingReplicas() {
    return isAboveZero("quorate.raft.sleeping");
  }

  boolean relaysCalls() {
    return isAboveZero("quorate.store.relay.calls");
  }

  private boolean isAboveZero(String metric) {
    return meters.stream()
        .flatMap(registry -> registry.find(metric).gauges().stream())
        .anyMatch(gauge -> gauge.value() > 0);
  }

  StoreNode store(int store) {
    return processes.store(store).orElseThrow();
  }

  /** Returns the store's account for the region watches of the run's namespace. */
  MemoryPool watchMemory(int store) {
    return LimitedClusters.memory(store(store))
        .of(namespace.isEmpty() ? 0 : 1)
        .pool(RequestMemory.State.REGION_WATCHES);
  }

  Path database(int store) {
    return directory.resolve("store-" + store).resolve("db");
  }

  void assertHealthy(int store) {
    assertThat(store(store).failure().getNow(""))
        .as("failure of store %d", store)
        .isEmpty();
    assertThat(engine(store).failures())
        .as("stopped replicas of store %d", store)
        .isEmpty();
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    nearClients.values().forEach(QuorateClient::close);
    operator.close();
    processes.close();
    network.close();
  }

  StoreEngine engine(int store) {
    return store(store).engine();
  }
}
