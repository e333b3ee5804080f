package io.quorate.placement.node;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.quorate.auth.Callers;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.model.ParseGuard;
import io.quorate.model.Protocol;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.UpgradeRule;
import io.quorate.placement.metrics.PlacementMetrics;
import io.quorate.placement.node.admin.AdminService;
import io.quorate.placement.node.admin.HistoryHost;
import io.quorate.placement.node.admin.HistoryService;
import io.quorate.placement.node.admin.LoadHost;
import io.quorate.placement.node.admin.LoadService;
import io.quorate.placement.node.admin.NamespaceHost;
import io.quorate.placement.node.admin.NamespaceService;
import io.quorate.placement.node.admin.ScheduleHost;
import io.quorate.placement.node.admin.ScheduleLoop;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.group.RebuildHost;
import io.quorate.placement.node.group.SettingsHost;
import io.quorate.placement.node.member.FeatureLevelHost;
import io.quorate.placement.node.member.FoundingGuard;
import io.quorate.placement.node.member.HealthHost;
import io.quorate.placement.node.member.Identity;
import io.quorate.placement.node.member.MemberAddresses;
import io.quorate.placement.node.member.MemberClient;
import io.quorate.placement.node.member.MemberDiskLoop;
import io.quorate.placement.node.member.MemberIdentityStore;
import io.quorate.placement.node.member.MemberJoinLoop;
import io.quorate.placement.node.member.MemberService;
import io.quorate.placement.node.member.PreferredZoneLoop;
import io.quorate.placement.node.member.ServerService;
import io.quorate.placement.node.member.UnreachableLeaderLoop;
import io.quorate.placement.node.recovery.EpochHost;
import io.quorate.placement.node.recovery.RecoveryHost;
import io.quorate.placement.node.recovery.RecoveryService;
import io.quorate.placement.node.security.AuditInterceptor;
import io.quorate.placement.node.security.AuthService;
import io.quorate.placement.node.security.PasswordHost;
import io.quorate.placement.node.security.PlacementAuthInterceptor;
import io.quorate.placement.node.serve.PlacementService;
import io.quorate.placement.oracle.OracleHost;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.LogPosition;
import io.quorate.proto.RestorePlan;
import io.quorate.raft.GroupId;
import io.quorate.raft.GroupSeed;
import io.quorate.raft.Membership;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.raft.host.RaftConfig;
import io.quorate.raft.host.RaftHost;
import io.quorate.raft.host.Snapshots;
import io.quorate.raft.storage.DataLossException;
import io.quorate.raft.storage.DiskSpaceLoop;
import io.quorate.raft.storage.DivergenceFile;
import io.quorate.raft.storage.MemtableFlush;
import io.quorate.raft.storage.RaftDatabase;
import io.quorate.raft.transport.TransportConfig;
import io.quorate.trace.RequestTracer;
import io.quorate.trace.TracingInterceptor;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and connects the parts of a PD member. If a part fails, the caller closes those on the
 * stack. Not thread-safe; for a single use.
 */
