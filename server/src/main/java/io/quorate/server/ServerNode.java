package io.quorate.server;

import io.grpc.ServerMethodDefinition;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.auth.ClusterKey;
import io.quorate.auth.ProvisionalKey;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.ListenerTls;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.Termination;
import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.model.NotAdmitted;
import io.quorate.model.PlacementTraffic;
import io.quorate.model.ServerMembers;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.placement.node.PlacementParts;
import io.quorate.placement.node.SharedPorts;
import io.quorate.placement.settings.ReleasedSettings;
import io.quorate.proto.CallBackRequest;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.proto.ServerMember;
import io.quorate.region.oracle.OracleState;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.store.FullStoreDisk;
import io.quorate.store.ServerPorts;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import io.quorate.store.StoreStartException;
import io.quorate.store.listen.ProvisionalAccess;
import io.quorate.store.placement.LocalMember;
import io.quorate.store.placement.MemberReferral;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A store and, on some servers, a PD member on the same two ports. The two share no thread,
 * database or Raft log, and talk to each other like separate processes. Start and close block the
 * owner's thread; the other methods are thread-safe.
 */
public final class ServerNode implements AutoCloseable {

  /** Of the servers that the directory has last known, so many are asked for the PD group. */
  private static final int KNOWN_CONTACTS_MAX = 8;

  private final ServerConfig config;
  private final MeterRegistry metrics;
  private final Deque<AutoCloseable> parts;
  private final CompletableFuture<String> failure = new CompletableFuture<>();

  /** A refusal that another thread has found. It is set before the failure completes. */
  private volatile Optional<NotAdmitted> refusal = Optional.empty();

  private volatile List<PlacementMember> knownMembers = List.of();

  private final ServerDirectory directory;
  private final Optional<ClusterKey> key;
  private final ServerStart start;
  private final Registration registration;
  private final DiscoveryService discovery;
  private final ServerPorts ports;
  private final ReachabilityLoop address;
  private final StoreNode store;
  private volatile Optional<PlacementNode> placement = Optional.empty();

  /**
   * Finds or creates the cluster, and returns when the store has joined it. After a failure nothing
   * is left running.
   *
   * @param startStore runs the start of the store, and may repeat it
   */
  public static ServerNode start(
      ServerConfig config,
      MeterRegistry metrics,
      Function<Supplier<StoreNode>, StoreNode> startStore) {
    return start(config, RestoreOption.NONE, metrics, startStore);
  }

  /**
   * Same, for a command line that may declare a restore.
   *
   * @hidden
   */
  public static ServerNode start(
      ServerConfig config,
      RestoreOption restore,
      MeterRegistry metrics,
      Function<Supplier<StoreNode>, StoreNode> startStore) {
    Deque<AutoCloseable> parts = new ArrayDeque<>();
    try {
      return new ServerNode(config, restore, metrics, startStore, parts);
    } catch (RuntimeException e) {
      Termination.closeAll(parts);
      throw e;
    }
  }

  private ServerNode(
      ServerConfig config,
      RestoreOption restore,
      MeterRegistry metrics,
      Function<Supplier<StoreNode>, StoreNode> startStore,
      Deque<AutoCloseable> parts) {
    this.config = config;
    this.metrics = metrics;
    this.parts = parts;
    directory = ServerDirectory.open(config.dataDir());
    parts.push(directory);
    // PD starts before the store, and needs some space too.
    FullStoreDisk.freeLogs(ServerDirectory.store(config.dataDir()));
    ServerMember claim =
        config.cluster().claim(config.member().toBuilder().setName(name()).build());
    declare(restore);
    VolumeFiles volume = new VolumeFiles(config.dataDir(), directory);
    start = new ServerStart(
        config.cluster(),
        claim,
        volume,
        ServerPorts.identityIn(ServerDirectory.store(config.dataDir())),
        () -> placement.map(ServerNode::view),
        new SecureRandom()::nextLong);
    registration = new Registration(start, config.options());
    findCluster(claim);
    key = findKey();
    StoreConfig storeConfig = storeConfig();
    ports = new ServerPorts(storeConfig, config.clients(), config.peers(), metrics, parts);
    discovery = new DiscoveryService(start, Optional.of(ports::openToMember));
    address = reachabilityLoop();
    refuseDiverged(volume);
    serveReferral();
    parts.push(this::stopPlacement);
    Optional<StoreNode> started;
    do {
      started = startAdmitted(storeConfig, startStore);
    } while (started.isEmpty());
    store = started.get();
    parts.push(store);
    Futures.ignore(store.failure().thenAccept(failure::complete));
    // The store needs PD for its last requests, and closes the ports when it stops.
    parts.push(() -> placement.ifPresent(PlacementNode::handOver));
    followCluster(storeConfig);
  }

