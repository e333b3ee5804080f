package io.quorate.gateway.http;

import io.grpc.Attributes;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.PortTls;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Serves plain HTTP requests on a gRPC port, as etcd's clients expect. The first bytes of a
 * connection show its version of HTTP. The server must disable its handshake timeout, which would
 * end all HTTP/1.1 connections. Stateless.
 */
public final class HttpPort {
  /** Protocols that are offered by ALPN. If the client selects none, its first bytes decide. */
  private static final ApplicationProtocolConfig BOTH = new ApplicationProtocolConfig(
      ApplicationProtocolConfig.Protocol.ALPN,
      ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
      ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
      ApplicationProtocolNames.HTTP_2,
      ApplicationProtocolNames.HTTP_1_1);

  private HttpPort() {}

  /**
   * Returns the credentials of a port.
   *
   * @param http creates the last handler of an HTTP connection; called on the connection's event
   *     loop
   * @throws IllegalArgumentException if a TLS file cannot be read or used
   */
  public static ServerCredentials of(
      Optional<ListenerTls> tls, Supplier<? extends ChannelHandler> http) {
    return of(tls, Protocols.ALL, http, ConnectionLimit.OF_PROCESS, UnaryOperator.identity());
  }

  /**
   * @param beforeGrpc returns the first handler of an HTTP/2 connection, which must install the
   *     given one
   */
  static ServerCredentials of(
      Optional<ListenerTls> tls,
      Protocols protocols,
      Supplier<? extends ChannelHandler> http,
      ConnectionLimit limit,
      UnaryOperator<ChannelHandler> beforeGrpc) {
    Optional<PortTls> context =
        tls.map(files -> new PortTls(files, builder -> builder.applicationProtocolConfig(BOTH)));
    return InternalNettyServerCredentials.create(
        new Negotiator(context, protocols, http, limit, beforeGrpc));
  }

  /** Like {@link #of(Optional, Supplier)} for the port of a namespace. */
  public static BiFunction<Optional<ListenerTls>, Protocols, ServerCredentials> ofNamespace(
      Supplier<? extends ChannelHandler> http) {
    return (tls, protocols) ->
        of(tls, protocols, http, ConnectionLimit.OF_PROCESS, UnaryOperator.identity());
  }

  /** Installs the first handlers of each connection. Thread-safe. */
  private record Negotiator(
      Optional<PortTls> tls,
      Protocols protocols,
      Supplier<? extends ChannelHandler> http,
      ConnectionLimit limit,
      UnaryOperator<ChannelHandler> beforeGrpc)
      implements InternalProtocolNegotiator.ProtocolNegotiator {
    @Override
    public AsciiString scheme() {
      return AsciiString.of(tls.isPresent() ? "https" : "http");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
      return new ProtocolDetector(
          limit,
          tls,
          protocols,
          beforeGrpc.apply(InternalProtocolNegotiators.grpcNegotiationHandler(grpc)),
          http,
          (connection, serveHttp) -> {
            if (http.get() instanceof HttpConnection served) {
              ConnectionAccount account = connection.attr(ConnectionAccount.KEY).get();
              account.chargeTo(served.memory());
              InboundStreams.install(grpc, account);
              CallBacklog.install(grpc);
              OpenCallLimit.install(grpc, account);
            }
            return Attributes.newBuilder()
                .set(Http2Router.KEY, Http2Router.install(grpc, connection, protocols, serveHttp))
                .build();
          });
    }

    @Override
    public void close() {
      // No resources to close.
    }
  }
}
