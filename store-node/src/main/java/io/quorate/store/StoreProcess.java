package io.quorate.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TlsConfig;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * What differs between a store in a process of its own and a store in a server.
 *
 * @param ports returns the ports, and pushes what the store must close
 * @param pd addresses at which the store's own client finds PD
 * @param clientTls of that client's connections to the client ports of other processes
 * @param advertisesTls whether the advertised client address has TLS
 * @param failure completes with the reason if the store must stop waiting for PD
 */
record StoreProcess(
    Function<Deque<AutoCloseable>, StorePorts> ports,
    List<Endpoint> pd,
    Optional<TlsConfig> clientTls,
    boolean advertisesTls,
    CompletableFuture<String> failure) {
  static StoreProcess standalone(StoreConfig config, MeterRegistry metrics) {
    return new StoreProcess(
        opened -> StorePorts.bind(config, metrics, opened),
        config.pd(),
        config.security().outbound(),
        config.security().clients().isPresent(),
        new CompletableFuture<>());
  }
}
