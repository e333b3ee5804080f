package io.quorate.server;

import io.quorate.client.transport.IoThreads;
import io.quorate.gateway.http.SharedPort;
import io.quorate.model.PlacementTraffic;
import io.quorate.placement.node.member.FoundingGuard;
import io.quorate.placement.node.member.MemberClient;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.server.StartRule.Step;
import io.quorate.store.StoreStartException;
import io.quorate.store.listen.ListenerHost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the other servers until {@link StartRule} lets a server with a new directory start.
 * Meanwhile it listens on the peer port. Blocks the thread that starts the server; for a single
 * use.
 */
final class DiscoveryLoop {
  private static final Logger LOG = LoggerFactory.getLogger(DiscoveryLoop.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  private static final Duration LOG_PERIOD = Duration.ofSeconds(5);

  private static final int MESSAGE_BYTES_MAX = 1 << 20;
  private static final int CONTACTS_MAX = 64;

  private final ServerConfig config;
  private final ServerDirectory directory;
  private final StartRule rule;
  private final Set<String> contacts;
  private final DiscoveryService service;
  private Map<String, String> failures = Map.of();
  private boolean called;
  private final FoundingGuard guard;

  DiscoveryLoop(
      ServerConfig config, ServerDirectory directory, StartRule rule, DiscoveryService service) {
    this.service = service;
    this.config = config;
    this.directory = directory;
    this.rule = rule;
    this.contacts = new TreeSet<>(config.cluster().contacts());
    this.guard = new FoundingGuard(config.foundingDelay(), System::nanoTime, _ -> called = true);
  }

  /**
   * Returns when the directory belongs to a cluster. Waits for the other servers without a limit,
   * as etcd does.
   */
  void run() {

    ListenerHost.Settings settings = new ListenerHost.Settings(
        "--listen-peer-urls",
        MESSAGE_BYTES_MAX,
        Optional.of(config.store().keepAlive()),
        guard.ofIdlePort(),
        List.of());
    Step.Start start;
    try (IoThreads loop = new IoThreads(1, "discovery");
        ListenerHost port = ListenerHost.bindShared(
            loop, config.peers(), SharedPort.ofPeers(loop, loop), settings);
        ServerQueries queries = new ServerQueries(config, loop)) {
      port.placement().set(service.bindService().getMethods());
      MemberClient self = new MemberClient(queries::connect);
      guard.onListening(() -> self.ping(config.cluster().self()));
      start = await(queries);
    }
    directory.write(start.identity());
  }

  private Step.Start await(ServerQueries queries) {
    long loggedAt = System.nanoTime() - LOG_PERIOD.toNanos();
    while (!Thread.currentThread().isInterrupted()) {
      ServerIdentity own = directory.identity();
      Step step = rule.discover(own, query(queries));
      if (step instanceof Step.Refuse refuse) {
        // Calls of the other cluster must not keep it from creating its own.
        directory.write(ServerIdentity.empty(
            own.incarnation(), directory.hasStoreData() ? own.stage() : Stage.NEW));
        throw StoreStartException.of(refuse.cause().notAdmitted());
      }
      if (!(step instanceof Step.Wait wait)) {
        return (Step.Start) step;
      }
      directory.write(ServerIdentity.empty(own.incarnation(), wait.stage()));
      if (contacts.isEmpty()
          && (wait.stage() != Stage.NEW || !config.cluster().mayCreateCluster())) {
        throw new StoreStartException(
            "this server belongs to an existing cluster, but " + config.dataDir()
                + " does not say to which. Check that the right disk is mounted. Then start with --join and the peer URL of another server, or with --rebuild if no other one runs a placement driver");
      }
      if (System.nanoTime() - loggedAt >= LOG_PERIOD.toNanos()) {
        loggedAt = System.nanoTime();
        LOG.info("waiting for the cluster: cause={} failures={}", wait.reason(), failures);
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    throw new StoreStartException("interrupted while waiting for the cluster");
  }

  private StartRule.Findings query(ServerQueries queries) {
    Map<String, Future<ServerDescription>> descriptions = queries.describe(contacts);
    Map<String, MembersResponse> placement = queries.responses(queries.members(contacts));
    Map<String, ServerDescription> servers = queries.responses(descriptions);
    failures = queries.failures();
    failures
        .keySet()
        .removeIf(address -> servers.containsKey(address) || placement.containsKey(address));
    placement.values().stream()
        .flatMap(group -> group.getMembersList().stream())
        .map(PlacementTraffic::peerAddress)
        .filter(
            address -> !address.equals(config.cluster().self()) && contacts.size() < CONTACTS_MAX)
        .forEach(contacts::add);
    boolean listened = guard.permitsFounding();
    return new StartRule.Findings(servers, List.copyOf(placement.values()), called, listened);
  }
}