  private void followCluster(StoreConfig storeConfig) {
    MembershipLoop membership = new MembershipLoop(
        ServerPorts.membersOf(store),
        directory,
        new OwnMember(storeConfig),
        registration,
        this::refuse);
    parts.push(membership);
    membership.start();
    parts.push(address);
    address.start();
  }

  private ReachabilityLoop reachabilityLoop() {
    String self = config.cluster().self();
    ReachabilityLoop check = new ReachabilityLoop(
        CallBackRequest.newBuilder()
            .setIncarnation(directory.identity().incarnation())
            .setPeerAddress(self)
            .build(),
        config.peers(),
        () -> Stream.concat(members().values().stream(), serversWithoutPlacement())
            .filter(other -> !other.equals(self))
            .distinct()
            .toList(),
        ports::openToMember);
    registration.reportReachability(check::isUnreachable);
    return check;
  }

  /** Lets the {@link MembershipLoop} start and stop the PD member while the store runs. */
  private final class OwnMember implements MembershipLoop.Member {
    private final StoreConfig storeConfig;

    OwnMember(StoreConfig storeConfig) {
      this.storeConfig = storeConfig;
    }

    @Override
    public void learn(List<MemberStatus> members) {
      onMembers(members);
    }

    @Override
    public void start() {
      if (placement.isPresent()) {
        return;
      }
      try {
        startPlacement(storeConfig);
      } catch (RuntimeException e) {
        stopPlacement();
        throw e;
      }
    }

    @Override
    public boolean hasRecordedSettings() {
      return placement.filter(node -> node.image().settings().getVersion() > 0).isPresent();
    }

    @Override
    public void stop() {
      stopPlacement();
    }
  }

  /**
   * Starts the store, and before it a PD member that the election of a leader may need. Returns
   * nothing if both have stopped again, because the directories must be compared anew.
   */
  private Optional<StoreNode> startAdmitted(
      StoreConfig storeConfig, Function<Supplier<StoreNode>, StoreNode> startStore) {
    boolean restarts = start.state() == StartState.CHECKING;
    ServerIdentity identity = directory.identity();
    CompletableFuture<String> abandoned = failure.copy();
    try (RestartLoop check = new RestartLoop(config, start)) {
      if (restarts) {
        check.awaitStart(this::reportDivergence);
        // A later copy of the directory must look for this process here.
        directory.write(start.locatedIdentity());
      }
      if (identity.placement() != Placement.NONE) {
        startPlacement(storeConfig);
      }
      if (restarts) {
        check.watch(this::refuse, () -> {
          stopPlacement();
          abandoned.complete("the data directories of the servers are compared again");
        });
      }
      return Optional.of(startStore.apply(() -> ports.startStore(
          config.engine(),
          config.clientTls(),
          abandoned,
          this::serverHealth,
          registration,
          localMember())));
    } catch (StoreStartException e) {
      if (abandoned.isDone() && !failure.isDone()) {
        start.onStopped();
        return Optional.empty();
      }
      if (e.retiredStore().isPresent()
          && (placement.isEmpty()
              || new RetiredVoter(identity.placementId(), members())
                  .awaitRemoval(config, failure))) {
        stopPlacement();
        directory.write(directory.identity().withPlacement(Placement.NONE, 0));
        directory.deletePlacementData();
      }
      StoreStartException cause =
          e.notAdmitted().isPresent() ? e : refusal.map(StoreStartException::of).orElse(e);
      if (cause.notAdmitted().isPresent() && isUnused()) {
        // The directory stays usable for the cluster that the operator has meant.
        directory.write(ServerIdentity.empty(identity.incarnation(), Stage.NEW));
      }
      throw cause;
    }
  }

  private void refuse(NotAdmitted cause) {
    refusal = Optional.of(cause);
    failure.complete(cause.message());
  }

  /** A server that joins without a name is named after its address. A member keeps its name. */
  private String name() {
    String configured = config.member().getName();
    if (!configured.equals(ServerMembers.DEFAULT_NAME) || config.cluster().isListed()) {
      return configured;
    }
    ServerIdentity identity = directory.identity();
    return directory.membership().getTable().getServersList().stream()
        .filter(server -> server.getIncarnation() == identity.incarnation())
        .map(ServerMember::getName)
        .findFirst()
        .orElseGet(() -> identity.stage() == Stage.MEMBER && directory.hasStoreData()
            ? configured
            : ServerMembers.nameByAddress(config.member()));
  }

