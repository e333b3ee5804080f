package io.quorate.cli.server;

import io.quorate.client.transport.Endpoint;
import io.quorate.memory.MemoryBudget;
import io.quorate.model.HostPort;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import io.quorate.store.StoreSecurity;
import java.time.Duration;
import java.util.List;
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
      names = "--pd-timeout",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "Maximum time to wait for a placement driver at startup. Default: ${DEFAULT-VALUE}.")
  private Duration pdTimeout = Duration.ZERO;

  @Mixin
  private RetiredStoreOptions retired = new RetiredStoreOptions();

  @Mixin
  private StoreOptions store = new StoreOptions();

  @Mixin
  private MemoryOptions memory = new MemoryOptions();

  @Mixin
  private SpaceOptions space = new SpaceOptions();

  @Mixin
  private ServerOptions server = new ServerOptions();

  @Override
  public Integer call() {
    OwnerLock.exitWithOwner();
    server.tls().apply();
    MemoryBudget budget = MemoryBudget.ofStore(memory.total(MemoryBudget.Role.STORE));
    StoreConfig parsed = config().withDatabase(store.database(raft.database(budget)));
    return new ProcessLoop(spec.commandLine())
        .run(
            "store",
            () -> server.start(
                registry -> retired.start(
                    parsed.dataDir(),
                    spec.commandLine().getErr(),
                    () -> StoreNode.start(parsed, registry, store.engine())),
                StoreNode::failure,
                StoreNode::health),
            running -> "store " + running.node().identity().store() + " serves clients on "
                + running.node().clientAddress() + ", stores on "
                + running.node().peerAddress()
                + running.metricsText(),
            running -> running.node().failure(),
            running -> running.node().health(),
            ReadyRule.of(
                ReadyRule.CAUGHT_UP, parsed.dataDir().resolve("db"), ReadyRule.OUTAGE_MAX));
  }

  /** Returns the configuration from the command line and the file. */
  public StoreConfig config() {
    StoreAddresses addresses = new StoreAddresses(
        etcd.listen(),
        HostPort.parse("--peer-listen", peerListen),
        etcd.advertise(),
        Optional.ofNullable(peerAdvertise).map(text -> HostPort.parse("--peer-advertise", text)));
    List<Endpoint> placement = Endpoint.parseList(etcd.placementDrivers());
    return store
        .applyTo(StoreConfig.defaults(addresses, placement, raft.dataDir()), raft, pdTimeout)
        .withSecurity(new StoreSecurity(
            server.tls().clients(), server.tls().peers(), server.tls().outbound()))
        .withKey(server.key().key())
        .withWatchProgress(etcd.watchProgress())
        .withKeepAlive(server.keepAlive(), server.clientKeepAlive())
        .withSpace(space.space());
  }
}
