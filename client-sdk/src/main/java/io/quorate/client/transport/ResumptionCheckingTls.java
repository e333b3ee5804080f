package io.quorate.client.transport;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.ServerCredentials;
import io.grpc.internal.GrpcAttributes;
import io.grpc.netty.shaded.io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.AsciiString;

/**
 * TLS for a gRPC port whose trust manager must see resumed sessions, too. Netty passes them to it only from a handler
 * of {@link SslContext#newHandler}, which gRPC's own TLS does not use. Thread-safe.
 */
final class ResumptionCheckingTls implements InternalProtocolNegotiator.ProtocolNegotiator {
  private final SslContext context;

  private ResumptionCheckingTls(SslContext context) {
    this.context = context;
  }

  static ServerCredentials credentials(SslContext context) {
    return InternalNettyServerCredentials.create(new ResumptionCheckingTls(context));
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

  /** Replaces itself by gRPC's handler when the handshake has succeeded. Runs on the connection's event loop. */
  private final class Handshake extends ChannelInboundHandlerAdapter {
    private final ChannelHandler grpc;
    private ProtocolNegotiationEvent begun = InternalProtocolNegotiationEvent.getDefault();

    Handshake(ChannelHandler grpc) {
      this.grpc = grpc;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      ctx.pipeline().addBefore(ctx.name(), null, context.newHandler(ctx.alloc()));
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
          .set(
              Grpc.TRANSPORT_ATTR_SSL_SESSION,
              ctx.pipeline().get(SslHandler.class).engine().getSession())
          .set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.PRIVACY_AND_INTEGRITY)
          .build();
    }
  }
}
