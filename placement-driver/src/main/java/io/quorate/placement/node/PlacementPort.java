package io.quorate.placement.node;

import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.quorate.model.HostPort;
import io.quorate.placement.node.serve.CallThreads;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The port of a PD member that is a process of its own. Used by the thread that starts the member.
 */
final class PlacementPort {
  /**
   * Half of a client's shortest probe interval, since probes may arrive closer together than they
   * were sent.
   */
  private static final Duration KEEP_ALIVE_PERMITTED = Duration.ofMillis(500);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

  private final PlacementConfig config;
  private final PlacementParts parts;
  private final HostPort listen;

  PlacementPort(PlacementConfig config, PlacementParts parts) {
    this.config = config;
    this.parts = parts;
    this.listen = HostPort.parse("--listen", config.listen());
  }

  void requireFree() {
    if (listen.port() == 0) {
      return;
    }
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(listen.toSocketAddress());
    } catch (IOException e) {
      throw cannotListen(e);
    }
  }

  private PlacementStartException cannotListen(IOException e) {
    return new PlacementStartException("cannot listen on " + listen + " (" + rootMessage(e)
        + "): stop the process that uses the port, or choose another --listen");
  }

  /** Serves until {@code open} is closed, and returns the advertised address. */
  String listen(
      List<ServerServiceDefinition> services,
      Executor calls,
      int messageBytesMax,
      Deque<AutoCloseable> open) {
    NettyServerBuilder builder = parts
        .servers()
        .at(listen.toSocketAddress())
        .executor(calls)
        .callExecutor(new HotCalls())
        .maxInboundMessageSize(messageBytesMax)
        .keepAliveTime(config.keepAlive().interval().toMillis(), TimeUnit.MILLISECONDS)
        .keepAliveTimeout(config.keepAlive().clientTimeout().toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveTime(KEEP_ALIVE_PERMITTED.toMillis(), TimeUnit.MILLISECONDS)
        .permitKeepAliveWithoutCalls(true)
        .addServices(services);
    Server server = builder.build();
    try {
      server.start();
    } catch (IOException e) {
      throw cannotListen(e);
    }
    open.push(() -> stop(server));
    return advertised(server.getPort());
  }

  /** Returns the address at which other processes reach this member. */
  String advertised() {
    return advertised(listen.port());
  }

  private String advertised(int port) {
    String bound = listen.withPort(port).toString();
    // With several members, the member list contains the address of each.
    return config.advertise().isEmpty()
        ? config.members().getOrDefault(config.memberId(), bound)
        : config.advertise();
  }

  private static void stop(Server server) throws InterruptedException {
    server.shutdownNow();
    server.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  static String rootMessage(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String message = root.getMessage();
    return message == null ? root.toString() : message;
  }

  /** Selects the calls that are processed on the connection's event loop. */
  private static final class HotCalls implements io.grpc.ServerCallExecutorSupplier {

    @Override
    public <Q, A> @org.jspecify.annotations.Nullable Executor getExecutor(
        ServerCall<Q, A> call, io.grpc.Metadata metadata) {
      return CallThreads.staysOnEventLoop(call.getMethodDescriptor()) ? Runnable::run : null;
    }
  }
}
