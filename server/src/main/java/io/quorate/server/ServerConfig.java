package io.quorate.server;

import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TlsConfig;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.proto.ServerMember;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.store.StoreConfig;
import io.quorate.store.listen.ListenAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Configuration of a server.
 *
 * @param member name and advertised URLs
 * @param clients addresses of the client port
 * @param peers addresses of the peer port
 * @param clientTls of the connections to the client ports of other processes
 * @param stores returns the store's configuration for the addresses of PD
 * @param engine further limits of the store
 * @param placements returns the configuration of a PD member for its directory, without its id and
 *     group
 * @param options the settings of the cluster that the server was given, by name
 * @param foundingDelay how long the server listens for an existing cluster before it creates one;
 *     zero if there can be none
 */
public record ServerConfig(
    Path dataDir,
    ClusterSettings cluster,
    ServerMember member,
    List<ListenAddress> clients,
    List<ListenAddress> peers,
    Optional<TlsConfig> clientTls,
    Function<List<Endpoint>, StoreConfig> stores,
    StoreEngineConfig engine,
    Function<Path, PlacementConfig> placements,
    Map<String, String> options,
    Duration foundingDelay) {
  /** Reports invalid options before the server writes or waits for anything. */
  public ServerConfig {
    var _ = stores.apply(List.of(Endpoint.parse(cluster.self())));
    var _ = placements.apply(dataDir);
  }

  /** Returns the store's configuration for uses that do not depend on the addresses of PD. */
  StoreConfig store() {
    return stores.apply(List.of(Endpoint.parse(cluster.self())));
  }
}
