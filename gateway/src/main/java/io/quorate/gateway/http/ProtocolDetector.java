package io.quorate.gateway.http;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.SecurityLevel;
import io.grpc.internal.GrpcAttributes;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateHandler;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.client.transport.PortTls;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects the protocol of a connection by its first bytes, installs the handlers for gRPC or
 * HTTP/1.1, and removes itself. Owned by its connection and runs on its event loop.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
  /** Start of an HTTP/2 connection (RFC 9113, 3.4). No HTTP/1.1 method starts with it. */
  private static final byte[] HTTP2 = "PRI ".getBytes(StandardCharsets.US_ASCII);

  /** Timeout for the first bytes of a connection. */
  private static final long SILENCE_SECONDS_MAX = 30;

  /** Idle timeout of an HTTP/1.1 connection without a running request. */
  private static final long IDLE_SECONDS_MAX = 300;

  private final ConnectionLimit limit;
  private final Optional<PortTls> tls;
  private final Protocols protocols;
  private final ChannelHandler grpc;
  private final Supplier<? extends ChannelHandler> http;
  private final BiFunction<Channel, Consumer<Channel>, Attributes> routeHttp2;
  /** Event from the transport before the first bytes. gRPC's handler needs it. */
  private ProtocolNegotiationEvent begun = InternalProtocolNegotiationEvent.getDefault();

  private @Nullable ScheduledFuture<?> silence;

  /**
   * Creates the detector of a new connection.
   *
   * @param http creates the last handler for plain HTTP requests
   * @param routeHttp2 lets an HTTP/2 connection pass such requests to a consumer of their channels;
   *     returns attributes for its calls
   */
  ProtocolDetector(
      ConnectionLimit limit,
      Optional<PortTls> tls,
      Protocols protocols,
      ChannelHandler grpc,
      Supplier<? extends ChannelHandler> http,
      BiFunction<Channel, Consumer<Channel>, Attributes> routeHttp2) {
    this.limit = limit;
    this.tls = tls;
    this.protocols = protocols;
    this.grpc = grpc;
    this.http = http;
    this.routeHttp2 = routeHttp2;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    ConnectionAccount account = new ConnectionAccount(
        limit, ctx.channel(), http.get() instanceof HttpConnection served ? served.memory() : null);
    ctx.channel().attr(ConnectionAccount.KEY).set(account);
    if (!account.admit()) {
      giveUp(ctx);
      return;
    }
    // The TLS handler must come first, so that both protocols are encrypted.
    tls.ifPresent(port -> port.installBefore(ctx));
    silence = ctx.executor().schedule(() -> giveUp(ctx), SILENCE_SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static void giveUp(ChannelHandlerContext ctx) {
    ChannelFutures.ignore(ctx.close());
  }

  /** Closes the channel without gRPC's handler, which would wait until open calls have ended. */
  static void closeNow(Channel channel) {
    ChannelHandlerContext first = channel.pipeline().firstContext();
    if (first != null) {
      ChannelFutures.ignore(first.close());
    }
  }

  /** Cancels the timer, which would keep a closed connection in memory. */
  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    if (silence != null) {
      silence.cancel(/* mayInterruptIfRunning= */ false);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ProtocolNegotiationEvent transport) {
      begun = transport;
    } else if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
      ChannelFutures.ignore(ctx.close());
    }
  }

  /** Returns the connection attributes that gRPC's own handlers would have set for its services. */
  private ProtocolNegotiationEvent settled(ChannelHandlerContext ctx) {
    Attributes.Builder facts = InternalProtocolNegotiationEvent.getAttributes(begun).toBuilder()
        .setAll(routeHttp2.apply(
            ctx.channel(), request -> requestHandlers().forEach(request.pipeline()::addLast)))
        .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
        .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
        .set(ClientConnection.ACCOUNT, ctx.channel().attr(ConnectionAccount.KEY).get())
        .set(ClientConnection.CLOSE, () -> closeNow(ctx.channel()));
    if (tls.isPresent()) {
      facts.setAll(PortTls.attributes(ctx.channel()));
    } else {
      facts.set(GrpcAttributes.ATTR_SECURITY_LEVEL, SecurityLevel.NONE);
    }
    return InternalProtocolNegotiationEvent.withAttributes(begun, facts.build());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    for (int i = 0; i < HTTP2.length; i++) {
      if (i == in.readableBytes()) {
        return;
      }
      if (in.getByte(in.readerIndex() + i) != HTTP2[i]) {
        if (protocols.http() && PortTls.access(ctx.channel()).isClient()) {
          serveHttp(ctx);
        } else {
          in.skipBytes(in.readableBytes());
          giveUp(ctx);
        }
        return;
      }
    }
    // A selector decides itself, because it accepts connections to PD earlier.
    if (http instanceof LateHttp late
        && !late.isServing()
        && !(grpc instanceof EventLoopSelector)) {
      // A client sends calls to every endpoint that completes the handshake, and repeats no refused
      // write.
      in.skipBytes(in.readableBytes());
      giveUp(ctx);
    } else {
      serveGrpc(ctx);
    }
  }

  /**
   * Installs gRPC's handler. The bytes received so far are passed to it when this handler is
   * removed.
   */
  private void serveGrpc(ChannelHandlerContext ctx) {
    ctx.pipeline().addAfter(ctx.name(), null, grpc);
    ctx.fireUserEventTriggered(settled(ctx));
    ctx.pipeline().remove(this);
  }

  private void serveHttp(ChannelHandlerContext ctx) {
    HttpDrain drain = new HttpDrain();
    List<ChannelHandler> handlers = new ArrayList<>(List.of(
        new IdleStateHandler(0, 0, IDLE_SECONDS_MAX, TimeUnit.SECONDS),
        new HttpServerCodec(),
        new HttpServerKeepAliveHandler(),
        drain));
    handlers.addAll(requestHandlers());
    ctx.pipeline().addLast(drain.trigger());
    // Each handler is inserted directly after this one, before those that were added earlier.
    Collections.reverse(handlers);
    handlers.forEach(handler -> ctx.pipeline().addAfter(ctx.name(), null, handler));
    ctx.pipeline().remove(this);
  }

  /**
   * Returns the handlers that both versions of HTTP use, in the order in which they receive a
   * request.
   */
  private List<ChannelHandler> requestHandlers() {
    ChannelHandler end = http.get();
    if (!protocols.json() && end instanceof HttpConnection pages) {
      pages.disableJson();
    }
    BodyLimits limits =
        end instanceof HttpConnection served ? BodyLimits.of(served.memory()) : BodyLimits.LEAST;
    return List.of(
        end instanceof HttpConnection served
            ? new HttpMemoryHandler(served.memory())
            : new ChannelDuplexHandler(),
        new HttpObjectAggregator(limits.bytes()),
        new CorsHeaders(),
        end);
  }
}
