package io.quorate.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.api.Api;
import io.quorate.client.ClientConfig;
import io.quorate.client.placement.AuthView;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.concurrent.Termination;
import io.quorate.gateway.EtcdGateway;
import io.quorate.gateway.maintenance.LastKnownCluster;
import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.Spool;
import io.quorate.model.Protocol;
import io.quorate.model.StoreDescriptor;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.Tenants;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.storage.DataLossException;
import io.quorate.raft.storage.DiskSpaceLoop;
import io.quorate.raft.storage.DivergenceFile;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.region.engine.EngineParts;
import io.quorate.region.engine.StoreEngine;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.region.serve.RegionHost;
import io.quorate.region.serve.RegionListener;
import io.quorate.store.background.SplitLoop;
import io.quorate.store.health.ClientLag;
import io.quorate.store.health.HealthMeters;
import io.quorate.store.health.IsolationLoop;
import io.quorate.store.health.LeadershipHandoverLoop;
import io.quorate.store.health.PeerStatusService;
import io.quorate.store.health.Readiness;
import io.quorate.store.health.StoreHealth;
import io.quorate.store.listen.GrpcMetrics;
import io.quorate.store.placement.ClusterCountersStore;
import io.quorate.store.placement.CommitLatency;
import io.quorate.store.placement.HeartbeatLoop;
import io.quorate.store.placement.IdleProcessors;
import io.quorate.store.placement.LeadershipFailureReport;
import io.quorate.store.placement.MemberReferral;
import io.quorate.store.placement.PeerAddressCache;
import io.quorate.store.placement.PlacementCommandLoop;
import io.quorate.store.placement.PlacementOracle;
import io.quorate.store.placement.RecoveryOrders;
import io.quorate.store.placement.RegionReporter;
import io.quorate.store.placement.RestoredRegionLoop;
import io.quorate.store.placement.SaturationReport;
import io.quorate.store.placement.SplitLimitsReport;
import io.quorate.store.placement.StoreSpace;
import io.quorate.store.placement.SupersededReplicaLoop;
import io.quorate.store.relay.ClientPortLoop;
import io.quorate.store.serve.AccessGuard;
import io.quorate.store.serve.DataAudit;
import io.quorate.store.serve.EngineDispatch;
import io.quorate.store.serve.EnvelopeCheck;
import io.quorate.store.serve.InProcessStoreServer;
import io.quorate.store.serve.StoreService;
import io.quorate.store.serve.TenantReport;
import io.quorate.store.serve.WatchService;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One store process. Starts its components and stops them in reverse order.
 *
 * <p>Start and close block the owner's thread. Everything else runs on the components' threads.
 */