final class PlacementNodeAssembly {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementNode.class);
  /** A name of its own, so that a logging configuration can send it elsewhere. */
  private static final Logger AUDIT = LoggerFactory.getLogger("io.quorate.audit");

  private static final GroupId GROUP = new GroupId(1);
  private static final int CALL_THREADS = 2;

  private static final long MB = 1 << 20;
  private static final long SNAPSHOT_AFTER_BYTES = 16 * MB;
  private static final long LOG_BYTES_MAX = 256 * MB;

  private final PlacementConfig config;
  private final PlacementParts parts;
  private final Deque<AutoCloseable> open;
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final PlacementStateMachine machine = new PlacementStateMachine();
  private final SettingsHost settings;
  private final PlacementPort port;
  private final MemberClient others;
  private final LongSupplier draw = draw();
  private final Optional<SharedPorts> shared;

  PlacementNodeAssembly(
      PlacementConfig config,
      PlacementParts parts,
      Optional<SharedPorts> shared,
      Deque<AutoCloseable> open) {
    this.shared = shared;
    this.config = config;
    this.parts = parts;
    this.open = open;
    Map<String, String> options = config.options();
    options.putAll(parts.options());
    settings = new SettingsHost(options, parts.inherited(), machine::image);
    port = new PlacementPort(config, parts);
    others = new MemberClient(parts.channels());
  }

  PlacementNode start(Duration foundingDelay) {
    MemberIdentityStore identity = MemberIdentityStore.open(
        config, draw, () -> others.states(config.memberId(), config.members()));
    open.push(identity);
    MemberAddresses addresses = addresses(identity);
    DiskSpaceLoop space = DiskSpaceLoop.open(config.dataDir(), config.space());
    open.push(space);
    RaftDatabase db = database(identity, space);
    RaftConfig raftConfig = raftConfig(identity.identity());
    RaftHost host = openHost(raftConfig, db, addresses);
    ReplicatedLog<ProposalResult> log = startGroup(identity, host, db);
    PlacementMetrics metrics = new PlacementMetrics(parts.metrics());
    RebuildHost rebuild = new RebuildHost(!identity.identity().rebuild().isEmpty(), machine::image);
    PlacementGroup group = group(log, rebuild, addresses, metrics);
    HealthMeters.bind(metrics, group, space);
    ScheduleHost schedules = new ScheduleHost(group, System::nanoTime, metrics);
    group.registry().setCommandSource(schedules);
    HistoryHost history = history(group, metrics);
    RecoveryHost recovery =
        new RecoveryHost(group, new EpochHost(group, restore()), System::nanoTime);
    FeatureLevelHost levels =
        new FeatureLevelHost(group, others, System::nanoTime, failure::complete);
    MemberDiskLoop disks = openDiskLoop(identity, addresses, space, host, log);
    MemberJoinLoop join = new MemberJoinLoop(config, identity, host, log, others, addresses);
    open.push(join);
    join.start(disks, failure::complete);
    LoadHost loads = new LoadHost(group.registry(), config.load(), System::nanoTime);
    MemberService members = memberService(group, addresses, disks, identity);
    HealthHost health = new HealthHost(
        config, group, members::members, addresses::restoreEpoch, history::silentArchives);
    ScheduleLoop scheduling = new ScheduleLoop(config.memberId(), schedules);
    PasswordHost passwords = new PasswordHost(config.memberId());
    open.push(passwords);
    List<BindableService> services = List.of(
        host.transportService(),
        placementService(group, recovery, levels, health, disks, join),
        members,
        serverService(group, members, health, schedules, scheduling),
        recoveryService(group, recovery, passwords),
        new AdminService(group, schedules, recovery::explainElection),
        new LoadService(group, loads),
        new HistoryService(config, group, history, System::currentTimeMillis));
    FoundingGuard founding =
        new FoundingGuard(foundingDelay, System::nanoTime, this::refuseFounding);
    String address =
        serve(group, services, passwords, watch(founding, identity.identity()), raftConfig);
    addresses.listensAt(address);
    founding.onListening(() -> others.ping(address));
    NamespaceHost namespaces = namespaces(group);
    PlacementLoop loop = new PlacementLoop(
        config, group, history, namespaces, recovery, levels, loads, identity, founding, draw);
    startLoops(new GroupEvents(group, schedules, loop, failure, recovery.epochs(), db), scheduling);
    logStart(address, group.addresses());
    var storage = new PlacementNode.Storage(identity, space, db, host);
    var node = new PlacementNode(config, group, failure, open, address, storage, addresses, disks);
    startHandovers(node, group, disks);
    return node;
  }

  private PlacementService placementService(
      PlacementGroup group,
      RecoveryHost recovery,
      FeatureLevelHost levels,
      HealthHost health,
      MemberDiskLoop disks,
      MemberJoinLoop join) {
    boolean keyed = parts.key().isPresent();
    return new PlacementService(
        config, keyed, group, recovery, levels, health, disks::disks, join::state);
  }

  /**
   * Starts the loops that move the leadership away from a full disk or a closed port, and into the
   * preferred zone.
   */
  private void startHandovers(PlacementNode node, PlacementGroup group, MemberDiskLoop disks) {
    disks.start(node::leaveLeadershipTo);
    open.push(new UnreachableLeaderLoop(group, disks, node::moveLeadershipTo));
    open.push(new PreferredZoneLoop(group, disks::disks, node::moveLeadershipTo));
  }

  private MemberService memberService(
      PlacementGroup group,
      MemberAddresses addresses,
      MemberDiskLoop disks,
      MemberIdentityStore identity) {
    return new MemberService(group, addresses, disks, identity::identity, config.electionTimeout());
  }

  private ServerService serverService(
      PlacementGroup group,
      MemberService members,
      HealthHost health,
      ScheduleHost schedules,
      ScheduleLoop scheduling) {
    ServerService servers = new ServerService(group, members, health, scheduling::wake);
    open.push(servers);
    schedules.retireOnly(servers::mayRetire);
    return servers;
  }

  private MemberAddresses addresses(MemberIdentityStore identity) {
    MemberAddresses addresses = new MemberAddresses(config, identity::identity);
    if (shared.isPresent()) {
      // A server has its member list from PD's leader, so the list may be newer than the identity.
      addresses.servesClientsAt(shared.get().clientAddress());
      addresses.setRestoreEpoch(shared.get().restoreEpoch());
    } else {
      identity.requireOriginalMembers(config);
      port.requireFree();
      refuseCopy(identity.identity());
    }
    refuseDiverged(identity, addresses);
    refuseOldMembers(identity, addresses);
    return addresses;
  }

  /** Runs before the database is opened, so that a mistaken rolling upgrade changes nothing. */
  private void refuseOldMembers(MemberIdentityStore identity, MemberAddresses addresses) {
    Identity own = identity.identity();
    if (own.cluster().isEmpty() || identity.level() >= Protocol.FEATURE_LEVEL_MIN) {
      return;
    }
    others.states(own.member(), addresses.of(own.knownVoters())).forEach((id, other) -> {
      if (other.getTerm() != 0
          && other.getEnvelope().getFeatureLevel() < Protocol.FEATURE_LEVEL_MIN) {
        throw new PlacementStartException(UpgradeRule.refusal("PD " + id));
      }
    });
  }

  /**
   * The other members learn of it whenever this one stops or is refused. A server tells PD itself.
   */
  private void refuseDiverged(MemberIdentityStore identity, MemberAddresses addresses) {
    Path database = config.dataDir().resolve("db");
    open.push(() -> {
      if (shared.isEmpty() && DivergenceFile.read(database).isPresent()) {
        Identity own = identity.identity();
        others.reportDivergence(own, addresses.of(own.knownVoters()));
      }
    });
    DivergenceFile.read(database).ifPresent(reason -> {
      throw new PlacementStartException(reason);
    });
  }

  /**
   * A copy and its original could both be elected in one term. This process does not listen yet, so
   * whatever responds at its address is another one.
   */
  private void refuseCopy(Identity own) {
    Optional<String> original = Stream.of(own.addresses(), config.members())
        .filter(group -> own.seeded() && group.size() > 1)
        .flatMap(group -> Stream.ofNullable(group.get(config.memberId())))
        .distinct()
        .filter(address -> others.isRunningAt(address, own))
        .findFirst();
    if (original.isPresent()) {
      throw new PlacementStartException("PD member " + config.memberId() + " runs at "
          + original.get() + ", so " + config.dataDir()
          + " is a copy. To add a member, start it with a new --id and a new --data-dir");
    }
  }

  private RecoveryService recoveryService(
      PlacementGroup group, RecoveryHost recovery, PasswordHost passwords) {
    return new RecoveryService(
        group, recovery, group.registry().disconnectedAfter(), hash(passwords));
  }

  private HistoryHost history(PlacementGroup group, PlacementMetrics metrics) {
    HistoryHost history =
        new HistoryHost(group, config.history(), System::nanoTime, System::currentTimeMillis);
    metrics.judged(
        "archives.silent",
        "archives that have not been up to date for over a minute",
        () -> group.oracle().newest().isPresent()
            ? Optional.of((long) history.silentArchives().size())
            : Optional.empty());
    return history;
  }

  private NamespaceHost namespaces(PlacementGroup group) {
    return new NamespaceHost(group, parts.metrics(), System::nanoTime);
  }

  private MemberDiskLoop openDiskLoop(
      MemberIdentityStore identity,
      MemberAddresses addresses,
      DiskSpaceLoop space,
      RaftHost host,
      ReplicatedLog<?> log) {
    MemberDiskLoop disks = new MemberDiskLoop(
        config.memberId(),
        space,
        addresses,
        log::membership,
        () -> identity.identity().joining(),
        host,
        settings);
    open.push(disks);
    return disks;
  }

  private void startLoops(GroupEvents events, ScheduleLoop scheduling) {
    open.push(events.loop());
    open.push(scheduling);
    machine.attach(events);
    events.loop().start();
    scheduling.start();
  }

  private RestorePlan restore() {
    return shared.map(SharedPorts::restore).orElse(RestorePlan.getDefaultInstance());
  }

  private RaftHost openHost(RaftConfig raftConfig, RaftDatabase db, MemberAddresses addresses) {
    RaftHost host = RaftHost.open(raftConfig, db, addresses, parts.channels(), parts.metrics());
    open.push(host);
    Futures.ignore(host.divergence().thenAccept(failure::complete));
    return host;
  }

  private void logStart(String address, Map<Long, String> members) {
    LOG.info(
        "PD started: pd={} address={} data={} members={}",
        config.memberId(),
        address,
        config.dataDir(),
        members);
  }

  private ReplicatedLog<ProposalResult> startGroup(
      MemberIdentityStore identity, RaftHost host, RaftDatabase db) {
    seedOnce(identity, host, db);
    machine.recordLevelsBy(identity::recordLevel);
    LogPosition required = restore().getPlacementRequiredLog();
    host.recovery().setRequiredLog(GROUP, required.getTerm(), required.getIndex());
    if (identity.identity().joining()) {
      host.abstain(Long.MAX_VALUE);
    }
    return host.start(
        GROUP,
        new ReplicaId(config.memberId(), config.memberId()),
        machine,
        Snapshots.smallState(machine));
  }

  private RaftDatabase database(MemberIdentityStore identity, DiskSpaceLoop space) {
    RaftDatabase db;
    try {
      db = identity.openDatabase(config.database());
    } catch (DataLossException e) {
      throw lostData(e.finding());
    } catch (IllegalStateException e) {
      throw new PlacementStartException("the database in " + config.dataDir()
          + " cannot be opened: " + PlacementPort.rootMessage(e));
    }
    open.push(db);
    db.onFailure(failure::complete);
    space.onChange(full -> {
      if (full) {
        MemtableFlush.begin(db);
      }
    });
    open.push(space::removeListener);
    return db;
  }

  private PlacementStartException lostData(String finding) {
    return new PlacementStartException(finding + ". PD member " + config.memberId()
        + " has lost data and cannot start with this directory. " + MemberJoinLoop.REMEDY);
  }

  private RaftConfig raftConfig(Identity identity) {
    long election = config.electionTimeout().toMillis();
    return RaftConfig.defaults(identity.groupName(), config.memberId(), identity.incarnation())
        .withTimeouts(
            config.electionTimeout(),
            Duration.ofMillis(Math.max(1, election / 2)),
            Duration.ofMillis(Math.max(10, election / 5)))
        .withSnapshotLogBytes(SNAPSHOT_AFTER_BYTES, LOG_BYTES_MAX)
        .withTransport(TransportConfig.defaults().withSilence(config.raftSilence()));
  }

  /**
   * Writes the initial Raft state once. All members start from the same state. A member that lost
   * it must not vote, since it may have voted before.
   */
  private void seedOnce(MemberIdentityStore identity, RaftHost host, RaftDatabase db) {
    Identity known = identity.identity();
    if (known.seeded()) {
      if (!host.hasState(GROUP)) {
        throw lostData("data directory " + config.dataDir() + ": the Raft log is missing");
      }
      return;
    }
    if (!host.hasState(GROUP)) {
      List<ReplicaId> voters =
          known.members().stream().map(id -> new ReplicaId(id, id)).toList();
      try (WriteBatch batch = new WriteBatch()) {
        host.seed(
            batch,
            new GroupSeed(
                GROUP,
                PlacementGroup.SEED_INDEX,
                PlacementGroup.SEED_TERM,
                Membership.ofVoters(voters)));
        db.write(batch);
        db.sync();
      }
    }
    identity.update(Identity::withSeeded);
  }

  private PlacementGroup group(
      ReplicatedLog<ProposalResult> log,
      RebuildHost rebuild,
      MemberAddresses addresses,
      PlacementMetrics metrics) {
    PlacementGroup group = PlacementGroup.of(
        log,
        machine,
        leader ->
            new OracleHost(log, machine::image, leader, System::nanoTime, config.oracle(), metrics),
        leader -> new RegistryHost(
            rebuild::image,
            () -> PlacementErrors.notLeader(leader.get()),
            System::nanoTime,
            () -> settings.current().schedule().applyTo(config.registry()),
            metrics),
        rebuild,
        settings,
        () -> addresses.describe(log.membership()));
    metrics.cluster(
        () -> machine.image().stores().size(),
        () -> machine.image().regions().size(),
        group.oracle()::isLeading);
    return group;
  }

  /** Returns the hash of the operator's passwords; empty without a cluster key. */
  private Optional<Function<String, CompletableFuture<String>>> hash(PasswordHost passwords) {
    return parts.key().map(key -> password -> passwords.hash(NamespaceKeys.DEFAULT, password));
  }

  private ServerInterceptor watch(FoundingGuard founding, Identity identity) {
    return founding.ofMember(identity.groupName(), () -> machine.image().isFounded());
  }

  private void refuseFounding(String caller) {
    failure.complete(caller
        + " calls this address, but the data directory has no cluster. Check that the right disk is mounted."
        + " If the data is lost: list all members in --peers. " + MemberJoinLoop.REMEDY);
  }

  private String serve(
      PlacementGroup group,
      List<BindableService> services,
      PasswordHost passwords,
      ServerInterceptor founding,
      RaftConfig raftConfig) {
    ExecutorService calls = Executors.newFixedThreadPool(
        CALL_THREADS, DaemonThreads.named("pd-" + config.memberId() + "-call"));
    open.push(calls::shutdownNow);

    List<ServerInterceptor> interceptors = interceptors(group, founding);
    List<ServerServiceDefinition> all = Stream.concat(
            services.stream(),
            Stream.of(
                new AuthService(group, parts.key(), passwords),
                new NamespaceService(group, hash(passwords))))
        .map(service -> ServerInterceptors.interceptForward(service, interceptors))
        .map(service -> ParseGuard.of(service, PlacementAuthInterceptor::isForPeers))
        .toList();
    if (shared.isEmpty()) {
      return port.listen(all, calls, raftConfig.maxMessageBytes(), open);
    }
    shared.get().serve(all, calls);
    return port.advertised();
  }

  /** Returns the interceptors in the order in which they see a call. */
  private List<ServerInterceptor> interceptors(PlacementGroup group, ServerInterceptor founding) {
    List<ServerInterceptor> all = new ArrayList<>();
    parts.key().ifPresent(key -> all.add(Callers.proving(key, parts.certificates())));
    if (!config.tracer().equals(RequestTracer.NONE)) {
      all.add(new TracingInterceptor(config.tracer()));
    }
    all.add(new PlacementAuthInterceptor(
        parts.key().isPresent(),
        () -> settings.current().usersMayCompact(),
        group::image,
        group.oracle()::isLeading));
    all.add(new AuditInterceptor(AUDIT::info));
    all.add(founding);
    return all;
  }

  private static LongSupplier draw() {
    SecureRandom random = new SecureRandom();
    return () -> random.nextLong() | 1;
  }
}
