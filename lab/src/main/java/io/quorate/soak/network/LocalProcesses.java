package io.quorate.soak.network;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.ClientConfig;
import io.quorate.client.transport.IoThreads;
import io.quorate.model.HostPort;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.store.ProxiedStores;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Attaches stores and clients of this JVM to a network, as if each were a process. Closed after
 * them. Thread-safe.
 */
public final class LocalProcesses implements AutoCloseable {
  private final FaultyNetwork network = new FaultyNetwork();
  private final Map<String, IoThreads> clients = new ConcurrentHashMap<>();

  public FaultyNetwork network() {
    return network;
  }

  /** Starts a store. Its name in the network is that of its data directory. */
  public StoreNode startStore(StoreConfig config, MeterRegistry metrics, StoreEngineConfig limits) {
    String name = String.valueOf(config.dataDir().getFileName());
    StoreNode store = ProxiedStores.start(config, metrics, limits, network.proxyOf(name));
    listen(name, store.clientAddress(), store.peerAddress());
    return store;
  }

  /** Records the addresses of a process. */
  public void listen(String name, String... addresses) {
    network.listen(
        name,
        Stream.of(addresses).map(address -> HostPort.parse(address).port()).toList());
  }

  /** Returns the configuration for a client that has this name in the network. */
  public ClientConfig client(String name, ClientConfig config) {
    IoThreads loop = clients.computeIfAbsent(
        name, any -> new IoThreads(1, name).connectThrough(network.proxyOf(name)));
    return config.withTransport(config.transport().withShared(loop));
  }

  @Override
  public void close() {
    clients.values().forEach(IoThreads::close);
    network.close();
  }
}
