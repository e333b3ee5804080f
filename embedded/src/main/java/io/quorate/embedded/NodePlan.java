package io.quorate.embedded;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.auth.ClusterKey;
import io.quorate.client.transport.Endpoint;
import io.quorate.model.Bytes;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What the stores and placement drivers of an embedded cluster are started with, in either form.
 *
 * @param stores number of stores that the cluster starts with
 * @param timeout of a start
 */
record NodePlan(
    Path directory,
    int stores,
    int replicas,
    List<Bytes> splitKeys,
    PortPlan ports,
    Duration timeout,
    Optional<ClusterKey> key,
    Supplier<? extends MeterRegistry> meters,
    UnaryOperator<StoreConfig> storeChange,
    UnaryOperator<PlacementConfig> pdChange) {
  static final String HOST = "127.0.0.1";

  /** The system would give a port of its own choice to another socket while the store is down. */
  StoreAddresses newAddresses(int store) {
    List<Integer> taken = ports.base() == 0
        ? FreePorts.take(2)
        : List.of(ports.storeClients(store), ports.storePeers(store));
    return StoreAddresses.of(new HostPort(HOST, taken.get(0)), new HostPort(HOST, taken.get(1)));
  }

  StoreConfig store(StoreAddresses addresses, List<Endpoint> pds, Path dataDir) {
    return storeChange.apply(StoreConfig.defaults(addresses, pds, dataDir).withKey(key));
  }

  PlacementConfig pd(PlacementConfig member) {
    return pdChange.apply(member.withBootstrap(stores, splitKeys, replicas));
  }
}
