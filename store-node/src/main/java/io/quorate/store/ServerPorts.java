package io.quorate.store;

import io.grpc.ManagedChannel;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import io.quorate.client.placement.MembersClient;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.TlsConfig;
import io.quorate.gateway.http.SharedPort;
import io.quorate.health.ProcessHealth;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.store.listen.ListenAddress;
import io.quorate.store.listen.ListenerHost;
import io.quorate.store.listen.PlacementMethods;
import io.quorate.store.placement.LocalMember;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The two ports of a server. They are bound before its placement driver and its store start, and
 * serve both. Used by the thread that starts the server.
 *
 * @hidden
 */
@Internal
public final class ServerPorts {
  private final StoreConfig config;
  private final MeterRegistry metrics;
  private final IoThreads placementLoop = new IoThreads(1, "pd-io");
  private final StorePorts ports;
  private final ChannelFactory placementChannels;

  /**
   * Binds the ports.
   *
   * @param opened receives what the caller must close after the store and PD, also if this
   *     constructor fails
   * @throws StoreStartException if an address cannot be bound
   */
  public ServerPorts(
      StoreConfig config,
      List<ListenAddress> clients,
      List<ListenAddress> peers,
      MeterRegistry metrics,
      Deque<AutoCloseable> opened) {
    this.config = config;
    this.metrics = metrics;
    opened.push(placementLoop);
    ports = StorePorts.bind(
        opened,
        (loops, http) -> ListenerHost.bindShared(
            loops,
            clients,
            SharedPort.ofClients(placementLoop, http),
            StorePorts.ofClients("--listen-client-urls", config, metrics)),
        (loops, clientLoops) -> ListenerHost.bindShared(
            loops,
            peers,
            SharedPort.ofPeers(placementLoop, clientLoops),
            StorePorts.ofPeers("--listen-peer-urls", config, metrics)));
    placementChannels = PartConfigs.peerChannels(config, placementLoop);
    opened.push(placementChannels);
  }

  public PlacementMethods forClients() {
    return ports.clients().placement();
  }

  public PlacementMethods forPeers() {
    return ports.peers().placement();
  }

  /** Opens a channel from this server's PD member to another one. Thread-safe. */
  public ManagedChannel openToMember(String address) {
    return placementChannels
        .openToPlacement(Endpoint.parse(address), placementChannels.loop())
        .channel();
  }

  /**
   * Starts the store. Its own client finds PD within the process, and reaches other servers at
   * their peer ports.
   *
   * @param clientTls of the connections to the client ports of separate stores
   * @param failure completes with the reason if the store must stop waiting for PD
   * @param health returns the health of the server's PD member
   */
  public StoreNode startStore(
      StoreEngineConfig limits,
      Optional<TlsConfig> clientTls,
      CompletableFuture<String> failure,
      Supplier<ProcessHealth> health,
      StoreOwner owner,
      LocalMember member) {
    Endpoint self =
        Endpoint.parse(config.addresses().announcedPeer(ports.peers().port()).toString());
    return StoreNode.start(
        config,
        metrics,
        limits,
        new StoreProcess(
            opened -> ports,
            /* server= */ true,
            List.of(self),
            clientTls,
            clientTls.isPresent(),
            failure,
            health,
            owner,
            member));
  }

  /**
   * Tells PD's leader that the store stays out, because the server has another history. Blocks for
   * some seconds if there is no leader.
   *
   * @return whether the leader has received the report
   */
  public boolean reportDivergence(StoreIdentity store) {
    String self = config.addresses().announcedPeer(ports.peers().port()).toString();
    return DivergenceReport.send(config, placementChannels, store, self);
  }

  /** Returns the identity in the directory of a store; empty if it has none. Blocks on disk I/O. */
  public static Optional<StoreIdentity> identityIn(Path storeDirectory) {
    return StoreIdentityStore.peek(storeDirectory);
  }

  /** Returns a client for PD's members on the store's connections. */
  public static MembersClient membersOf(StoreNode store) {
    return store.placement().group();
  }
}
