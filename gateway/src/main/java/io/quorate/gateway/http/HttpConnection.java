package io.quorate.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import io.quorate.memory.RequestMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP/1.1 connection, or one stream of HTTP/2. It processes its requests one after the other:
 * those under {@code /v3} by etcd's services, the others as pages. Owned by its connection and
 * confined to its event loop.
 */
public final class HttpConnection extends SimpleChannelInboundHandler<FullHttpRequest> {
  /** Maximum number of pipelined requests. Beyond it the connection is closed. */
  private static final int PIPELINED_MAX = 16;

  private static final String JSON = "application/json";

  /** A request, copied from the transport's buffers. */
  private record Waiting(
      HttpMethod method, QueryStringDecoder target, HttpHeaders headers, ByteString body) {
    String path() {
      return target.path();
    }
  }

  private final Channel services;
  private final HttpPages pages;
  private final RequestMemory memory;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private @Nullable JsonCall call;
  private boolean busy;
  private boolean json = true;

  /**
   * Creates the handler of a new connection.
   *
   * @param services channel to etcd's services
   * @param pages serves all other paths
   * @param memory accounts for the request and response bodies
   */
  public HttpConnection(Channel services, HttpPages pages, RequestMemory memory) {
    this.memory = memory;
    this.services = services;
    this.pages = pages;
  }

  /** Serves only the pages. Called before the first request. */
  void disableJson() {
    json = false;
  }

  RequestMemory memory() {
    return memory;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    if (request.decoderResult().isFailure() || waiting.size() >= PIPELINED_MAX) {
      ChannelFutures.ignore(ctx.close());
      return;
    }
    waiting.add(new Waiting(
        request.method(),
        new QueryStringDecoder(request.uri()),
        request.headers(),
        UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(request.content()))));
    next(ctx);
  }

  private void next(ChannelHandlerContext ctx) {
    if (busy) {
      return;
    }
    Waiting request = waiting.poll();
    if (request == null) {
      return;
    }
    busy = true;
    if (request.method().equals(HttpMethod.OPTIONS)) {
      // Preflight request of a browser. The response consists of the headers.
      respond(ctx, HttpResponseStatus.OK, JSON, "");
      return;
    }
    Optional<MethodDescriptor<Message, Object>> method =
        json ? JsonRoutes.ofEtcd().find(request.path()) : Optional.empty();
    if (method.isEmpty()) {
      page(ctx, request);
    } else if (request.method().equals(HttpMethod.GET)
        && WebSocketHandshake.isRequested(ctx, request.headers())) {
      upgrade(ctx, request, method.get());
    } else if (!request.method().equals(HttpMethod.POST)) {
      respond(
          ctx,
          HttpResponseStatus.METHOD_NOT_ALLOWED,
          JSON,
          HttpErrors.body(Status.UNIMPLEMENTED.withDescription("Method Not Allowed"))
              .toString());
    } else {
      post(ctx, request, method.get());
    }
  }

  private void post(
      ChannelHandlerContext ctx, Waiting request, MethodDescriptor<Message, Object> method) {
    boolean streams = !method.getType().serverSendsOneMessage();
    JsonCall posted = new JsonCall(
        ctx, services, method, memory, new HttpResponseWriter(ctx, streams, () -> done(ctx)));
    call = posted;
    posted.run(request.headers(), request.body());
  }

  private void upgrade(
      ChannelHandlerContext ctx, Waiting request, MethodDescriptor<Message, Object> method) {
    Optional<String> fault = WebSocketHandshake.fault(request.headers());
    if (fault.isPresent()) {
      respond(
          ctx,
          HttpResponseStatus.BAD_REQUEST,
          JSON,
          HttpErrors.body(Status.INVALID_ARGUMENT.withDescription(fault.get())).toString());
      return;
    }
    new WebSocketHandshake(BodyLimits.of(memory)).accept(ctx, request.headers());
    new WebSocketConnection(
            services, method, WebSocketHandshake.callHeaders(request.headers()), memory)
        .replace(ctx);
  }

  private void page(ChannelHandlerContext ctx, Waiting request) {
    boolean reads =
        request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    Optional<CompletableFuture<HttpPages.Page>> page =
        reads ? pages.find(request.path(), request.target().parameters()) : Optional.empty();
    if (page.isEmpty()) {
      respond(
          ctx,
          HttpResponseStatus.NOT_FOUND,
          JSON,
          HttpErrors.body(Status.NOT_FOUND.withDescription("Not Found")).toString());
      return;
    }
    Futures.onComplete(
        page.get(),
        (found, failure) -> ctx.executor().execute(() -> {
          if (failure == null) {
            respond(ctx, HttpResponseStatus.valueOf(found.status()), found.type(), found.body());
          } else {
            respond(
                ctx,
                HttpResponseStatus.SERVICE_UNAVAILABLE,
                JSON,
                HttpErrors.body(Status.UNAVAILABLE.withDescription(failure.getMessage()))
                    .toString());
          }
        }));
  }

  private void respond(
      ChannelHandlerContext ctx, HttpResponseStatus status, String type, String text) {
    ByteBuf body = ByteBufUtil.writeUtf8(ctx.alloc(), text);
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    ChannelFutures.ignore(ctx.writeAndFlush(response));
    done(ctx);
  }

  private void done(ChannelHandlerContext ctx) {
    call = null;
    busy = false;
    next(ctx);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (call != null && ctx.channel().isWritable()) {
      call.onWritable();
    }
  }

  /**
   * Closes an idle connection. A connection with a running call, such as a watch without events,
   * stays open.
   */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent && !busy) {
      ChannelFutures.ignore(ctx.close());
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (call != null) {
      call.cancel("the HTTP client disconnected");
      call = null;
    }
    waiting.clear();
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    ChannelFutures.ignore(ctx.close());
  }
}
