package io.quorate.client.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.AsciiString;

/** Lets a port that serves only gRPC use {@link PortTls} instead of gRPC's own TLS. Thread-safe. */
final class GrpcPortTls implements InternalProtocolNegotiator.ProtocolNegotiator {
  private final PortTls tls;

  private GrpcPortTls(PortTls tls) {
    this.tls = tls;
  }

  static ServerCredentials credentials(PortTls tls) {
    return InternalNettyServerCredentials.create(new GrpcPortTls(tls));
  }

  @Override
  public AsciiString scheme() {
    return AsciiString.of("https");
  }

  @Override
  public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
    return new Handshake(InternalProtocolNegotiators.grpcNegotiationHandler(grpc));
  }

  @Override
  public void close() {
    // No resources to close.
  }

  /**
   * Replaces itself by gRPC's handler when the handshake has succeeded. Runs on the connection's
   * event loop.
   */
  private final class Handshake extends ChannelInboundHandlerAdapter {
    private final ChannelHandler grpc;
    private ProtocolNegotiationEvent begun = InternalProtocolNegotiationEvent.getDefault();

    Handshake(ChannelHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      tls.installBefore(ctx);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof ProtocolNegotiationEvent transport) {
        begun = transport;
      } else if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
        ctx.fireUserEventTriggered(event);
      } else if (handshake.isSuccess()) {
        ctx.pipeline().replace(this, null, grpc);
        ctx.fireUserEventTriggered(
            InternalProtocolNegotiationEvent.withAttributes(begun, attributes(ctx)));
      } else {
        ctx.fireExceptionCaught(handshake.cause());
      }
    }

    private Attributes attributes(ChannelHandlerContext ctx) {
      return InternalProtocolNegotiationEvent.getAttributes(begun).toBuilder()
          .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
          .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
          .setAll(PortTls.attributes(ctx.channel()))
          .build();
    }
  }
}
