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
import io.quorate.gateway.http.Protocols;
import io.quorate.gateway.http.SharedPort;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.model.ParseGuard;
import io.quorate.proto.RaftTransportGrpc;
import io.quorate.store.StoreStartException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One listening port of a store. It is bound before the store joins, so that its address can be
 * registered. Its services are added later; until then calls fail with UNAVAILABLE and are retried
 * by their callers.
 *
 * <p>Owner: {@code StoreNode}. Calls run on the transport's event loops (direct executor), so
 * services must not block.
 */
public final class ListenerHost implements AutoCloseable {
  private static final int FLOW_CONTROL_BYTES = 8 << 20;
  /**
   * Half of the shortest interval of a client, since network delays can bring probes closer
   * together.
   */
  private static final long KEEP_ALIVE_PERMITTED_MILLIS = 500;

  private final LateServices services = new LateServices();
  private final List<Server> servers = new CopyOnWriteArrayList<>();
  private final Settings settings;
  private final List<ListenAddress> addresses;
  private final Transport threads;
  private final List<Runnable> endings = new CopyOnWriteArrayList<>();

  /**
   * What all addresses of a port have in common.
   *
   * @param option name of the option that sets the address, for the error message
   * @param keepAlive when to close the connection of a client that does not respond, which ends its
   *     streams; empty: as etcd does by default
   * @param tracer called for every stream
   * @param gates interceptors of each call, in this order
   */
  public record Settings(
      String option,
      int messageBytesMax,
      Optional<KeepAlive> keepAlive,
      ServerStreamTracer.Factory tracer,
      List<ServerInterceptor> gates) {}

  /** Sets the event loops of a port, and how they notice clients that do not respond. */
  public interface Transport {
    NettyServerBuilder apply(NettyServerBuilder builder, Optional<KeepAlive> keepAlive);
  }

  private ListenerHost(Settings settings, Transport threads, List<ListenAddress> addresses) {
    this.threads = threads;
    this.addresses = addresses;
    this.settings = settings;
  }

  /**
   * Binds the port.
   *
   * @param threads event loops, which must be closed after the listener
   * @throws StoreStartException if the port cannot be bound
   */
  public static ListenerHost bind(
      IoThreads threads, HostPort address, ServerCredentials credentials, Settings settings) {
    ListenerHost port = new ListenerHost(settings, threads::serve, List.of());
    port.listen(NettyServerBuilder.forAddress(address.toSocketAddress(), credentials), address);
    return port;
  }

  /**
   * Binds a port for clients, which also serves plain HTTP. It accepts no calls until {@code http}
   * is served.
   *
   * @param threads sets the event loops
   */
  public static ListenerHost bindClients(
      Transport threads,
      HostPort address,
      Optional<ListenerTls> tls,
      LateHttp http,
      Settings settings) {
    return new ListenerHost(settings, threads, List.of(new ListenAddress(address, tls)))
        .listenOnAll((files, all) -> HttpPort.of(files, http));
  }

  /** Binds a port that also serves a placement driver, on all addresses or on none. */
  public static ListenerHost bindShared(
      IoThreads threads, List<ListenAddress> addresses, SharedPort shared, Settings settings) {
    ListenerHost port = new ListenerHost(settings, threads::serve, addresses);
    port.onStop(shared::disconnectPlacement);
    return port.listenOnAll(shared::credentials);
  }

  /** Returns whether {@link #bindBeside} would succeed now. Far cheaper than its failure. */
  boolean isFree(int number) {
    for (ListenAddress each : addresses) {
      try (ServerSocket probe = new ServerSocket()) {
        probe.bind(each.address().withPort(number).toSocketAddress());
      } catch (IOException inUse) {
        return false;
      }
    }
    return true;
  }

