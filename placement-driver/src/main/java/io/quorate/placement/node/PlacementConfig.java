package io.quorate.placement.node;

import io.quorate.api.Api;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.model.Protocol;
import io.quorate.placement.cluster.BootstrapPlan;
import io.quorate.placement.history.HistoryLimits;
import io.quorate.placement.history.Retention;
import io.quorate.placement.load.LoadLimits;
import io.quorate.placement.oracle.OracleLimits;
import io.quorate.placement.registry.RegistryLimits;
import io.quorate.placement.schedule.ScheduleConfig;
import io.quorate.placement.schedule.Setting;
import io.quorate.placement.settings.Settings;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.raft.storage.SpaceConfig;
import io.quorate.raft.transport.TransportConfig;
import io.quorate.trace.RequestTracer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Configuration of a PD process.
 *
 * @param memberId this member's number in the PD group, 1 to 2^31-1
 * @param listen host:port for everything; port 0 takes a free one, only where this member is alone
 * @param advertise host:port under which others reach it; empty: as it listens
 * @param members all members of the PD group by number, this one included, with host:port; the same
 *     for each of them. Empty: this one alone
 * @param dataDir made if it is missing
 * @param bootstrapStores stores that must be up before the first regions are made, at least 1
 * @param splitKeys where the first regions end, ascending; n keys make n + 1 regions
 * @param featureLevel of a cluster founded by this member
 * @param electionTimeout silence of the leader after which another member campaigns; 100 ms to 60 s
 * @param tick how often this member looks for work of its own, 10 ms to 10 s
 * @param oracle bounds of the revision oracle
 * @param registry bounds of the registry
 * @param scheduleConfig what schedulers heed, the number of replicas among it
 * @param history how the past is kept
 * @param database sizes of the database that holds the Raft log
 * @param keepAlive when the connection of a silent client or store is closed
 * @param space how much of the disk is kept free
 * @param rebuild name of the rebuild that a new data directory is made for; empty for a new cluster
 * @param raftSilence time without a response after which the Raft connection to another member is
 *     replaced; 1 s to 10 min
 * @param load bounds of the load history
 * @param tracer makes a span of each request that its caller traces
 * @param rejoin whether a new data directory must join an existing group, as a new member or in
 *     place of this member's lost one
 */
