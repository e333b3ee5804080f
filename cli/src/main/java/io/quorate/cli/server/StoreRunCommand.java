package io.quorate.cli.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.cli.text.Quantities;
import io.quorate.client.transport.Endpoint;
import io.quorate.memory.MemoryBudget;
import io.quorate.model.HostPort;
import io.quorate.region.membership.MoveLimits;
import io.quorate.region.split.SplitLimits;
import io.quorate.store.SplitConfig;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreConfig.RaftTimings;
import io.quorate.store.StoreLimits;
import io.quorate.store.StoreNode;
import io.quorate.store.StoreSecurity;
import io.quorate.store.StoreStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate store run}: runs one store process until it is stopped. */
@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Runs one store until SIGTERM or SIGINT. Before it stops, it transfers its leaderships to other stores.",
      "With an empty data directory it joins the cluster as a new store."
    })
public final class StoreRunCommand implements Callable<Integer> {
  private static final long QUEUED_BYTES = 64L << 20;

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private RaftProcessOptions raft = new RaftProcessOptions();

  @Mixin
  private EtcdServerOptions etcd = new EtcdServerOptions();

  @Option(
      names = "--peer-listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2380",
      description = "Listen address for other stores. Default: ${DEFAULT-VALUE}.")
  private String peerListen = "";

  @Option(
      names = "--peer-advertise",
      paramLabel = "HOST:PORT",
      description = "Address that other stores use. Default: --peer-listen.")
  private @Nullable String peerAdvertise;

  @Option(
      names = "--labels",
      split = ",",
      paramLabel = "KEY=VALUE",
      description = "Location labels of the store, for example zone=a,rack=7. Default: none.")
  private Map<String, String> labels = new LinkedHashMap<>();

  @Option(
      names = "--pd-timeout",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "Maximum time to wait for a placement driver at startup. Default: ${DEFAULT-VALUE}.")
  private Duration pdTimeout = Duration.ZERO;

  @Option(
      names = "--rejoin-if-retired",
      description =
          "If this store was drained and is retired when it starts, rename its data directory to DIR.retired-ID and join as a new store. Default: false.")
  private boolean rejoinIfRetired;

  @Option(
      names = "--shutdown-timeout",
      paramLabel = "TIME",
      defaultValue = "10s",
      description = "Maximum time of a graceful stop. Default: ${DEFAULT-VALUE}.")
  private Duration shutdownTimeout = Duration.ZERO;

  @Option(
      names = "--raft-heartbeat",
      paramLabel = "TIME",
      defaultValue = "200ms",
      description =
          "Interval of Raft heartbeats, at most a third of the election timeout. Default: ${DEFAULT-VALUE}.")
  private Duration heartbeat = Duration.ZERO;

