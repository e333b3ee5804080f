package io.quorate.embedded;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.api.Api;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.QuorateClient;
import io.quorate.file.Directories;
import io.quorate.health.HealthQuestion;
import io.quorate.model.Bytes;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A whole cluster in this JVM, with connections on the loopback interface, and data on disk. Each
 * store runs in a server, as in production, unless {@link Builder#pds} is set. Stores are numbered
 * from 1 in the order in which they were started. PD assigns the same numbers to them, since they
 * join in this order.
 *
 * <p>The methods that start, stop and close processes block. Do not call them concurrently for the
 * same process.
 */
@Api
public final class EmbeddedCluster implements AutoCloseable {
  private final NodePlan plan;
  private final boolean temporary;
  private final Nodes nodes;

  @GuardedBy("this")
  private @Nullable QuorateClient client;

  /** Builds the configuration of a cluster. Not thread-safe. */
  public static final class Builder {
    private int stores = 3;
    private Optional<Integer> pds = Optional.empty();
    private int replicas = 3;
    private List<Bytes> splitKeys = List.of();
    private PortPlan ports = PortPlan.anyFree();
    private Optional<Path> dataDir = Optional.empty();
    private Optional<ClusterKey> key = Optional.empty();
    private Duration readyTimeout = Duration.ofSeconds(60);
    private Supplier<? extends MeterRegistry> storeMeters = SimpleMeterRegistry::new;
    private UnaryOperator<StoreConfig> storeConfig = UnaryOperator.identity();
    private UnaryOperator<PlacementConfig> pdConfig = UnaryOperator.identity();

    private StoreEngineConfig limits = StoreEngineConfig.defaults();
    private BiFunction<StoreConfig, MeterRegistry, StoreNode> storeStarter =
        (config, metrics) -> StoreNode.start(config, metrics, limits);

    private Builder() {}

    /**
     * Sets the maximum number of operations in a branch of a transaction, as {@code --max-txn-ops}
     * does. Default: 128.
     */
    public Builder maxTxnOperations(int operations) {
      return limits(limits.withMaxTxnOperations(operations));
    }

    /** Sets the internal limits of each store, for tests. */
    Builder limits(StoreEngineConfig changed) {
      limits = changed;
      return this;
    }

    /** Replaces the way to start a store, for tests of the network. Implies separate PDs. */
    Builder storeStarter(BiFunction<StoreConfig, MeterRegistry, StoreNode> starter) {
      storeStarter = starter;
      pds = pds.or(() -> Optional.of(1));
      return this;
    }

    /** Sets the number of stores. The default is 3. */
    public Builder stores(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("a cluster needs at least one store");
      }
      stores = count;
      return this;
    }

    /**
     * Runs 1, 3 or 5 placement drivers apart from the stores, so that each can be stopped alone. By
     * default PD runs in the first three servers, or in the first one if there are fewer. An
     * existing data directory keeps its form.
     */
    public Builder pds(int count) {
      if (count != 1 && count != 3 && count != 5) {
        throw new IllegalArgumentException(
            "a cluster has 1, 3 or 5 placement drivers, not " + count);
      }
      pds = Optional.of(count);
      return this;
    }

    /** Sets the number of replicas per region, up to the number of stores. The default is 3. */
    public Builder replicas(int count) {
      replicas = count;
      return this;
    }

    /**
     * Sets the keys at which the first regions are split, in ascending order. By default there is
     * one region.
     */
    public Builder splitKeys(List<Bytes> keys) {
      splitKeys = List.copyOf(keys);
      return this;
    }

    /** Same as {@link #splitKeys(List)}, in UTF-8. */
    public Builder splitKeys(String... keys) {
      return splitKeys(SplitKeys.of(List.of(keys)));
    }

    /** Sets the ports. By default free ones are used. */
    public Builder ports(PortPlan plan) {
      ports = plan;
      return this;
    }

    /**
     * Stores the data in this directory, and uses existing data there. By default the data is
     * temporary and deleted at the end.
     */
    public Builder dataDir(Path directory) {
      dataDir = Optional.of(directory);
      return this;
    }

    /**
     * Sets the key that authenticates the processes of the cluster. Without it, only a single
     * server can enable authentication.
     */
    public Builder clusterKey(ClusterKey shared) {
      key = Optional.of(shared);
      return this;
    }

    /**
     * Sets how long {@link #start} may take until all regions serve requests. The default is one
     * minute.
     */
    public Builder readyTimeout(Duration timeout) {
      readyTimeout = timeout;
      return this;
    }

    /**
     * Sets the factory of the metric registries. Each started store receives a new one. By default
     * the metrics are not exported.
     */
    public Builder storeMeters(Supplier<? extends MeterRegistry> registries) {
      storeMeters = registries;
      return this;
    }

    /** Changes the configuration of each store. */
    public Builder configureStores(UnaryOperator<StoreConfig> change) {
      storeConfig = change;
      return this;
    }

    /** Changes the configuration of each placement driver. */
    public Builder configurePds(UnaryOperator<PlacementConfig> change) {
      pdConfig = change;
      return this;
    }

    /**
     * Starts the cluster and waits until all its regions serve requests and its stores report good
     * health. If a region does not serve, every process is stopped. A retired store of an existing
     * data directory stays stopped.
     */
    public EmbeddedCluster start() {
      EmbeddedCluster cluster = new EmbeddedCluster(this);
      try {
        cluster.startAll();
        return cluster;
      } catch (RuntimeException e) {
        cluster.close();
        throw e;
      }
    }
  }

  public static Builder builder() {
    return new Builder();
  }

  private EmbeddedCluster(Builder builder) {
    temporary = builder.dataDir.isEmpty();
    Path directory = builder.dataDir.orElseGet(EmbeddedCluster::temporaryDirectory);
    plan = new NodePlan(
        directory,
        builder.stores,
        builder.replicas,
        builder.splitKeys,
        builder.ports,
        builder.readyTimeout,
        builder.key,
        builder.storeMeters,
        builder.storeConfig,
        builder.pdConfig);
    Optional<Integer> separate = Servers.existIn(directory)
        ? Optional.empty()
        : builder.pds.or(() -> SeparateNodes.pdsIn(directory));
    nodes = separate.isPresent()
        ? new SeparateNodes(plan, separate.get(), builder.storeStarter)
        : new Servers(plan, builder.limits);
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("quorate-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void startAll() {
    nodes.startAll();
    readiness().awaitStarted(plan.timeout(), () -> {}, this::storeProblem);
  }

  private String storeProblem() {
    return nodes.runningStores().stream()
        .map(store ->
            store.health().check(HealthQuestion.READY).join().problem(HealthQuestion.READY))
        .filter(problem -> !problem.isEmpty())
        .findFirst()
        .orElse("");
  }

  /** Returns whether the stores run in servers, and not apart from the placement drivers. */
  public boolean hasServers() {
    return nodes instanceof Servers;
  }

  /** Starts a stopped placement driver. */
  public void startPd(int member) {
    nodes.startPd(member);
  }

  /** Starts a stopped store. A store with a new number joins the cluster. */
  public void startStore(int store) {
    nodes.startStore(store);
  }

  /** Stops a store cleanly. PD keeps running. */
  public void stopStore(int store) {
    nodes.stopStore(store);
  }

  /**
   * Stops a store as if it was killed: it transfers no leadership and sends no responses. PD keeps
   * running.
   */
  public void killStore(int store) {
    nodes.killStore(store);
  }

  /** Stops a placement driver. The PD of servers has the number 1, and stops in all of them. */
  public void stopPd(int member) {
    nodes.stopPd(member);
  }

  /** Returns a store, if it is running. */
  public Optional<StoreNode> store(int store) {
    return nodes.store(store);
  }

  /** Waits until every region serves a linearizable read. */
  public void awaitReady(Duration timeout) {
    readiness().await(timeout);
  }

  private ReadinessLoop readiness() {
    return new ReadinessLoop(pdAddresses(), plan.key().map(Credentials::system));
  }

  /**
   * Returns the addresses of all placement drivers, separated by commas, for client configurations.
   */
  public String pdAddresses() {
    return String.join(",", nodes.pdAddresses());
  }

  public String pdAddress(int member) {
    return nodes.pdAddresses().get(member - 1);
  }

  public String storeAddress(int store) {
    return nodes.addresses(store).client().toString();
  }

  public String storePeerAddress(int store) {
    return nodes.addresses(store).peer().toString();
  }

  /**
   * Returns a client of this cluster, which is shared by all callers and closed with the cluster.
   * If the cluster has a key, the client has all permissions. If a caller has closed it, the next
   * one receives a new client.
   */
  public synchronized QuorateClient client() {
    QuorateClient shared = client;
    if (shared == null || shared.isClosed()) {
      ClientConfig anonymous = ClientConfig.of(pdAddresses());
      shared = QuorateClient.open(
          plan.key().map(Credentials::system).map(anonymous::withCredentials).orElse(anonymous));
      client = shared;
    }
    return shared;
  }

  /** Stops all processes, and deletes the data if it is temporary. */
  @Override
  public synchronized void close() {
    QuorateClient shared = client;
    client = null;
    if (shared != null) {
      shared.close();
    }
    nodes.killAll();
    if (temporary) {
      Directories.delete(plan.directory());
    }
  }
}
