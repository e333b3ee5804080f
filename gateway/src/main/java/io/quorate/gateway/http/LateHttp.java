package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.quorate.client.transport.ChannelFutures;
import java.util.function.Supplier;

/**
 * Handler factory for HTTP connections on a port that is bound before its services exist. Until
 * they do, each request is answered with status 503, and HTTP/2 connections are closed. Owned by
 * the process that binds the port. Thread-safe.
 */
public final class LateHttp implements Supplier<ChannelHandler> {
  private volatile Supplier<? extends ChannelHandler> served = NotYet::new;
  private volatile boolean serving;

  /** Sets the handler factory for new connections. */
  public void serve(Supplier<? extends ChannelHandler> connections) {
    served = connections;
    serving = true;
  }

  boolean isServing() {
    return serving;
  }

  @Override
  public ChannelHandler get() {
    return served.get();
  }

  /**
   * Responds with status 503 and closes the connection, so that the client tries again. Runs on the
   * connection's event loop.
   */
  private static final class NotYet extends SimpleChannelInboundHandler<FullHttpRequest> {
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
      DefaultFullHttpResponse response =
          new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.SERVICE_UNAVAILABLE);
      response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, 0);
      ChannelFutures.ignore(ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE));
    }
  }
}
