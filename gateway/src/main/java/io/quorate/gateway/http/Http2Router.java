package io.quorate.gateway.http;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.client.transport.PortTls;
import io.quorate.concurrent.Futures;
import java.nio.channels.ClosedChannelException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Divides the streams of one HTTP/2 connection by their content type: gRPC's calls go to gRPC, and
 * other requests to the handlers that also serve HTTP/1.1. Lets services write frames of a call
 * themselves. Owned by its connection and confined to its event loop.
 */
final class Http2Router extends Http2FrameListenerDecorator {
  static final Attributes.Key<Http2Router> KEY = Attributes.Key.create("quorate-http2");

  /** Added to each call, since gRPC does not tell a service its stream. */
  static final Metadata.Key<String> STREAM_ID =
      Metadata.Key.of("quorate-stream-id", Metadata.ASCII_STRING_MARSHALLER);

  private static final AsciiString STREAM_ID_HEADER = AsciiString.cached(STREAM_ID.name());
  private static final AsciiString GRPC = AsciiString.cached("application/grpc");
  private static final String OWN_SERVICES = "/quorate.";

  /**
   * Maximum number of open requests that are not gRPC. Further ones are refused, and their clients
   * retry.
   */
  private static final int REQUESTS_MAX = 1024;

  private final Http2ConnectionHandler grpc;
  private final Channel connection;
  private final Protocols protocols;
  private final boolean ofClient;
  private final Consumer<Channel> serveHttp;
  private final Map<Integer, Http2RequestChannel> requests = new HashMap<>();

  private Http2Router(
      Http2ConnectionHandler grpc,
      Channel connection,
      Protocols protocols,
      Consumer<Channel> serveHttp) {
    super(grpc.decoder().frameListener());
    this.grpc = grpc;
    this.connection = connection;
    this.protocols = protocols;
    this.ofClient = PortTls.access(connection).isClient();
    this.serveHttp = serveHttp;
  }

  /**
   * Places a router before gRPC's handling of frames.
   *
   * @param serveHttp adds the handlers to the channel of a request
   */
  static Http2Router install(
      Http2ConnectionHandler grpc,
      Channel connection,
      Protocols protocols,
      Consumer<Channel> serveHttp) {
    Http2Router router = new Http2Router(grpc, connection, protocols, serveHttp);
    grpc.decoder().frameListener(router);
    grpc.connection().addListener(new Http2ConnectionAdapter() {
      @Override
      public void onStreamClosed(Http2Stream stream) {
        Http2RequestChannel request = router.request(stream.id());
        if (request != null) {
          router.requests.remove(stream.id());
          connection.eventLoop().execute(() -> {
            ChannelFutures.ignore(request.close());
          });
        }
      }
    });
    return router;
  }

  Channel connection() {
    return connection;
  }

  private @Nullable Http2RequestChannel request(int stream) {
    return requests.isEmpty() ? null : requests.get(stream);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last)
      throws Http2Exception {
    Http2RequestChannel known = request(stream);
    if (known != null) {
      // Trailers carry nothing for these services.
      known.receive(Unpooled.EMPTY_BUFFER, last);
    } else if (!isServed(headers)) {
      ProtocolDetector.closeNow(connection);
    } else if (isGrpc(headers)) {
      headers.add(STREAM_ID_HEADER, AsciiString.of(Integer.toString(stream)));
      super.onHeadersRead(ctx, stream, headers, dependency, weight, exclusive, padding, last);
    } else if (requests.size() >= REQUESTS_MAX || !tryCharge()) {
      reset(stream, Http2Error.REFUSED_STREAM);
    } else if (headers.path() == null || headers.method() == null) {
      reset(stream, Http2Error.PROTOCOL_ERROR);
    } else {
      Http2RequestChannel request = new Http2RequestChannel(this, stream);
      requests.put(stream, request);
      serveHttp.accept(request);
      ChannelFutures.ignore(connection.eventLoop().register(request));
      request.receive(headers, last);
    }
  }

  /** A request counts as an open call. {@link OpenCallLimit} releases it with its stream. */
  private boolean tryCharge() {
    return ConnectionAccount.of(connection).map(ConnectionAccount::tryAddCall).orElse(true);
  }

  private static boolean isGrpc(Http2Headers headers) {
    return AsciiString.regionMatches(
        headers.get(HttpHeaderNames.CONTENT_TYPE), true, 0, GRPC, 0, GRPC.length());
  }

  /** Cluster processes call each other only by Quorate's own services. */
  private boolean isServed(Http2Headers headers) {
    return isGrpc(headers)
        ? protocols.grpc() && (ofClient || String.valueOf(headers.path()).startsWith(OWN_SERVICES))
        : protocols.http() && ofClient;
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    Http2RequestChannel request = request(stream);
    if (request == null) {
      return super.onDataRead(ctx, stream, data, padding, last);
    }
    // The handlers limit the size of a body, so its bytes count as consumed at once.
    int consumed = data.readableBytes() + padding;
    request.receive(Unpooled.copiedBuffer(data), last);
    return consumed;
  }

  /**
   * Runs a task on the event loop when gRPC has written the headers that it has queued for a
   * stream, or when the stream has ended. gRPC has no callback for this, and usually needs one turn
   * of the loop. Thread-safe.
   */
  void afterHeaders(int stream, Runnable task) {
    connection.eventLoop().execute(() -> {
      Http2Stream open = grpc.connection().stream(stream);
      if (open == null || open.isHeadersSent()) {
        task.run();
      } else {
        Futures.schedule(
            connection.eventLoop(), () -> afterHeaders(stream, task), 1, TimeUnit.MILLISECONDS);
      }
    });
  }

  ChannelFuture writeHeaders(int stream, Http2Headers headers, boolean last) {
    return write(
        stream,
        ctx -> grpc.encoder().writeHeaders(ctx, stream, headers, 0, last, ctx.newPromise()));
  }

  /** Writes a DATA frame under the stream's flow control, and releases the buffer. */
  ChannelFuture writeData(int stream, ByteBuf data, boolean last) {
    try {
      return write(
          stream,
          ctx -> grpc.encoder().writeData(ctx, stream, data.retain(), 0, last, ctx.newPromise()));
    } finally {
      data.release();
    }
  }

  /** Ends a stream, unless it has ended. */
  void reset(int stream, Http2Error why) {
    ChannelFutures.ignore(
        write(stream, ctx -> grpc.resetStream(ctx, stream, why.code(), ctx.newPromise())));
  }

  private ChannelFuture write(int stream, Function<ChannelHandlerContext, ChannelFuture> frame) {
    ChannelHandlerContext ctx = connection.pipeline().context(grpc);
    if (ctx == null || grpc.connection().stream(stream) == null) {
      return connection.newFailedFuture(new ClosedChannelException());
    }
    ChannelFuture written = frame.apply(ctx);
    grpc.flush(ctx);
    return written;
  }
}
