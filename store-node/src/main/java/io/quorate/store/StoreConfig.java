package io.quorate.store;

import io.quorate.api.Api;
import io.quorate.auth.ClusterKey;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.KeepAlive;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.raft.storage.SpaceConfig;
import io.quorate.raft.transport.TransportConfig;
import io.quorate.region.membership.MoveLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Configuration of a store process.
 *
 * @param addresses addresses to listen on and to register
 * @param pd addresses of placement drivers; one is sufficient, the others are discovered
 * @param dataDir data directory; created if it does not exist
 * @param labels location of the store, by convention from general to specific (zone, rack, host)
 * @param pdTimeout how long the start waits for a placement driver and for the cluster's bootstrap
 * @param shutdownTimeout maximum time of a clean stop, for leadership transfers and pending
 *     requests
 * @param storeBeat heartbeat interval of the store
 * @param regionBeat heartbeat interval of an unchanged region
 * @param oracleTimeout timeout of a revision request
 * @param raft election timing
 * @param cacheBytes memory for the newest versions of keys
 * @param limits limits for client requests
 * @param security TLS of its ports and connections
 * @param split when to split regions
 * @param moves limits of replica moves
 * @param key cluster key for authentication; absent: callers are not authenticated
 * @param watchProgress interval of progress notifications on idle etcd watches; at least 100 ms
 * @param database sizes of the database
 * @param keepAlive when to close a connection that does not respond; its timeout also limits PD's
 *     response to a heartbeat
 * @param space how much of the disk stays free
 * @param requestLog what is logged and traced of requests
 */