  /** PD learns of it whenever the server stops or is refused. */
  private void refuseDiverged(VolumeFiles volume) {
    parts.push(() -> volume.divergence().ifPresent(reason -> reportDivergence()));
    volume.divergence().ifPresent(reason -> {
      throw new StoreStartException(reason);
    });
  }

  private boolean reportDivergence() {
    return start.storeIdentity().map(ports::reportDivergence).orElse(false);
  }

  /** Returns whether the directory has never taken part in a cluster. */
  private boolean isUnused() {
    return !directory.hasStoreData() && !directory.hasPlacementData() && start.clusterId() == 0;
  }

  private void declare(RestoreOption restore) {
    if (restore.name().isEmpty()) {
      return;
    }
    try {
      RestoredVolume.acceptOnce(config.dataDir(), restore);
    } catch (IOException e) {
      throw new StoreStartException(
          "--restore cannot be stored (" + e + "): check the disk and its permissions");
    }
  }

  private static ServerStart.PlacementView view(PlacementNode member) {
    return new ServerStart.PlacementView(
        member.incarnation(),
        member.image().servers(),
        member.isLeading(),
        member.runningMembers());
  }

  private LocalMember localMember() {
    return new LocalMember(
        () -> placement.flatMap(PlacementNode::witness),
        () -> placement
            .flatMap(PlacementNode::unconfirmedRevision)
            .map(window -> new OracleState(window.counter(), 0, 0, window.term())));
  }

  private void findCluster(ServerMember claim) {
    StartRule rule = new StartRule(config.cluster(), claim);
    if (start.state() == StartState.DISCOVERING) {
      new DiscoveryLoop(config, directory, rule, new DiscoveryService(start, Optional.empty()))
          .run();
      start.onDiscovered();
    }
    directory.write(rule.resume(directory.identity(), directory.lacksPlacementData()));
  }

  /** Returns the last known members of the PD group, and that of this server. */
  private Map<Long, String> members() {
    return directory.identity().group(config.cluster().self());
  }

  /** The PD group may have moved to other servers or addresses while this one was down. */
  private List<String> furtherContacts() {
    return registration.knownMembers().isEmpty()
        ? List.of()
        : Stream.concat(config.cluster().contacts().stream(), serversWithoutPlacement())
            .filter(other -> !other.equals(config.cluster().self()))
            .toList();
  }

  private Stream<String> serversWithoutPlacement() {
    return registration.knownMembers().stream()
        .filter(server -> server.getStoreId() != 0 && server.getPlacementId() == 0)
        .flatMap(ServerStart::addresses)
        .limit(KNOWN_CONTACTS_MAX);
  }

  private StoreConfig storeConfig() {
    StoreConfig configured = config
        .stores()
        .apply(Stream.of(members().values(), config.cluster().join(), furtherContacts())
            .flatMap(Collection::stream)
            .distinct()
            .map(Endpoint::parse)
            .toList());
    Map<String, String> labels = new HashMap<>(configured.labels());
    labels.put(ServerMembers.LABEL, start.claim().getName());
    return configured.withLabels(labels).withKey(key);
  }

  /**
   * A single server without a key receives a provisional one, so that it can enable authentication.
   */
  private Optional<ClusterKey> findKey() {
    Optional<ClusterKey> known = config
        .store()
        .key()
        .or(() -> ServerDirectory.generatedKey(config.dataDir()).map(ClusterKey::read));
    if (known.isPresent()) {
      return known;
    }
    return directory.identity().placement() != Placement.NONE
            && members().size() == 1
            && config.cluster().rebuild().isEmpty()
        ? Optional.of(ProvisionalKey.generate(ServerDirectory.keyFile(config.dataDir())))
        : Optional.empty();
  }