  /**
   * Binds another port for clients, on the hosts of this one. Where a host has addresses with and
   * without TLS, it has TLS.
   */
  ListenerHost bindBeside(int number, LateHttp http) {
    Map<HostPort, ListenAddress> hosts = new LinkedHashMap<>();
    for (ListenAddress each : addresses) {
      HostPort address = each.address().withPort(number);
      if (each.protocols().grpc()) {
        hosts.merge(
            address,
            new ListenAddress(address, each.tls(), each.protocols()),
            (one, other) -> one.tls().isPresent() ? one : other);
      }
    }
    Settings same = new Settings(
        "--port",
        settings.messageBytesMax(),
        settings.keepAlive(),
        settings.tracer(),
        settings.gates());
    return new ListenerHost(same, threads, List.copyOf(hosts.values()))
        .listenOnAll(HttpPort.ofNamespace(http));
  }

  private ListenerHost listenOnAll(
      BiFunction<Optional<ListenerTls>, Protocols, ServerCredentials> credentials) {
    try {
      for (ListenAddress each : addresses) {
        listen(
            withHttp(each.address(), credentials.apply(each.tls(), each.protocols())),
            each.address());
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    return this;
  }

  /**
   * HTTP/1.1 never completes gRPC's handshake. The port has its own timeouts for silent
   * connections.
   */
  private static NettyServerBuilder withHttp(HostPort address, ServerCredentials credentials) {
    return NettyServerBuilder.forAddress(address.toSocketAddress(), credentials)
        .handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
  }

  private void listen(NettyServerBuilder builder, HostPort address) {
    threads
        .apply(builder, settings.keepAlive())
        .directExecutor()
        .addStreamTracerFactory(settings.tracer())
        .flowControlWindow(FLOW_CONTROL_BYTES)
        .maxInboundMessageSize(settings.messageBytesMax())
        .permitKeepAliveTime(KEEP_ALIVE_PERMITTED_MILLIS, TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .fallbackHandlerRegistry(services);
    try {
      servers.add(builder.build().start());
    } catch (IOException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new StoreStartException("cannot listen on " + address + " (" + cause.getMessage()
          + "): stop the process that uses the port, or choose another " + settings.option());
    }
  }

  /** Returns the number of the first address. */
  public int port() {
    return servers.get(0).getPort();
  }

  /** Returns the methods that do not pass the gates. There are none at first. */
  public PlacementMethods placement() {
    return services.placement;
  }

  public void serve(BindableService service) {
    serve(service.bindService());
  }

  public void serve(ServerServiceDefinition service) {
    services.add(ParseGuard.of(
        ServerInterceptors.interceptForward(
            LargeMessageCall.enable(
                ServerInterceptors.intercept(service, ClientConnection.interceptor())),
            settings.gates()),
        method -> RaftTransportGrpc.SERVICE_NAME.equals(method.getServiceName())));
  }

  /** Adds a task that ends long-lived calls when the listener stops gracefully. */
  public void onStop(Runnable ending) {
    endings.add(ending);
  }

  /** Waits up to {@code grace} for running calls, then ends them. */
  public void close(Duration grace) {
    servers.forEach(Server::shutdown);
    endings.forEach(Runnable::run);
    stop(grace);
  }

  @Override
  public void close() {
    servers.forEach(Server::shutdown);
    stop(Duration.ZERO);
  }

  private void stop(Duration grace) {
    long deadline = System.nanoTime() + grace.toNanos();
    try {
      for (Server server : servers) {
        if (!server.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          server.shutdownNow().awaitTermination(1, TimeUnit.SECONDS);
        }
      }
    } catch (InterruptedException e) {
      servers.forEach(Server::shutdownNow);
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Registry of services that are added later. Until then every call fails with a message that says
   * so. Thread-safe.
   */
  private static final class LateServices extends HandlerRegistry {
    private static final Status NOT_YET = Status.UNAVAILABLE.withDescription(
        "this store is starting and has not joined its cluster yet; retry");

    private final MutableHandlerRegistry served = new MutableHandlerRegistry();
    private final PlacementMethods placement = new PlacementMethods();
    private volatile boolean serving;

    void add(ServerServiceDefinition service) {
      served.addService(service);
      serving = true;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String method, @Nullable String authority) {
      ServerMethodDefinition<?, ?> found =
          placement.select(method, served.lookupMethod(method, authority));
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
