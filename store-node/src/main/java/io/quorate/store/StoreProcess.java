package io.quorate.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.InProcessEndpoint;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.TlsConfig;
import io.quorate.client.transport.TransportConfig;
import io.quorate.health.ProcessHealth;
import io.quorate.store.placement.LocalMember;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What differs between a store in a process of its own and a store in a server.
 *
 * @param ports returns the ports, and pushes what the store must close
 * @param server whether the store serves the SDK on its peer port, too, and its own client uses the
 *     peer ports of other servers
 * @param pd addresses at which the store's own client finds PD
 * @param clientTls of that client's connections to the client ports of other processes
 * @param advertisesTls whether the advertised client address has TLS
 * @param failure completes with the reason if the store must stop waiting for PD
 * @param health returns the health of the other parts of the process
 * @param owner the server in which the store runs
 * @param member the PD member in the process
 */
record StoreProcess(
    Function<Deque<AutoCloseable>, StorePorts> ports,
    boolean server,
    List<Endpoint> pd,
    Optional<TlsConfig> clientTls,
    boolean advertisesTls,
    CompletableFuture<String> failure,
    Supplier<ProcessHealth> health,
    StoreOwner owner,
    LocalMember member) {
  /**
   * Returns the transport of the store's own client.
   *
   * @param own the store's port for that client, which it reaches within the process
   */
  TransportConfig ownTransport(StoreConfig config, IoThreads loops, InProcessEndpoint own) {
    TransportConfig toClientPorts = PartConfigs.transport(config, clientTls).withShared(loops);
    return server
        ? PartConfigs.transport(config, config.security().outbound())
            .withShared(loops)
            .withOwn(new InProcessEndpoint(
                own.endpoint(), own.channels(), Optional.of(toClientPorts), own.replicas()))
        : toClientPorts.withOwn(own);
  }

  static StoreProcess standalone(StoreConfig config, MeterRegistry metrics) {
    return standalone(config, opened -> StorePorts.bind(config, metrics, opened));
  }

  static StoreProcess standalone(
      StoreConfig config, Function<Deque<AutoCloseable>, StorePorts> ports) {
    return new StoreProcess(
        ports,
        /* server= */ false,
        config.pd(),
        config.security().outbound(),
        config.security().clients().isPresent(),
        new CompletableFuture<>(),
        () -> ProcessHealth.GOOD,
        StoreOwner.NONE,
        LocalMember.NONE);
  }
}