  private void startPlacement(StoreConfig storeConfig) {
    ServerIdentity identity = directory.identity();
    boolean initial = identity.placement() == Placement.INITIAL;
    Map<Long, String> members = members();
    PlacementConfig member = config
        .placements()
        .apply(directory.placement())
        .withMember(identity.placementId(), config.cluster().self(), "", members)
        .withRebuild(initial ? identity.rebuild() : "")
        .withRejoin(!initial && members.size() > 1);
    // TLS is a matter of the ports and the channels.
    PlacementParts provided = PlacementParts.plaintext(
            PlacementMeters.within(metrics), storeConfig.key())
        .withChannels(ports::openToMember)
        .withCertificates(
            storeConfig.security().clients().map(ListenerTls::namesUsers).orElse(false))
        .withOptions(config.options())
        .withInherited(ReleasedSettings.read(directory.readSettings()));
    String clientAddress =
        storeConfig.addresses().advertisedClient().orElseThrow().toString();
    PlacementNode node = PlacementNode.start(
        member,
        provided,
        new SharedPorts(
            clientAddress,
            this::servePeers,
            ports.forClients()::set,
            start.plan(),
            start::restoreEpoch));
    placement = Optional.of(node);
    Futures.ignore(node.failure()
        .thenAccept(reason -> placement.ifPresent(running -> failure.complete(reason))));
  }

  private void onMembers(List<MemberStatus> members) {
    knownMembers = members.stream()
        .map(member -> PlacementTraffic.member(
            member.getMemberId(),
            member.getClientAddress().isEmpty() ? member.getAddress() : member.getClientAddress(),
            member.getAddress()))
        .toList();
    placement.ifPresent(node -> node.learn(members));
  }

  private void stopPlacement() {
    serveReferral();
    PlacementMeters.removeFrom(metrics);
    Optional<PlacementNode> running = placement;
    placement = Optional.empty();
    running.ifPresent(PlacementNode::close);
  }

  private void serveReferral() {
    Collection<ServerMethodDefinition<?, ?>> methods =
        new MemberReferral(/* clusterId= */ 0, () -> knownMembers).bindService().getMethods();
    servePeers(methods);
    ports.forClients().set(methods);
  }

  private void servePeers(Collection<ServerMethodDefinition<?, ?>> methods) {
    List<ServerMethodDefinition<?, ?>> all = new ArrayList<>();
    methods.forEach(method -> all.add(withProvisionalAccess(method)));
    all.addAll(discovery.bindService().getMethods());
    ports.forPeers().set(all);
  }

  private <Q, A> ServerMethodDefinition<Q, A> withProvisionalAccess(
      ServerMethodDefinition<Q, A> method) {
    return key.filter(ProvisionalKey::isUnconfirmed)
        .map(ProvisionalAccess::new)
        .map(access -> method.withServerCallHandler(
            (call, headers) -> access.interceptCall(call, headers, method.getServerCallHandler())))
        .orElse(method);
  }

  /** Describes the parts and addresses of the server in one line. */
  public String summary() {
    return "server with store " + store.identity().store()
        + ofPlacement(node -> " and placement driver " + node.memberId()) + " serves clients on "
        + store.clientAddress() + ", peers on " + store.peerAddress();
  }

  /**
   * Returns a future that completes with the reason when the store or the PD member cannot
   * continue.
   */
  public CompletableFuture<String> failure() {
    return failure.copy();
  }

  /** Returns whether the server has learned that its member was removed. It has then failed. */
  public boolean isRemoved() {
    return refusal.filter(NotAdmitted::removed).isPresent();
  }

  /** Returns the probe behind the health pages. */
  public HealthProbe health() {
    return store.health();
  }

  private ProcessHealth serverHealth() {
    return ProcessHealth.GOOD.with(Condition.STARTING, address.problem()).and(placementHealth());
  }

  /** A server that serves must not fail its probes while its new member catches up. */
  private ProcessHealth placementHealth() {
    return placement
        .filter(_ -> directory.identity().placement() != Placement.INVITED)
        .map(PlacementNode::health)
        .orElse(ProcessHealth.GOOD);
  }

  private String ofPlacement(Function<PlacementNode, String> text) {
    return placement.map(text).orElse("");
  }

  public StoreNode store() {
    return store;
  }

  /** Stops only the PD member, as if it had failed. For tests. */
  public synchronized void suspendPlacement() {
    placement.ifPresent(PlacementNode::kill);
    stopPlacement();
  }

  /** Reverts {@link #suspendPlacement}. */
  public synchronized void resumePlacement() {
    if (directory.identity().placement() != Placement.NONE) {
      new OwnMember(storeConfig()).start();
    }
  }

  /** Stops the server as if its process was killed: no leadership is transferred. */
  public synchronized void kill() {
    store.kill();
    suspendPlacement();
    close();
  }

  /** Transfers the leaderships of PD and of the regions, and stops in bounded time. */
  @Override
  public synchronized void close() {
    Termination.closeAll(parts);
  }
}
