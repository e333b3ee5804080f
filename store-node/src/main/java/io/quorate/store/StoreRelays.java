package io.quorate.store;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.relay.PathSelector;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.TlsConfig;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.PlacementMember;
import io.quorate.store.placement.PeerAddressCache;
import io.quorate.store.relay.RelayService;
import java.util.Optional;
import java.util.function.Consumer;

/** The relays on the two ports of a store. Owner: {@code StoreNode}. */
record StoreRelays(RelayService forClients, RelayService forPeers) implements AutoCloseable {
  /** @param clientTls of the connections to the client ports of other processes */
  static StoreRelays serve(
      StoreConfig config,
      Optional<TlsConfig> clientTls,
      StorePorts ports,
      PeerAddressCache stores,
      PlacementClient placement,
      Consumer<String> onClientProbe) {
    StoreRelays relays = new StoreRelays(
        new RelayService(
            channels(config, clientTls, ports.clientLoops()),
            address -> stores.isClientAddress(address)
                || placement.knownMembers().stream()
                    .map(PlacementMember::getAddress)
                    .anyMatch(address::equals),
            config.key(),
            /* peerPort= */ false,
            onClientProbe),
        new RelayService(
            channels(config, config.security().outbound(), ports.peerLoops()),
            address -> stores.isPeerAddress(address)
                || placement.knownMembers().stream()
                    .map(PlacementTraffic::peerAddress)
                    .anyMatch(address::equals),
            config.key(),
            /* peerPort= */ true,
            address -> {}));
    ports.clients().serve(relays.forClients());
    ports.clients().onStop(relays.forClients()::endCalls);
    ports.peers().serve(relays.forPeers());
    return relays;
  }

  private static ChannelFactory channels(
      StoreConfig config, Optional<TlsConfig> tls, IoThreads loops) {
    return new ChannelFactory(PartConfigs.transport(config, tls).withShared(loops), "store-relay");
  }

  /** @param own the store's channels to other stores and to PD */
  void bind(MeterRegistry metrics, ChannelFactory own) {
    Gauge.builder("quorate.store.relay.calls", () -> forClients.calls() + forPeers.calls())
        .description("calls that this store forwards for processes with a broken link")
        .register(metrics);
    Gauge.builder(
            "quorate.store.links.relayed",
            () -> own.paths().map(PathSelector::relayed).orElse(0L))
        .description("stores and placement drivers that this store reaches only through a relay")
        .register(metrics);
  }

  @Override
  public void close() {
    forClients.close();
    forPeers.close();
  }
}