  @Option(
      names = "--cache-bytes",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Heap memory that caches the newest versions of keys. Default: an eighth of the heap, at most 256MiB.")
  private @Nullable Long cacheBytes;

  @Option(
      names = "--wal-bypass-after",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Applied data that still use RocksDB's write-ahead log after a start, split, merge or move. Later data are recovered from the Raft log. Default: 16MiB.")
  private long walBypassAfter = StoreConfig.WAL_BYPASS_AFTER_BYTES;

  @Option(
      names = "--max-request-bytes",
      paramLabel = "SIZE",
      defaultValue = "1536KiB",
      converter = Quantities.Size.class,
      description =
          "Maximum size of a request. Larger requests are rejected. Default: ${DEFAULT-VALUE}, as in etcd.")
  private long maxRequestBytes;

  @Option(
      names = "--max-stream-requests",
      paramLabel = "N",
      defaultValue = "16384",
      description =
          "Maximum number of concurrent requests per client connection. Further requests are rejected as 'busy'. Default: ${DEFAULT-VALUE}.")
  private int maxStreamRequests;

  @Option(
      names = "--max-queued-bytes",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Maximum total size of concurrent requests. Further requests are rejected as 'busy'. Default: 64MiB, at most a third of the heap.")
  private @Nullable Long maxQueuedBytes;

  @Mixin
  private RequestMemoryOptions requestMemory = new RequestMemoryOptions();

  @Option(
      names = "--region-split-size",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "Size above which a region is split while each store leads at most one. Default: 96MiB.")
  private @Nullable Long splitBytes;

  @Option(
      names = "--region-max-split-size",
      paramLabel = "SIZE",
      converter = Quantities.Size.class,
      description =
          "The split size and keys double with each further region per store, up to this size. Default: 1GiB, or --region-split-size if that is given.")
  private @Nullable Long maxSplitBytes;

  @Option(
      names = "--region-split-keys",
      paramLabel = "N",
      description =
          "Number of keys above which a region is split. If it is given, it does not grow without --region-max-split-size. Default: 960000.")
  private @Nullable Long splitKeys;

  @Option(
      names = "--split-load-threshold",
      paramLabel = "N",
      defaultValue = "20000",
      description =
          "Requests per second above which a region is split into halves of equal load. Default: ${DEFAULT-VALUE}.")
  private long splitLoad;

  @Option(
      names = "--split-load-bytes",
      paramLabel = "SIZE",
      defaultValue = "30MiB",
      converter = Quantities.Size.class,
      description =
          "Request bytes per second above which a region is split into halves of equal load. Default: ${DEFAULT-VALUE}.")
  private long splitLoadBytes;

  @Option(
      names = "--snapshot-install-retries",
      paramLabel = "N",
      defaultValue = "3",
      description =
          "Number of retries per process if a replica cannot install its snapshot. Default: ${DEFAULT-VALUE}.")
  private int installRetries;

  @Mixin
  private MemoryOptions memory = new MemoryOptions();

  @Mixin
  private SpaceOptions space = new SpaceOptions();

  @Mixin
  private RequestLogOptions requestLog = new RequestLogOptions();

  @Mixin
  private ServerOptions server = new ServerOptions();

  @Override
  public Integer call() {
    MemoryBudget budget = MemoryBudget.ofStore(memory.total(MemoryBudget.Role.STORE));
    StoreConfig parsed =
        config().withDatabase(raft.database(budget).withWalBypassAfterBytes(walBypassAfter));
    return new ProcessLoop(spec.commandLine())
        .run(
            "store",
            () -> server
                .metrics()
                .start(
                    registry -> start(parsed, registry),
                    StoreNode::failure,
                    StoreNode::trouble,
                    StoreNode::diskStall,
                    store -> store.engine().raft().pendingStartup()),
            store -> "store " + store.node().identity().store() + " serves clients on "
                + store.node().clientAddress() + ", stores on " + store.node().peerAddress()
                + store.metricsText(),
            store -> store.node().failure());
  }

  private StoreNode start(StoreConfig config, MeterRegistry registry) {
    try {
      return StoreNode.start(config, registry);
    } catch (StoreStartException e) {
      if (!rejoinIfRetired || e.retiredStore().isEmpty()) {
        throw e;
      }
      Path directory = config.dataDir().toAbsolutePath().normalize();
      Path retired = directory.resolveSibling(
          directory.getFileName() + ".retired-" + e.retiredStore().getAsLong());
      try {
        Files.move(directory, retired);
      } catch (IOException failure) {
        throw new StoreStartException(
            "the store is retired, and " + directory + " cannot be renamed: " + failure);
      }
      spec.commandLine()
          .getErr()
          .println("quorate: the store is retired; its files are now in " + retired);
      return StoreNode.start(config, registry);
    }
  }

  /** Returns the configuration from the command line and the file. */
  public StoreConfig config() {
    StoreAddresses addresses = new StoreAddresses(
        etcd.listen(),
        HostPort.parse("--peer-listen", peerListen),
        etcd.advertise(),
        Optional.ofNullable(peerAdvertise).map(text -> HostPort.parse("--peer-advertise", text)));
    List<Endpoint> placement = Endpoint.parseList(etcd.placementDrivers());
    Map<String, String> strippedLabels = new LinkedHashMap<>();
    labels.forEach((key, value) -> strippedLabels.put(key.strip(), value.strip()));
    long heap = ProcessMemory.heapBytes();
    return StoreConfig.defaults(addresses, placement, raft.dataDir())
        .withLabels(strippedLabels)
        .withTimeouts(pdTimeout, shutdownTimeout)
        .withSecurity(new StoreSecurity(
            server.tls().clients(), server.tls().peers(), server.tls().outbound()))
        .withKey(server.key().key())
        .withWatchProgress(etcd.watchProgress())
        .withKeepAlive(server.keepAlive())
        .withSpace(space.space())
        .withRequestLog(requestLog.config())
        .withRaft(new RaftTimings(raft.electionTimeout(), heartbeat, raft.silence()))
        .withSplit(SplitConfig.defaults().withLimits(splitLimits()))
        .withMoves(MoveLimits.defaults().withInstallRetries(installRetries))
        .withBounds(
            cacheBytes == null ? MemoryBudget.newestVersionBytes(heap) : cacheBytes,
            StoreLimits.defaults()
                .withRequestBytes(Math.toIntExact(maxRequestBytes))
                .withStreamRequests(maxStreamRequests)
                .withQueuedBytes(
                    maxQueuedBytes == null ? Math.min(QUEUED_BYTES, heap / 3) : maxQueuedBytes)
                .withMemory(requestMemory.bytes(), requestMemory.timeout()));
  }

  private SplitLimits splitLimits() {
    SplitLimits defaults = SplitLimits.defaults();
    long bytes = Objects.requireNonNullElse(splitBytes, defaults.bytes());
    long maxBytes = splitBytes == null && splitKeys == null ? defaults.maxBytes() : bytes;
    return new SplitLimits(
        bytes,
        Objects.requireNonNullElse(splitKeys, defaults.keys()),
        splitLoad,
        splitLoadBytes,
        Objects.requireNonNullElse(maxSplitBytes, maxBytes));
  }
}
