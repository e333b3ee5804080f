package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpStatusClass;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import java.util.concurrent.TimeUnit;

/**
 * Closes an HTTP/1.1 connection gracefully when its port stops: a request that is running, or that
 * arrives shortly afterwards, is answered with {@code Connection: close}. Owned by its connection
 * and runs on its event loop.
 */
final class HttpDrain extends ChannelDuplexHandler {
  /**
   * A client that is about to use its idle connection could not tell whether its request was
   * executed.
   */
  private static final long LINGER_MILLIS = 500;

  private int pendingRequests;
  private boolean draining;
  private boolean lingered;

  /**
   * Returns the handler for the end of the pipeline, where gRPC closes the connections of a port.
   * When the time for a graceful stop is over, gRPC's own handler before it closes the connection.
   */
  ChannelHandler trigger() {
    return new ChannelOutboundHandlerAdapter() {
      @Override
      public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        draining = true;
        ChannelFutures.ignore(
            ctx.channel().closeFuture().addListener(closed -> promise.trySuccess()));
        Futures.schedule(
            ctx.executor(),
            () -> {
              lingered = true;
              closeIfIdle(ctx);
            },
            LINGER_MILLIS,
            TimeUnit.MILLISECONDS);
      }
    };
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof HttpRequest) {
      count(ctx, 1);
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    boolean informs = message instanceof HttpResponse response
        && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
    if (draining && pendingRequests == 1 && !informs && message instanceof HttpResponse response) {
      HttpUtil.setKeepAlive(response, false);
    }
    ChannelFuture written = ctx.write(message, promise.unvoid());
    if (message instanceof LastHttpContent && !informs) {
      ChannelFutures.ignore(written.addListener(done -> {
        count(ctx, -1);
        closeIfIdle(ctx);
      }));
    }
  }

  private void count(ChannelHandlerContext ctx, int requests) {
    pendingRequests += requests;
    ConnectionAccount account = ctx.channel().attr(ConnectionAccount.KEY).get();
    if (account != null) {
      account.setUnused(pendingRequests == 0);
    }
  }

  private void closeIfIdle(ChannelHandlerContext ctx) {
    if (lingered && pendingRequests == 0) {
      ChannelFutures.ignore(ctx.close());
    }
  }
}