@Api
public record PlacementConfig(
    long memberId,
    String listen,
    String advertise,
    Map<Long, String> members,
    Path dataDir,
    int bootstrapStores,
    List<Bytes> splitKeys,
    long featureLevel,
    Duration electionTimeout,
    Duration tick,
    OracleLimits oracle,
    RegistryLimits registry,
    ScheduleConfig scheduleConfig,
    HistoryLimits history,
    RaftDatabaseConfig database,
    KeepAlive keepAlive,
    SpaceConfig space,
    String rebuild,
    Duration raftSilence,
    LoadLimits load,
    RequestTracer tracer,
    boolean rejoin) {
  private static final long MB = 1 << 20;

  /** Default port of PD. */
  public static final int DEFAULT_PORT = 2381;

  public PlacementConfig {
    members = Map.copyOf(members);
    splitKeys = List.copyOf(splitKeys);
    require(
        memberId >= 1 && memberId <= Integer.MAX_VALUE,
        "member id must be 1 to 2147483647: " + memberId);
    HostPort address = HostPort.parse("--listen", listen);
    if (!advertise.isEmpty()) {
      requireReachable("--advertise", advertise);
    }
    members.forEach((id, member) -> {
      require(id >= 1 && id <= Integer.MAX_VALUE, "member ids must be 1 to 2147483647: " + id);
      requireReachable("the address of member " + id, member);
    });
    require(
        !address.isWildcard() || !advertise.isEmpty() || !members.isEmpty(),
        "other processes cannot connect to " + listen
            + ": set --advertise to the HOST:PORT at which others reach this placement driver");
    require(
        members.isEmpty() || members.containsKey(memberId),
        "the member list " + members.keySet() + " does not contain this member, " + memberId);
    require(
        members.size() <= 1 || address.port() != 0,
        "--listen needs a port if PD has several members");
    require(
        bootstrapStores >= 1 && bootstrapStores <= 1_000,
        "bootstrap stores must be 1 to 1000: " + bootstrapStores);
    require(featureLevel >= 1, "feature level must be at least 1: " + featureLevel);
    require(
        tick.toMillis() >= 10 && tick.toMillis() <= 10_000, "tick must be 10 ms to 10 s: " + tick);
    BootstrapPlan.checkSplitKeys(splitKeys);
    TransportConfig.checkSilence(raftSilence);
    require(
        !rejoin || members.size() >= 2,
        "--join and --rejoin need the other members in --peers: without a majority of the others, use --rebuild");
  }

  /** Creates the configuration of a member that has not lost its data. */
  public PlacementConfig(
      long memberId,
      String listen,
      String advertise,
      Map<Long, String> members,
      Path dataDir,
      int bootstrapStores,
      List<Bytes> splitKeys,
      long featureLevel,
      Duration electionTimeout,
      Duration tick,
      OracleLimits oracle,
      RegistryLimits registry,
      ScheduleConfig scheduleConfig,
      HistoryLimits history,
      RaftDatabaseConfig database,
      KeepAlive keepAlive,
      SpaceConfig space,
      String rebuild,
      Duration raftSilence,
      LoadLimits load,
      RequestTracer tracer) {
    this(
        memberId,
        listen,
        advertise,
        members,
        dataDir,
        bootstrapStores,
        splitKeys,
        featureLevel,
        electionTimeout,
        tick,
        oracle,
        registry,
        scheduleConfig,
        history,
        database,
        keepAlive,
        space,
        rebuild,
        raftSilence,
        load,
        tracer,
        false);
  }

  /** Creates a configuration with defaults for the other components. */
  public PlacementConfig(
      long memberId,
      String listen,
      String advertise,
      Map<Long, String> members,
      Path dataDir,
      int bootstrapStores,
      List<Bytes> splitKeys,
      long featureLevel,
      Duration electionTimeout,
      Duration tick,
      OracleLimits oracle,
      RegistryLimits registry,
      ScheduleConfig scheduleConfig,
      HistoryLimits history) {
    this(
        memberId,
        listen,
        advertise,
        members,
        dataDir,
        bootstrapStores,
        splitKeys,
        featureLevel,
        electionTimeout,
        tick,
        oracle,
        registry,
        scheduleConfig,
        history,
        RaftDatabaseConfig.defaults()
            .withBlockCacheBytes(8 * MB)
            .withWriteBufferBytes(16 * MB, 8 * MB),
        KeepAlive.defaults(),
        SpaceConfig.defaults(),
        "",
        TransportConfig.defaults().silence(),
        LoadLimits.defaults(),
        RequestTracer.NONE);
  }

  /**
   * Returns the configuration of a single member. The first store that joins creates one region.
   */
  public static PlacementConfig defaults(Path dataDir) {
    return new PlacementConfig(
        1,
        "127.0.0.1:" + DEFAULT_PORT,
        "",
        Map.of(),
        dataDir,
        1,
        List.of(),
        Protocol.FEATURE_LEVEL_MIN,
        Duration.ofSeconds(1),
        Duration.ofMillis(100),
        OracleLimits.defaults(),
        RegistryLimits.defaults(),
        ScheduleConfig.defaults(),
        HistoryLimits.defaults());
  }

  public PlacementConfig withMember(
      long id, String listenOn, String reachedAt, Map<Long, String> all) {
    return with(builder -> {
      builder.memberId = id;
      builder.listen = listenOn;
      builder.advertise = reachedAt;
      builder.members = all;
    });
  }

  public PlacementConfig withDataDir(Path directory) {
    return with(builder -> builder.dataDir = directory);
  }

  public PlacementConfig withListen(String listenOn) {
    return withMember(memberId, listenOn, advertise, members);
  }

  public PlacementConfig withBootstrap(int stores, List<Bytes> keys, int replicas) {
    return with(builder -> {
      builder.bootstrapStores = stores;
      builder.splitKeys = keys;
      builder.scheduleConfig =
          scheduleConfig.with(Setting.MAX_REPLICAS, Integer.toString(replicas));
    });
  }

  /** Sets the scheduler settings. */
  public PlacementConfig withSchedules(ScheduleConfig schedules) {
    return with(builder -> builder.scheduleConfig = schedules);
  }

  /** Returns the number of replicas of each region that this configuration gives a new cluster. */
  public int replicaCount() {
    return scheduleConfig.count(Setting.MAX_REPLICAS);
  }

  /**
   * Returns the settings of the cluster that this configuration sets. Each configuration has a
   * number of replicas and a retention, so their defaults set nothing.
   */
  Map<String, String> options() {
    Map<String, String> options = new HashMap<>();
    Stream.of(Setting.values())
        .filter(scheduleConfig::isGiven)
        .forEach(setting -> options.put(setting.key(), scheduleConfig.text(setting)));
    options.remove(Setting.MAX_REPLICAS.key(), Setting.MAX_REPLICAS.byDefault());
    if (!history.retention().equals(Retention.DEFAULT)) {
      options.put(Settings.RETENTION, history.retention().text());
    }
    if (history.usersMayCompact()) {
      options.put(Settings.USERS_MAY_COMPACT, "true");
    }
    return options;
  }

  public PlacementConfig withTimings(Duration election, Duration ticks) {
    return with(builder -> {
      builder.electionTimeout = election;
      builder.tick = ticks;
    });
  }

  public PlacementConfig withLimits(OracleLimits oracleLimits, RegistryLimits registryLimits) {
    return with(builder -> {
      builder.oracle = oracleLimits;
      builder.registry = registryLimits;
    });
  }

  public PlacementConfig withHistory(HistoryLimits kept) {
    return with(builder -> builder.history = kept);
  }

  public PlacementConfig withDatabase(RaftDatabaseConfig sizes) {
    return with(builder -> builder.database = sizes);
  }

  public PlacementConfig withKeepAlive(KeepAlive ofConnections) {
    return with(builder -> builder.keepAlive = ofConnections);
  }

  public PlacementConfig withSpace(SpaceConfig kept) {
    return with(builder -> builder.space = kept);
  }

  /**
   * Sets the name of a rebuild, for a new data directory that replaces the lost data of all PD
   * members.
   */
  public PlacementConfig withRebuild(String name) {
    return with(builder -> builder.rebuild = name);
  }

  /** Allows a member that has lost its data to start with a new data directory. */
  public PlacementConfig withRejoin(boolean lostData) {
    return with(builder -> builder.rejoin = lostData);
  }

  public PlacementConfig withRaftSilence(Duration limit) {
    return with(builder -> builder.raftSilence = limit);
  }

  public PlacementConfig withLoad(LoadLimits kept) {
    return with(builder -> builder.load = kept);
  }

  /** Traces requests. */
  public PlacementConfig withTracer(RequestTracer spans) {
    return with(builder -> builder.tracer = spans);
  }

  private PlacementConfig with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.finish();
  }

  /** A mutable copy. Used by one thread within one call. */
  private final class Builder {
    private long memberId = PlacementConfig.this.memberId;
    private String listen = PlacementConfig.this.listen;
    private String advertise = PlacementConfig.this.advertise;
    private Map<Long, String> members = PlacementConfig.this.members;
    private Path dataDir = PlacementConfig.this.dataDir;
    private int bootstrapStores = PlacementConfig.this.bootstrapStores;
    private List<Bytes> splitKeys = PlacementConfig.this.splitKeys;
    private Duration electionTimeout = PlacementConfig.this.electionTimeout;
    private Duration tick = PlacementConfig.this.tick;
    private OracleLimits oracle = PlacementConfig.this.oracle;
    private RegistryLimits registry = PlacementConfig.this.registry;
    private ScheduleConfig scheduleConfig = PlacementConfig.this.scheduleConfig;
    private HistoryLimits history = PlacementConfig.this.history;
    private RaftDatabaseConfig database = PlacementConfig.this.database;
    private KeepAlive keepAlive = PlacementConfig.this.keepAlive;
    private SpaceConfig space = PlacementConfig.this.space;
    private String rebuild = PlacementConfig.this.rebuild;
    private Duration raftSilence = PlacementConfig.this.raftSilence;
    private LoadLimits load = PlacementConfig.this.load;
    private RequestTracer tracer = PlacementConfig.this.tracer;
    private boolean rejoin = PlacementConfig.this.rejoin;

    PlacementConfig finish() {
      return new PlacementConfig(
          memberId,
          listen,
          advertise,
          members,
          dataDir,
          bootstrapStores,
          splitKeys,
          featureLevel,
          electionTimeout,
          tick,
          oracle,
          registry,
          scheduleConfig,
          history,
          database,
          keepAlive,
          space,
          rebuild,
          raftSilence,
          load,
          tracer,
          rejoin);
    }
  }

  private static void requireReachable(String what, String address) {
    require(
        !HostPort.parse(what, address).isWildcard(),
        what + " is " + address
            + ", which accepts no connections from other processes: use an address of that machine");
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new IllegalArgumentException(message);
    }
  }
}
