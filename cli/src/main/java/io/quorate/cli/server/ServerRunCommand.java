package io.quorate.cli.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.ListenerTls;
import io.quorate.gateway.http.Protocols;
import io.quorate.health.HealthQuestion;
import io.quorate.memory.MemoryBudget;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.member.FoundingGuard;
import io.quorate.server.ClusterSettings;
import io.quorate.server.ServerConfig;
import io.quorate.server.ServerDirectory;
import io.quorate.server.ServerNode;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreSecurity;
import io.quorate.store.listen.ListenAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * {@code quorate server run}: runs a store and a placement driver in one process until it is
 * stopped.
 */
@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Runs a store and a placement driver on etcd's two ports until SIGTERM or SIGINT. Servers with the same --initial-cluster are a cluster.",
      "It also takes etcd's flags, ETCD_* variables and --config-file. As in etcd, --data-dir is NAME.etcd by default."
    })
public final class ServerRunCommand implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(ServerRunCommand.class);

  /** The other machines may start much later, and this server's PD member must run meanwhile. */
  private static final Duration PD_TIMEOUT = Duration.ofDays(1);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private MemberOptions member = new MemberOptions();

  @Mixin
  private RaftProcessOptions raft = new RaftProcessOptions();

  @Mixin
  private WatchOptions watches = new WatchOptions();

  @Mixin
  private RetiredStoreOptions retired = new RetiredStoreOptions();

  @Mixin
  private StoreOptions store = new StoreOptions();

  @Mixin
  private PlacementOptions placement = new PlacementOptions();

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
    ServerConfig config = config();
    config.peers().get(0).tls().flatMap(ListenerTls::refusalOfOwnCertificate).ifPresent(reason -> {
      throw new IllegalArgumentException(
          "a server connects to its own peer port, which refuses --peer-cert-file (" + reason
              + "): use a certificate for servers and clients that --peer-trusted-ca-file and --peer-cert-allowed-* accept");
    });
    return new ProcessLoop(spec.commandLine())
        .run(
            "server",
            () -> server.start(
                registry -> start(config, registry), ServerNode::failure, ServerNode::health),
            running -> running.node().summary() + running.metricsText(),
            running -> running.node().failure(),
            running -> running.node().isRemoved(),
            running -> running.node().health(),
            ReadyRule.of(
                // A probe that follows the report of a single server must succeed.
                config.cluster().isSingle() ? HealthQuestion.READY : HealthQuestion.STARTED,
                ServerDirectory.store(config.dataDir()).resolve("db"),
                ReadyRule.OUTAGE_MAX));
  }

  private ServerNode start(ServerConfig config, MeterRegistry registry) {
    // As in etcd, the client port serves /metrics even without a port for metrics.
    MeterRegistry scraped = registry instanceof PrometheusMeterRegistry
        ? registry
        : new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    return ServerNode.start(
        config,
        member.restore(),
        scraped,
        start -> retired.start(
            ServerDirectory.store(config.dataDir()), spec.commandLine().getErr(), start));
  }

  /** Returns the configuration from the command line and the file. */
  public ServerConfig config() {
    ServerTlsOptions tls = server.tls();
    if (ServerDirectory.generatedKey(raft.dataDir()).isPresent()) {
      tls.setKeyed();
    }
    List<ListenAddress> clients = clientAddresses();
    List<ListenAddress> peers = listening(
        member.peerUrls(), tls.peers(), Protocols.ALL, "--peer-cert-file and --peer-key-file");
    Optional<ListenerTls> peerTls = peers.get(0).tls();
    if (peerTls.filter(port -> port.trusted().isEmpty()).isPresent()) {
      throw new IllegalArgumentException(
          "a peer URL with https needs the authority of the other servers: set --peer-trusted-ca-file");
    }
    StoreSecurity security = new StoreSecurity(
        clients.stream().flatMap(each -> each.tls().stream()).findFirst(),
        peerTls,
        peerTls.flatMap(port -> tls.outbound()));
    ClusterSettings cluster = member.cluster();
    MemoryBudget budget = MemoryBudget.ofStore(memory.total(MemoryBudget.Role.STORE));
    ServerDatabases databases = ServerDatabases.divide(raft.database(budget));
    Function<Path, PlacementConfig> placements = directory -> placement
        .applyTo(
            PlacementConfig.defaults(directory),
            spec,
            raft,
            Math.max(1, cluster.initial().size()))
        .withKeepAlive(server.keepAlive())
        .withSpace(space.space())
        .withDatabase(databases.placement());
    Function<List<Endpoint>, StoreConfig> stores = pd ->
        storeConfig(pd).withSecurity(security).withDatabase(store.database(databases.store()));
    return new ServerConfig(
        raft.dataDir(),
        cluster,
        member.attributes(),
        clients,
        peers,
        member.advertisedClient().tls() ? tls.outbound() : Optional.empty(),
        stores,
        store.engine(),
        placements,
        placement.options(spec),
        FoundingGuard.DELAY);
  }

  private StoreConfig storeConfig(List<Endpoint> pd) {
    StoreAddresses addresses = new StoreAddresses(
        member.clientUrls().get(0).address(),
        member.peerUrls().get(0).address(),
        Optional.of(member.advertisedClient().address()),
        Optional.of(member.advertisedPeer().address()));
    return store
        .applyTo(
            StoreConfig.defaults(addresses, pd, ServerDirectory.store(raft.dataDir())),
            raft,
            PD_TIMEOUT)
        .withKey(server.key().key())
        .withWatchProgress(watches.progress())
        .withKeepAlive(server.keepAlive(), server.clientKeepAlive())
        .withSpace(space.space());
  }

  private List<ListenAddress> clientAddresses() {
    Optional<ListenerTls> tls = server.tls().clients();
    String options = "--cert-file and --key-file";
    return Stream.concat(
            listening(member.clientUrls(), tls, member.clientProtocols(), options).stream(),
            listening(member.httpUrls(), tls, member.httpProtocols(), options).stream())
        .toList();
  }

  /** As in etcd, the scheme of each URL decides about TLS. */
  private static List<ListenAddress> listening(
      List<ServerUrl> urls, Optional<ListenerTls> tls, Protocols protocols, String options) {
    for (ServerUrl url : urls) {
      if (url.tls() && tls.isEmpty()) {
        throw new IllegalArgumentException(url + " needs a certificate: set " + options);
      }
      if (!url.tls() && tls.isPresent()) {
        LOG.warn(
            "address has no TLS and requires no certificate, because its scheme is http: url={}",
            url);
      }
    }
    return urls.stream()
        .map(url -> new ListenAddress(url.address(), tls.filter(files -> url.tls()), protocols))
        .toList();
  }
}