@Api
public final class StoreNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreNode.class);

  /** A store that has missed more heartbeats receives no leadership. */
  private static final int MISSED_HEARTBEATS_MAX = 3;

  /** Time to tell etcd's clients that their streams must continue at another store. */
  private static final Duration STREAM_END_GRACE = Duration.ofMillis(200);

  private final StoreConfig config;
  private final MeterRegistry metrics;
  private final TenantReport tenants = new TenantReport();

  /** The open components, the newest first. */
  private final Deque<AutoCloseable> parts;

  private final IdleProcessors processors = new IdleProcessors();
  private final PeerAddressCache addresses;
  private final ClusterCountersStore counters;
  private final StoreProcess process;
  private final StorePorts ports;
  private final ClientLag clientLag;
  private final ChannelFactory channels;
  private final PlacementClient placement;
  private final StoreIdentity identity;
  private final long memberId;
  private final RequestMemory memory;
  private final StoreEngine engine;
  private final EngineDispatch dispatch;
  private final AccessGuard guard;
  private final StoreNamespaces namespaces;
  private final StoreService exchange;
  private final WatchService watches;
  private final InProcessStoreServer own;
  private final HeartbeatLoop heartbeats;
  private final SplitLoop splits;
  private final PlacementCommandLoop commands;
  private final StoreHealth health;
  private final StoreSpace space;
  private final Readiness readiness;
  private final ClientPortLoop clientPorts = new ClientPortLoop();
  private volatile HealthProbe probe = HealthProbe.of(() -> ProcessHealth.GOOD);

  @GuardedBy("this")
  private boolean closed;

  /**
   * Starts a store: opens its data directory, binds its ports, joins the cluster and serves its
   * regions. An empty directory makes a new store. Waits for a placement driver up to the
   * configured timeout.
   *
   * @throws StoreStartException if the store cannot start, with the reason and the solution in one
   *     line; all components are then stopped
   */
  public static StoreNode start(StoreConfig config) {
    return start(config, new SimpleMeterRegistry());
  }

  /** Same as {@link #start(StoreConfig)}, with its metrics in the given registry. */
  public static StoreNode start(StoreConfig config, MeterRegistry metrics) {
    return start(config, metrics, StoreEngineConfig.defaults());
  }

  /** Same, with the limits that the configuration does not set. Their type is internal. */
  public static StoreNode start(
      StoreConfig config, MeterRegistry metrics, StoreEngineConfig limits) {
    return start(config, metrics, limits, StoreProcess.standalone(config, metrics));
  }

  static StoreNode start(
      StoreConfig config, MeterRegistry metrics, StoreEngineConfig limits, StoreProcess process) {
    Deque<AutoCloseable> opened = new ArrayDeque<>();
    try {
      StoreNode node = new StoreNode(config, limits, metrics, process, opened);
      node.serve();
      return node;
    } catch (RuntimeException e) {
      Termination.closeAll(opened);
      throw e instanceof DataLossException
          ? new StoreStartException(String.valueOf(e.getMessage()))
          : e;
    }
  }

  /**
   * Opens the data directory, joins the cluster and connects the components. No region runs and no
   * request is served before {@link #serve}.
   *
   * @param parts receives each component when it is open, so that the caller can close them after a
   *     failure
   */
  private StoreNode(
      StoreConfig config,
      StoreEngineConfig limits,
      MeterRegistry metrics,
      StoreProcess process,
      Deque<AutoCloseable> parts) {
    this.config = config;
    this.metrics = metrics;
    this.process = process;
    this.parts = parts;
    addresses = new PeerAddressCache(process.owner()::restoreEpoch);
    counters = new ClusterCountersStore(config.dataDir());
    memory = config.limits().memory(Spool.in(config.dataDir()));
    StoreIdentityStore directory = closeLater(StoreIdentityStore.open(config.dataDir()));
    StoreIdentity known = directory.readOrCreate();
    space = new StoreSpace(closeLater(DiskSpaceLoop.open(config.dataDir(), config.space())));

    ports = process.ports().apply(parts);
    clientLag = new ClientLag(ports.clientLoops().loops(), System::nanoTime);
    channels = closeLater(PartConfigs.peerChannels(config, ports.peerLoops()));
    refuseDiverged(directory, known);
    placement = closeLater(PlacementClient.connect(PartConfigs.placement(config, known), channels));
    JoinClient joining = new JoinClient(placement, config, process.failure());
    identity = joining.join(known, descriptor(known), process.owner().claim(known), addresses);
    memberId = joining.repeat(() -> process.owner().register(placement, identity));

    // Opening converts the data, which release 0.8 and older must not open afterwards.
    directory.recordLevel(Protocol.FEATURE_LEVEL_MIN);
    RegionReporter reporter = new RegionReporter();
    engine = closeLater(openEngine(limits, directory, reporter));
    if (!identity.equals(known)) {
      // After the database was created, and before its first vote: from now on it must exist.
      directory.write(identity);
    }
    closeLater(space).bind(metrics);
    health = new StoreHealth(engine.database(), engine::failures);
    readiness = new Readiness(engine.raft(), health, space, process.health());

    dispatch = EngineDispatch.of(engine, config.requestLog(), memory, metrics);
    guard = accessGuard();
    namespaces = new StoreNamespaces(dispatch, guard, placement, space.gate(), metrics, this::self);
    EnvelopeCheck envelopes = new EnvelopeCheck(identity);
    exchange = storeService(envelopes);
    watches = new WatchService(envelopes, namespaces.guards()::watches, memory);
    own = closeLater(new InProcessStoreServer(
        config.key(), namespaces.selecting(exchange, watches), ports.clients().placement()));
    StoreMetrics.bind(metrics, engine, exchange, watches);

    RecoveryOrders recovery = recoveryOrders();
    heartbeats = closeLater(heartbeatLoop(recovery, directory));
    splits = closeLater(new SplitLoop(config.split(), engine, placement, heartbeats.busyRegions()));
    namespaces.loops().forEach(parts::push);
    commands = closeLater(commandLoop(recovery));
    reporter.reportTo(heartbeats);
  }

  /** PD learns of it whenever the store stops or is refused. A server tells PD itself. */
  private void refuseDiverged(StoreIdentityStore directory, StoreIdentity known) {
    String self = peerAddress();
    parts.push(() -> {
      if (!process.server() && DivergenceFile.read(directory.database()).isPresent()) {
        DivergenceReport.send(config, channels, directory.read().orElse(known), self);
      }
    });
    DivergenceFile.read(directory.database()).ifPresent(reason -> {
      throw new StoreStartException(reason);
    });
  }

  private <T extends AutoCloseable> T closeLater(T part) {
    parts.push(part);
    return part;
  }

  /** Starts the regions, then the services for clients, then the background work. */
  private void serve() {
    ports.peers().serve(engine.raft().transportService());
    RestoredRegionLoop.startEngine(engine, identity.store(), process.owner().restorePlan())
        .ifPresent(parts::push);
    serveSdk();
    serveEtcd();
    heartbeats.start(placement);
    HealthMeters.bind(metrics, engine, heartbeats, space, readiness);
    space.follow(engine, heartbeats::wake);
    splits.start();
    namespaces.start();
    parts.push(watchIsolation());
    watchClientLag();
    parts.push(SupersededReplicaLoop.start(engine, placement, heartbeats::sendFullHeartbeat));
    serveRelays();
    logStart();
  }

  private void serveRelays() {
    StoreRelays relays = closeLater(StoreRelays.serve(
        config, process.clientTls(), ports, addresses, placement, clientPorts::suspect));
    relays.bind(metrics, channels);
    closeLater(clientPorts)
        .start(
            () -> addresses.clientAddressesWithout(identity.store().value()),
            relays.forClients()::reaches);
  }

  private StoreService storeService(EnvelopeCheck envelopes) {
    return new StoreService(
        envelopes,
        namespaces.guards()::guard,
        config.limits(),
        memory,
        processors::isBusy,
        Tenants.BY_USER_OR_CLIENT,
        region -> engine.region(region).map(RegionHost::leadership));
  }

  private AccessGuard accessGuard() {
    return new AccessGuard(
        dispatch,
        config.key().map(key -> new AuthView(placement, System::nanoTime)),
        DataAudit.of(config.requestLog()));
  }

  private IsolationLoop watchIsolation() {
    StoreMetrics.bind(metrics, channels, heartbeats::placementSilence);
    ports.peers().serve(new PeerStatusService(heartbeats::placementSilence));
    return IsolationLoop.start(
        config,
        identity.store(),
        engine,
        addresses,
        channels,
        heartbeats::placementSilence,
        readiness);
  }

  private void watchClientLag() {
    engine.leases().delayBy(clientLag::keepAliveDelay);
    closeLater(new TaskScheduler("store-" + identity.store() + "-lag"))
        .task("probe of the client loops", clientLag::probe)
        .every(ClientLag.PERIOD);
  }

  private void logStart() {
    LOG.info(
        "store started: store={} cluster={} incarnation={} regions={} clients={} peers={} data={}",
        identity.store(),
        EnvelopeCheck.hex(identity.clusterId()),
        EnvelopeCheck.hex(identity.incarnation()),
        engine.regions().size(),
        clientAddress(),
        peerAddress(),
        config.dataDir());
  }

  private StoreDescriptor descriptor(StoreIdentity known) {
    return new StoreDescriptor(
        known.store(),
        known.incarnation(),
        clientAddress(),
        peerAddress(),
        config.labels(),
        StoreDescriptor.State.UP);
  }

  private StoreEngine openEngine(
      StoreEngineConfig limits, StoreIdentityStore directory, RegionListener listener) {
    EngineParts engineParts = new EngineParts(
        this::raftHost,
        highestRevision -> new PlacementOracle(placement, highestRevision, process.member()),
        listener,
        metrics,
        space.gate(),
        memory);
    return StoreEngine.open(
        PartConfigs.engine(config, limits, memory),
        identity.store(),
        directory.database(),
        engineParts);
  }

  private RaftHost raftHost(RaftDatabase database) {
    return RaftHost.open(
        PartConfigs.raft(config, identity, memory),
        database,
        addresses,
        hostPort -> channels.open(Endpoint.parse(hostPort)).channel(),
        metrics);
  }

  private RecoveryOrders recoveryOrders() {
    // A PD whose data is being rebuilt learns the stores from their own registrations.
    return new RecoveryOrders(
        engine, () -> JoinClient.announce(placement, descriptor(identity)), health::fail);
  }

  private HeartbeatLoop heartbeatLoop(RecoveryOrders recovery, StoreIdentityStore directory) {
    return new HeartbeatLoop(
        config,
        identity,
        engine,
        addresses,
        space,
        recovery,
        new CommitLatency(metrics)
            .andThen(new SaturationReport(engine.raft()::appendDelayNanos, processors))
            .andThen(new SplitLimitsReport(config.split().limits()))
            .andThen(stats -> splits.addTo(stats))
            .andThen(
                new LeadershipFailureReport(engine.raft()::leadershipFailures, System::nanoTime))
            .andThen(clientLag::addTo)
            .andThen(dispatch::addTo)
            .andThen(tenants::addTo)
            .andThen(readiness::addTo)
            .andThen(process.owner()::addTo)
            .andThen(clientPorts::addTo)
            .andThen(counters::addTo)
            .andThen(namespaces::addTo),
        processors,
        directory::recordLevel,
        this::onHeartbeat,
        this::stopIfClusterKeyIsMissing);
  }

  private PlacementCommandLoop commandLoop(RecoveryOrders recovery) {
    return new PlacementCommandLoop(
        identity.store(),
        engine,
        splits,
        recovery,
        config.raft().heartbeat().multipliedBy(MISSED_HEARTBEATS_MAX),
        heartbeats::sendFullHeartbeat);
  }

  private void onHeartbeat(HeartbeatResponse response) {
    space.onHeartbeat(response);
    clientLag.onHeartbeat(response);
    engine.history().target(response.getFloor());
    namespaces.onHeartbeat(response);
    readiness.onHeartbeat(response);
    if (response.getHealth().getPlacementChanges()) {
      process.owner().onPlacementChange();
    }
    if (counters.onHeartbeat(response)) {
      heartbeats.wake();
    }
    commands.take(response.getOrdersList());
  }

  /**
   * Stops the store if the cluster has a key and this store has none. It could not authenticate
   * callers, while the other processes do.
   */
  private void stopIfClusterKeyIsMissing(String reason) {
    if (config.key().isEmpty()) {
      health.fail(
          "the placement drivers use a cluster key and this store has none, set --cluster-key: "
              + reason);
    }
  }

  private void serveSdk() {
    tenants.include("sdk", exchange.gate());
    namespaces.selecting(exchange, watches).forEach(ports.clients()::serve);
    if (process.server()) {
      namespaces.selecting(exchange, watches).forEach(ports.peers()::serve);
    } else {
      MemberReferral referral = new MemberReferral(identity.clusterId(), placement::knownMembers);
      ports.clients().placement().set(List.of(referral.membersMethod()));
    }
  }

  private void serveEtcd() {
    EtcdGateway gateway = EtcdGateway.open(
        self(),
        new EtcdGateway.Dependencies(
            memberId,
            process.advertisesTls(),
            config.key(),
            config.watchProgress(),
            this::diskStall,
            StoreMetrics.scrape(metrics),
            Optional.of(readiness::alarm),
            memory),
        readiness::health);
    probe = gateway.health();
    gateway.defragmentWith(engine::defragment);
    gateway.lastKnown().follow(this::stateWithoutLeader);

    parts.push(gateway);
    tenants.include("etcd", gateway.gate());
    StoreMetrics.bind(metrics, gateway);
    StoreMetrics.bind(metrics, memory);
    guard.start(NamespaceKeys.DEFAULT, gateway.client(), engine, memory);
    gateway.services().stream()
        .map(new GrpcMetrics(metrics)::observe)
        .forEach(ports.clients()::serve);
    ports.clients().onStop(gateway::endStreams);
    ports.http().serve(gateway::http);
    parts.push(namespaces.listen(gateway, new GrpcMetrics(metrics), ports.clients()));
  }

  /**
   * Two heartbeats and a half without a response leave time for an answer within the 5 s of
   * etcdctl.
   */
  private Optional<LastKnownCluster.State> stateWithoutLeader() {
    return heartbeats
                .placementSilence()
                .compareTo(config.storeBeat().multipliedBy(5).dividedBy(2))
            < 0
        ? Optional.empty()
        : Optional.of(new LastKnownCluster.State(
            process.owner().knownMembers(),
            heartbeats.diskUse().files(),
            heartbeats.diskUse().live()));
  }

  /**
   * Returns the configuration of the store's own client, which it uses for requests to other
   * regions.
   */
  private ClientConfig self() {
    return PartConfigs.ownClient(
        config,
        process.pd(),
        identity,
        process.ownTransport(
            config,
            ports.clientLoops(),
            own.port(
                process.server() ? peerAddress() : clientAddress(),
                process.member().with(engine.raft()))));
  }

  PlacementClient placement() {
    return placement;
  }

  /** Returns the store's identity. */
  public StoreIdentity identity() {
    return identity;
  }

  /** Returns the address for clients. */
  public String clientAddress() {
    return config.addresses().announcedClient(ports.clients().port()).toString();
  }

  /** Returns the address for other stores. */
  public String peerAddress() {
    return config.addresses().announcedPeer(ports.peers().port()).toString();
  }

  /** Describes in one line what the store still waits for after its start; empty if it is ready. */
  public String pendingStartup() {
    return readiness.health().reason(Condition.STARTING);
  }

  /**
   * Returns the probe behind the health pages.
   *
   * @hidden
   */
  public HealthProbe health() {
    return probe;
  }

  /**
   * Returns the regions of the store, for tests and tools of this project.
   *
   * @hidden
   */
  public StoreEngine engine() {
    return engine;
  }

  /**
   * Returns a future that completes with the reason when the disk has failed or the store cannot
   * belong to its cluster. It must be closed then.
   */
  public CompletableFuture<String> failure() {
    return health.failure();
  }

  /** Describes in one line a failure with which the store continues; empty if there is none. */
  public String trouble() {
    return readiness.trouble();
  }

  /**
   * Describes in one line that the disk is stalled, so that the store serves no region; empty if it
   * is not.
   */
  public String diskStall() {
    return engine.raft().diskStall();
  }

  /** Returns the number of regions that the store leads. */
  public int ledRegions() {
    return engine.led().size();
  }

  /**
   * Stops the store cleanly and in limited time: transfers leaderships, waits for pending requests,
   * and closes everything. Requests without a response by then have an unknown outcome for their
   * clients.
   */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    long startedAt = System.nanoTime();
    leaveService();
    Termination.closeAll(parts);
    LOG.info(
        "store stopped: store={} elapsed_ms={}",
        identity.store(),
        (System.nanoTime() - startedAt) / 1_000_000);
  }

  /** Transfers the leaderships and waits for pending requests, as far as the store still can. */
  private void leaveService() {
    if (engine.database().hasFailed()) {
      // The store can neither answer nor transfer a leadership: its log takes no entry.
      disconnectPeers();
      ports.clients().close(STREAM_END_GRACE);
      return;
    }
    heartbeats.stopping();
    new LeadershipHandoverLoop(engine, identity.store())
        .run(config.shutdownTimeout().dividedBy(2));
    exchange.closeWhenIdle();
    watches.close();
    ports.clients().close(config.shutdownTimeout().dividedBy(4));
  }

  /** Other replicas then elect new leaders without waiting for an election timeout. */
  private void disconnectPeers() {
    engine.raft().disconnect();
    ports.peers().close();
  }

  /**
   * Stops the store as if its process was killed: no leadership is transferred, and no responses
   * are sent. For tests.
   */
  public synchronized void kill() {
    if (!closed) {
      closed = true;
      disconnectPeers();
      ports.clients().close();
      Termination.closeAll(parts);
    }
  }
}
