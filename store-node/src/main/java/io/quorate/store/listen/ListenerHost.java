package io.quorate.store.listen;

import io.grpc.BindableService;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.util.MutableHandlerRegistry;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.ListenerTls;
import io.quorate.gateway.http.ClientConnection;
import io.quorate.gateway.http.HttpPort;
import io.quorate.gateway.http.LargeMessageCall;
import io.quorate.gateway.http.LateHttp;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.store.StoreStartException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One listening port of a store. It is bound before the store joins, so that its address can be registered. Its
 * services are added later; until then calls fail with UNAVAILABLE and are retried by their callers.
 * <p>Owner: {@code StoreNode}. Calls run on the transport's event loops (direct executor), so services must not block.
 */
public final class ListenerHost implements AutoCloseable {
  private static final int FLOW_CONTROL_BYTES = 8 << 20;
  /** Half of the shortest interval of a client, since network delays can bring probes closer together. */
  private static final long KEEP_ALIVE_PERMITTED_MILLIS = 500;

  private final LateServices services = new LateServices();
  private final Server server;
  private final List<Runnable> endings = new CopyOnWriteArrayList<>();

  private ListenerHost(NettyServerBuilder builder) {
    this.server = builder.fallbackHandlerRegistry(services).build();
  }

  /**
   * Binds the port.
   *
   * @param threads event loops, which must be closed after the listener
   * @param option name of the option that sets the address, for the error message
   * @param keepAlive when to close the connection of a client that does not respond, which ends its streams
   * @param tracer called for every stream
   * @param gates interceptors of each call, in this order
   * @throws StoreStartException if the port cannot be bound
   */
  public static ListenerHost bind(
      IoThreads threads,
      HostPort address,
      String option,
      ServerCredentials credentials,
      int messageBytesMax,
      KeepAlive keepAlive,
      ServerStreamTracer.Factory tracer,
      List<ServerInterceptor> gates) {
    return bind(
        threads.serve(NettyServerBuilder.forAddress(address.toSocketAddress(), credentials)),
        address,
        option,
        messageBytesMax,
        keepAlive,
        tracer,
        gates);
  }

  /**
   * Binds a port for clients, which also serves plain HTTP. It accepts no calls until {@code http} is served.
   *
   * @param threads sets the event loops
   */
  public static ListenerHost bindClients(
      UnaryOperator<NettyServerBuilder> threads,
      HostPort address,
      Optional<ListenerTls> tls,
      LateHttp http,
      int messageBytesMax,
      KeepAlive keepAlive,
      ServerStreamTracer.Factory tracer,
      List<ServerInterceptor> gates) {
    ServerCredentials credentials =
        tls.map(files -> HttpPort.tls(files, http)).orElseGet(() -> HttpPort.plaintext(http));
    NettyServerBuilder builder = NettyServerBuilder.forAddress(
            address.toSocketAddress(), credentials)
        // HTTP/1.1 never completes gRPC's handshake. The port has its own timeouts for silent
        // connections.
        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
    return bind(
        threads.apply(builder), address, "--listen", messageBytesMax, keepAlive, tracer, gates);
  }

  private static ListenerHost bind(
      NettyServerBuilder builder,
      HostPort address,
      String option,
      int messageBytesMax,
      KeepAlive keepAlive,
      ServerStreamTracer.Factory tracer,
      List<ServerInterceptor> gates) {
    builder
        .directExecutor()
        .addStreamTracerFactory(tracer)
        .flowControlWindow(FLOW_CONTROL_BYTES)
        .maxInboundMessageSize(messageBytesMax)
        .keepAliveTime(keepAlive.interval().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(keepAlive.clientTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveTime(KEEP_ALIVE_PERMITTED_MILLIS, TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true);
    for (int i = gates.size() - 1; i >= 0; i--) {
      // gRPC calls the last added interceptor first.
      builder.intercept(gates.get(i));
    }
    ListenerHost listener = new ListenerHost(builder);
    try {
      listener.server.start();
    } catch (IOException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new StoreStartException("cannot listen on " + address + " (" + cause.getMessage()
          + "): stop the process that uses the port, or choose another " + option);
    }
    return listener;
  }

  public int port() {
    return server.getPort();
  }

  public void serve(BindableService service) {
    serve(service.bindService());
  }

  public void serve(ServerServiceDefinition service) {
    services.add(LargeMessageCall.enable(
        ServerInterceptors.intercept(service, ClientConnection.interceptor())));
  }

  /** Adds a task that ends long-lived calls when the listener stops gracefully. */
  public void onStop(Runnable ending) {
    endings.add(ending);
  }

  /** Waits up to {@code grace} for running calls, then ends them. */
  public void close(Duration grace) {
    server.shutdown();
    endings.forEach(Runnable::run);
    stop(grace);
  }

  @Override
  public void close() {
    server.shutdown();
    stop(Duration.ZERO);
  }

  private void stop(Duration grace) {
    try {
      if (!server.awaitTermination(grace.toMillis(), TimeUnit.MILLISECONDS)) {
        server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Registry of services that are added later. Until then every call fails with a message that says so. Thread-safe.
   */
  private static final class LateServices extends HandlerRegistry {
    private static final Status NOT_YET = Status.UNAVAILABLE.withDescription(
        "this store is starting and has not joined its cluster yet; retry");

    private final MutableHandlerRegistry served = new MutableHandlerRegistry();
    private volatile boolean serving;

    void add(ServerServiceDefinition service) {
      served.addService(service);
      serving = true;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String method, @Nullable String authority) {
      ServerMethodDefinition<?, ?> found = served.lookupMethod(method, authority);
      return found == null && !serving ? notYet(method) : found;
    }

    private static ServerMethodDefinition<byte[], byte[]> notYet(String method) {
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(Ignored.INSTANCE, Ignored.INSTANCE)
              .setType(MethodDescriptor.MethodType.UNKNOWN)
              .setFullMethodName(method)
              .build(),
          (call, headers) -> {
            call.close(NOT_YET, new Metadata());
            return new ServerCall.Listener<>() {};
          });
    }
  }

  /** Marshaller for messages that are not read. */
  private enum Ignored implements MethodDescriptor.Marshaller<byte[]> {
    INSTANCE;

    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      return new byte[0];
    }
  }
}
