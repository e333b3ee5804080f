package io.quorate.cli.server;

import io.grpc.ChannelCredentials;
import io.grpc.ServerCredentials;
import io.quorate.auth.ClusterKey;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TlsConfig;
import io.quorate.health.HealthProbe;
import io.quorate.memory.MemoryBudget;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.placement.node.PlacementNode;
import io.quorate.placement.node.PlacementParts;
import io.quorate.placement.node.member.FoundingGuard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate pd run}: runs one placement driver until it is stopped. */
@Command(
    name = "run",
    sortOptions = false,
    description = {
      "Runs one placement driver until SIGTERM or SIGINT. A cluster has 1, 3 or 5 placement drivers.",
      "The options of a new cluster apply only when the cluster is created. Use the same values for all placement drivers."
    })
public final class PdRunCommand implements Callable<Integer> {
  /** Without a leader after this time, the other members are down. */
  private static final Duration ELECTION_MAX = Duration.ofSeconds(5);

  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private RaftProcessOptions raft = new RaftProcessOptions();

  @Option(
      names = "--id",
      paramLabel = "N",
      defaultValue = "1",
      description = "Id of this placement driver in --peers. Default: ${DEFAULT-VALUE}.")
  private long id;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2381",
      description =
          "Listen address for clients, stores and other placement drivers. Default: ${DEFAULT-VALUE}.")
  private String listen = "";

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      defaultValue = "",
      description = "Address that other processes use to connect. Default: --listen.")
  private String advertise = "";

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "N@HOST:PORT",
      description =
          "All placement drivers of the cluster, including this one. Use the same value on each. Default: only this one.")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--bootstrap-stores",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of stores that must join a new cluster before its first regions are created. Default: ${DEFAULT-VALUE}.")
  private int bootstrapStores;

  @Option(
      names = "--rebuild",
      paramLabel = "NAME",
      defaultValue = "",
      description = {
        "Use this only if the data of all placement drivers is lost. It rebuilds the placement data from the stores into an empty --data-dir.",
        "NAME is any word not used for an earlier rebuild, for example the date. Use the same on all placement drivers. 'quorate recover pd' shows the progress and completes the rebuild.",
        "Users and roles are lost."
      })
  private String rebuild = "";

  @Option(
      names = "--join",
      description =
          "With an empty --data-dir: never create a cluster, but wait until 'quorate pd add' adds this placement driver to those of --peers.")
  private boolean join;

  @Option(
      names = "--rejoin",
      description =
          "Use this if this placement driver has lost its data and the others have theirs. It starts with an empty --data-dir, copies their data, and votes only afterwards.")
  private boolean rejoin;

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
    server.tls().apply();
    MemoryBudget budget =
        MemoryBudget.ofPlacementDriver(memory.total(MemoryBudget.Role.PLACEMENT_DRIVER));
    PlacementConfig parsed = config().withDatabase(raft.database(budget));
    Map<String, String> options = placement.options(spec);
    Optional<ClusterKey> shared = server.key().key();
    ServerCredentials listening = ListenerTls.credentials(server.tls().clientsAndPeers());
    boolean certificates = server.tls().clients().map(ListenerTls::namesUsers).orElse(false);
    Set<String> peerNames = server.tls().peerNamesAtClientPort();
    ChannelCredentials connecting = TlsConfig.credentials(server.tls().outbound());
    return new ProcessLoop(spec.commandLine())
        .run(
            "placement driver",
            () -> server.start(
                registry -> PlacementNode.start(
                    parsed,
                    PlacementParts.of(listening, connecting, registry, shared)
                        .withCertificates(certificates)
                        .withPeerNames(peerNames)
                        .withOptions(options),
                    FoundingGuard.DELAY),
                PlacementNode::failure,
                pd -> HealthProbe.of(pd::health)),
            pd ->
                "placement driver " + id + " listens on " + pd.node().address() + pd.metricsText(),
            pd -> pd.node().failure(),
            pd -> HealthProbe.of(pd.node()::health),
            readyRule());
  }

  /**
   * A new member waits for the other ones, or for 'pd add', which the operator starts only
   * afterwards.
   */
  private ReadyRule readyRule() {
    ReadyRule rule = ReadyRule.of(ReadyRule.CAUGHT_UP, raft.dataDir().resolve("db"), ELECTION_MAX);
    return rejoin || (!join && rule.outageMax().isPresent()) ? rule : ReadyRule.AT_ONCE;
  }

  /** Returns the configuration from the command line and the file. */
  public PlacementConfig config() {
    Map<Long, String> members = new TreeMap<>();
    for (String peer : peers) {
      int at = peer.indexOf('@');
      try {
        members.put(
            Long.parseLong(peer.substring(0, Math.max(at, 0)).strip()),
            HostPort.parse("--peers", peer.substring(at + 1)).toString());
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException("--peers contains '" + peer + "': use N@HOST:PORT", e);
      }
    }
    return placement
        .applyTo(PlacementConfig.defaults(raft.dataDir()), spec, raft, bootstrapStores)
        .withKeepAlive(server.keepAlive())
        .withSpace(space.space())
        .withMember(
            id,
            HostPort.parse("--listen", listen).toString(),
            advertise.isEmpty() ? "" : HostPort.parse("--advertise", advertise).toString(),
            members)
        .withRebuild(rebuild)
        .withRejoin(join || rejoin);
  }
}
