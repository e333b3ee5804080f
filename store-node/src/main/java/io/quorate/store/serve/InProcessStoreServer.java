package io.quorate.store.serve;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.InProcessEndpoint;
import io.quorate.client.transport.LocalReplicas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/**
 * Serves the store's services to SDK clients in the same process, in particular to the client of
 * the etcd gateway. They use the normal protocol without a socket. Owner: {@code StoreNode}. Calls
 * run on the clients' I/O threads.
 */
public final class InProcessStoreServer implements AutoCloseable {
  private final String name = "in-process-" + InProcessServerBuilder.generateName();
  private final Server server;

  public InProcessStoreServer(
      Optional<ClusterKey> key, List<BindableService> services, HandlerRegistry placement) {
    // The superclass of this builder differs between versions of gRPC.
    ServerBuilder<?> builder = InProcessServerBuilder.forName(name).directExecutor();
    services.forEach(builder::addService);
    builder.fallbackHandlerRegistry(placement);
    key.ifPresent(known -> builder.intercept(Callers.proving(known, /* certificates= */ false)));
    try {
      server = builder.build().start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the in-process endpoint that replaces the store's own port for clients in this process.
   *
   * @param address address of that port, as PD returns it
   */
  public InProcessEndpoint port(String address, LocalReplicas replicas) {
    return new InProcessEndpoint(
        Endpoint.parse(address),
        () -> InProcessChannelBuilder.forName(name),
        Optional.empty(),
        replicas);
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
