package io.quorate.cli.local;

import io.quorate.auth.ClusterKey;
import io.quorate.cli.server.MemoryOptions;
import io.quorate.cli.server.OwnerLock;
import io.quorate.cli.server.ProcessLoop;
import io.quorate.cli.server.ProcessMemory;
import io.quorate.cli.server.ProcessMeters;
import io.quorate.client.transport.Endpoint;
import io.quorate.embedded.EmbeddedCluster;
import io.quorate.embedded.PortPlan;
import io.quorate.file.Directories;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.RequestMemory;
import io.quorate.raft.storage.RaftDatabaseConfig;
import io.quorate.store.StoreConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate dev}: a whole cluster in this process. */
@Command(
    name = "dev",
    sortOptions = false,
    description = {
      "Runs a complete cluster in this process until Ctrl-C: three servers on loopback ports.",
      "Prints all addresses, and a line with 'ready' when the cluster is ready. 'cluster add' adds stores."
    })
public final class DevCommand implements Callable<Integer> {
  /** Behind the ports of the first store and placement driver, which use up to four. */
  private static final int CONSOLE_PORT = 5;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--stores",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of stores. Default: ${DEFAULT-VALUE}.")
  private int stores;

  @Option(
      names = "--pds",
      paramLabel = "N",
      description =
          "Run 1, 3 or 5 placement drivers apart from the stores. Default: each store runs in a server, and up to three servers run PD.")
  private @Nullable Integer pds;

  @Option(
      names = "--port",
      paramLabel = "P",
      defaultValue = "2379",
      description =
          "Store i serves clients on P+10(i-1) and peers on the port after it, PD j listens on P+10(j-1)+2. 0: use any free ports. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description =
          "Data directory. Existing data is used again. Default: a temporary directory that is deleted at the end.")
  private @Nullable Path dataDir;

  @Option(
      names = "--console",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description =
          "Serve the web page of the cluster, on P+5 or, if that port is in use, any free one. Default: ${DEFAULT-VALUE}.")
  private boolean console;

  @Mixin
  private NewClusterOptions fresh = new NewClusterOptions();

  @Mixin
  private MemoryOptions memory = new MemoryOptions();

  @Override
  public Integer call() {
    EmbeddedCluster.Builder builder = EmbeddedCluster.builder().stores(stores);
    if (pds != null) {
      builder.pds(pds);
    }
    if (dataDir != null) {
      // Stores that were added at an earlier run hold replicas. Now they run in this process.
      stores = Math.max(stores, directory(dataDir).stores());
    }
    int shares = stores;
    MemoryBudget budget =
        MemoryBudget.ofLocalCluster(memory.total(MemoryBudget.Role.LOCAL_CLUSTER), shares);
    RaftDatabaseConfig database = ProcessMemory.database(budget, shares)
        .withWalBypassAfterBytes(StoreConfig.WAL_BYPASS_AFTER_BYTES);
    long heap = ProcessMemory.heapBytes();
    long cacheBytes = MemoryBudget.newestVersionBytes(heap) / shares;
    long requestBytes =
        Math.max(RequestMemory.LEAST_BYTES, MemoryBudget.requestBytes(heap) / shares);
    builder
        .stores(stores)
        .ports(port == 0 ? PortPlan.anyFree() : new PortPlan(port))
        .splitKeys(fresh.initialRegions().keys())
        .replicas(fresh.initialRegions().replicas())
        .storeMeters(() -> new ProcessMeters().registry())
        .configureStores(config -> config
            .withBounds(
                cacheBytes,
                config.limits().withMemory(requestBytes, RequestMemory.DEFAULT_MAX_WAIT))
            .withDatabase(database))
        .configurePds(config -> config.withHistory(fresh.retention().limits()))
        .readyTimeout(fresh.timeout());
    fresh.key().key().ifPresent(builder::clusterKey);
    return new ProcessLoop(spec.commandLine()).run("cluster", () -> start(builder), this::listing);
  }

  private static DevDirectory directory(Path path) {
    return new DevDirectory(new ClusterHost(path.toAbsolutePath().normalize()));
  }

  private DevCluster start(EmbeddedCluster.Builder builder) {
    if (dataDir != null && directory(dataDir).isAbandoned()) {
      directory(dataDir).release();
    }
    requireFreePorts();
    spec.commandLine()
        .getErr()
        .printf(
            Locale.ROOT,
            "quorate: starting %d store%s; QUORATE_LOG=INFO shows the log%n",
            stores,
            stores == 1 ? "" : "s");
    DevDirectory files = directory(dataDir == null ? temporaryDirectory() : dataDir);
    Path path = files.cluster().directory();
    Runnable cleanUp = dataDir == null ? () -> Directories.delete(path) : () -> {};
    try {
      if (fresh.key().file().isEmpty()) {
        // Without a key, authentication could not be enabled.
        builder.clusterKey(ClusterKey.read(ClusterKeyFile.makeIfOwn(keyFile(path))));
      }
      // The reads that await the first leaders are slow, and no concern of the user.
      EmbeddedCluster cluster = SlowLogPause.during(builder.dataDir(path)::start);
      ClusterLayout layout = new ClusterLayout(
          stores,
          pdAddresses(cluster).size(),
          port,
          stores,
          fresh.initialRegions(),
          ClusterLayout.keySettings(keyFile(path)),
          cluster.hasServers());
      OwnerLock lock = files.claim(layout);
      return new DevCluster(
          console
              ? DevConsole.start(cluster, port == 0 ? 0 : port + CONSOLE_PORT)
              : new DevConsole(cluster, Optional.empty()),
          files,
          lock,
          cleanUp);
    } catch (RuntimeException e) {
      cleanUp.run();
      throw e;
    }
  }

  /** The error of a store or PD would recommend options that this command does not have. */
  private void requireFreePorts() {
    if (port == 0) {
      return;
    }
    PortPlan ports = new PortPlan(port);
    String advice =
        "if a cluster runs there, use it or stop it; for a second one, choose another --port";
    for (int store = 1; store <= stores; store++) {
      ClusterHost.requireFreePort("store " + store, ports.storeClients(store), advice);
      ClusterHost.requireFreePort("store " + store, ports.storePeers(store), advice);
    }
    for (int pd = 1; pd <= (pds != null ? pds : stores < 3 ? 1 : 3); pd++) {
      ClusterHost.requireFreePort("placement driver " + pd, ports.pd(pd), advice);
    }
  }

  /** What this command runs. The added stores stop first, while PD still responds. */
  private record DevCluster(DevConsole page, DevDirectory files, OwnerLock lock, Runnable cleanUp)
      implements AutoCloseable {
    @Override
    public void close() {
      try (page;
          lock) {
        files.release();
      }
      cleanUp.run();
    }
  }

  private static Path temporaryDirectory() {
    try {
      return Files.createTempDirectory("quorate-");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path keyFile(Path directory) {
    return fresh
        .key()
        .file()
        .map(file -> file.toAbsolutePath().normalize())
        .orElse(ClusterKeyFile.path(directory));
  }

  private static List<Endpoint> pdAddresses(EmbeddedCluster cluster) {
    return Endpoint.parseList(cluster.pdAddresses());
  }

  private String listing(DevCluster running) {
    EmbeddedCluster cluster = running.page().cluster();
    Path directory = running.files().cluster().directory();
    StringBuilder text = new StringBuilder();
    for (int pd = 1; !cluster.hasServers() && pd <= pdAddresses(cluster).size(); pd++) {
      text.append("pd ")
          .append(pd)
          .append("     ")
          .append(cluster.pdAddress(pd))
          .append('\n');
    }
    for (int store = 1; store <= stores; store++) {
      if (cluster.store(store).isEmpty()) {
        text.append("store ").append(store).append("  retired\n");
        continue;
      }
      text.append("store ")
          .append(store)
          .append("  clients ")
          .append(cluster.storeAddress(store))
          .append("  peers ")
          .append(cluster.storePeerAddress(store))
          .append('\n');
    }
    return text
        + running.page().listing()
        + "data     " + (dataDir == null ? "temporary, in " : "") + directory + "\n"
        + "key      " + keyFile(directory) + "\n"
        + (port == 0 ? "" : "grow     quorate cluster add --dir " + directory + "\n")
        + "clients: --pd " + clientAddress(cluster);
  }

  /** Returns the one address that serves the SDK, the commands and etcd's clients. */
  private String clientAddress(EmbeddedCluster cluster) {
    return IntStream.rangeClosed(1, stores)
        .filter(store -> cluster.store(store).isPresent())
        .mapToObj(cluster::storeAddress)
        .findFirst()
        .orElseGet(cluster::pdAddresses);
  }
}