@Api
public record StoreConfig(
    StoreAddresses addresses,
    List<Endpoint> pd,
    Path dataDir,
    Map<String, String> labels,
    Duration pdTimeout,
    Duration shutdownTimeout,
    Duration storeBeat,
    Duration regionBeat,
    Duration oracleTimeout,
    RaftTimings raft,
    long cacheBytes,
    StoreLimits limits,
    StoreSecurity security,
    SplitConfig split,
    MoveLimits moves,
    Optional<ClusterKey> key,
    Duration watchProgress,
    RaftDatabaseConfig database,
    KeepAlive keepAlive,
    SpaceConfig space,
    RequestLogConfig requestLog) {
  /** Default of etcd's {@code --watch-progress-notify-interval}. */
  public static final Duration WATCH_PROGRESS = Duration.ofMinutes(10);

  /**
   * Default of {@link RaftDatabaseConfig#walBypassAfterBytes} in a store: the size of one memtable.
   */
  public static final long WAL_BYPASS_AFTER_BYTES = 16L << 20;

  private static final Duration WATCH_PROGRESS_MIN = Duration.ofMillis(100);

  public StoreConfig {
    pd = List.copyOf(pd);
    labels = Map.copyOf(labels);
    if (pd.isEmpty()) {
      throw new IllegalArgumentException("no placement driver configured: set --pd HOST:PORT");
    }
    if (cacheBytes < 0) {
      throw new IllegalArgumentException("invalid cache size: " + cacheBytes + " bytes");
    }
    if (watchProgress.compareTo(WATCH_PROGRESS_MIN) < 0) {
      throw new IllegalArgumentException("--watch-progress must be at least "
          + WATCH_PROGRESS_MIN.toMillis() + " ms, not " + watchProgress.toMillis() + " ms");
    }
  }

  /** Uses defaults for the missing components. */
  public StoreConfig(
      StoreAddresses addresses,
      List<Endpoint> pd,
      Path dataDir,
      Map<String, String> labels,
      Duration pdTimeout,
      Duration shutdownTimeout,
      Duration storeHeartbeatInterval,
      Duration regionHeartbeatInterval,
      Duration oracleTimeout,
      RaftTimings raft,
      long cacheBytes,
      StoreLimits limits,
      StoreSecurity security,
      SplitConfig split,
      MoveLimits moves,
      Optional<ClusterKey> key) {
    this(
        addresses,
        pd,
        dataDir,
        labels,
        pdTimeout,
        shutdownTimeout,
        storeHeartbeatInterval,
        regionHeartbeatInterval,
        oracleTimeout,
        raft,
        cacheBytes,
        limits,
        security,
        split,
        moves,
        key,
        WATCH_PROGRESS,
        RaftDatabaseConfig.defaults().withWalBypassAfterBytes(WAL_BYPASS_AFTER_BYTES),
        KeepAlive.defaults(),
        SpaceConfig.defaults(),
        RequestLogConfig.defaults());
  }

  /**
   * Election timing of a store's Raft groups.
   *
   * @param electionTimeout time without a message from the leader after which followers start an
   *     election; a random delay of up to half of it is added
   * @param heartbeat heartbeat interval of a leader; at most a third of the election timeout
   * @param silence time without a response after which the Raft connection to another store is
   *     replaced; 1 s to 10 min
   */
  public record RaftTimings(Duration electionTimeout, Duration heartbeat, Duration silence) {
    public RaftTimings {
      if (heartbeat.multipliedBy(3).compareTo(electionTimeout) > 0) {
        throw new IllegalArgumentException("the Raft heartbeat (" + heartbeat.toMillis()
            + " ms) must be at most a third of the election timeout (" + electionTimeout.toMillis()
            + " ms)");
      }
      TransportConfig.checkSilence(silence);
    }

    public RaftTimings(Duration electionTimeout, Duration heartbeat) {
      this(electionTimeout, heartbeat, TransportConfig.defaults().silence());
    }

    public static RaftTimings defaults() {
      return new RaftTimings(Duration.ofSeconds(1), Duration.ofMillis(200));
    }
  }

  public static StoreConfig defaults(StoreAddresses addresses, List<Endpoint> pd, Path dataDir) {
    return new StoreConfig(
        addresses,
        pd,
        dataDir,
        Map.of(),
        Duration.ofSeconds(60),
        Duration.ofSeconds(10),
        Duration.ofSeconds(1),
        Duration.ofSeconds(10),
        Duration.ofSeconds(3),
        RaftTimings.defaults(),
        64L << 20,
        StoreLimits.defaults(),
        StoreSecurity.plaintext(),
        SplitConfig.defaults(),
        MoveLimits.defaults(),
        Optional.empty());
  }

  public StoreConfig withLabels(Map<String, String> newLabels) {
    return with(builder -> builder.labels = newLabels);
  }

  public StoreConfig withTimeouts(Duration forPd, Duration forShutdown) {
    return with(builder -> {
      builder.pdTimeout = forPd;
      builder.shutdownTimeout = forShutdown;
    });
  }

  /** How often PD is told of the store, and of each region that it leads. */
  public StoreConfig withHeartbeats(Duration ofStore, Duration ofRegions) {
    return with(builder -> {
      builder.storeHeartbeatInterval = ofStore;
      builder.regionHeartbeatInterval = ofRegions;
    });
  }

  public StoreConfig withRaft(RaftTimings timings) {
    return with(builder -> builder.raft = timings);
  }

  public StoreConfig withBounds(long newCacheBytes, StoreLimits newLimits) {
    return with(builder -> {
      builder.cacheBytes = newCacheBytes;
      builder.limits = newLimits;
    });
  }

  public StoreConfig withSecurity(StoreSecurity tls) {
    return with(builder -> builder.security = tls);
  }

  public StoreConfig withSplit(SplitConfig newSplit) {
    return with(builder -> builder.split = newSplit);
  }

  public StoreConfig withMoves(MoveLimits newMoves) {
    return with(builder -> builder.moves = newMoves);
  }

  public StoreConfig withKey(Optional<ClusterKey> shared) {
    return with(builder -> builder.key = shared);
  }

  public StoreConfig withWatchProgress(Duration every) {
    return with(builder -> builder.watchProgress = every);
  }

  public StoreConfig withDatabase(RaftDatabaseConfig sizes) {
    return with(builder -> builder.database = sizes);
  }

  /** Sets the pings on all connections. Otherwise those of clients have etcd's defaults. */
  public StoreConfig withKeepAlive(KeepAlive ofConnections) {
    return withKeepAlive(ofConnections, Optional.of(ofConnections));
  }

  /**
   * Sets the pings on the connections to other processes of the cluster, and on those of clients.
   *
   * @hidden
   */
  public StoreConfig withKeepAlive(KeepAlive ofPeers, Optional<KeepAlive> ofClients) {
    return with(builder -> {
      builder.keepAlive = ofPeers;
      builder.addresses = addresses.withClientKeepAlive(ofClients);
    });
  }

  public StoreConfig withSpace(SpaceConfig kept) {
    return with(builder -> builder.space = kept);
  }

  public StoreConfig withRequestLog(RequestLogConfig logged) {
    return with(builder -> builder.requestLog = logged);
  }

  public StoreConfig withPd(List<Endpoint> placementDrivers) {
    return with(builder -> builder.pd = placementDrivers);
  }

  public StoreConfig withAddresses(StoreAddresses listening) {
    return with(builder -> builder.addresses =
        listening.withClientKeepAlive(listening.clientKeepAlive().or(addresses::clientKeepAlive)));
  }

  private StoreConfig with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.finish();
  }

  /** Mutable copy of the configuration. Not thread-safe; used within one call. */
  private final class Builder {
    private StoreAddresses addresses = StoreConfig.this.addresses;
    private List<Endpoint> pd = StoreConfig.this.pd;
    private Map<String, String> labels = StoreConfig.this.labels;
    private Duration pdTimeout = StoreConfig.this.pdTimeout;
    private Duration shutdownTimeout = StoreConfig.this.shutdownTimeout;
    private Duration storeHeartbeatInterval = StoreConfig.this.storeBeat;
    private Duration regionHeartbeatInterval = StoreConfig.this.regionBeat;
    private RaftTimings raft = StoreConfig.this.raft;
    private long cacheBytes = StoreConfig.this.cacheBytes;
    private StoreLimits limits = StoreConfig.this.limits;
    private StoreSecurity security = StoreConfig.this.security;
    private SplitConfig split = StoreConfig.this.split;
    private MoveLimits moves = StoreConfig.this.moves;
    private Optional<ClusterKey> key = StoreConfig.this.key;
    private Duration watchProgress = StoreConfig.this.watchProgress;
    private RaftDatabaseConfig database = StoreConfig.this.database;
    private KeepAlive keepAlive = StoreConfig.this.keepAlive;
    private SpaceConfig space = StoreConfig.this.space;
    private RequestLogConfig requestLog = StoreConfig.this.requestLog;

    StoreConfig finish() {
      return new StoreConfig(
          addresses,
          pd,
          dataDir,
          labels,
          pdTimeout,
          shutdownTimeout,
          storeHeartbeatInterval,
          regionHeartbeatInterval,
          oracleTimeout,
          raft,
          cacheBytes,
          limits,
          security,
          split,
          moves,
          key,
          watchProgress,
          database,
          keepAlive,
          space,
          requestLog);
    }
  }
}
