package io.quorate.gateway.http;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.quorate.client.transport.ChannelFutures;

/**
 * Charges the objects of each open gRPC call, which are far larger than a small request. It refuses
 * a call without memory before gRPC creates them, since one read can start thousands of calls.
 * Owned by its connection and confined to its event loop.
 */
final class OpenCallLimit extends Http2FrameListenerDecorator {

  /**
   * A refused stream stays open until its refusal is written. A client that reads none is
   * disconnected.
   */
  private static final int MAX_UNSENT_REFUSALS = 2048;

  private final Http2ConnectionHandler grpc;
  private final ConnectionAccount account;

  private OpenCallLimit(Http2ConnectionHandler grpc, ConnectionAccount account) {
    super(grpc.decoder().frameListener());
    this.grpc = grpc;
    this.account = account;
  }

  static void install(Http2ConnectionHandler grpc, ConnectionAccount account) {
    grpc.decoder().frameListener(new OpenCallLimit(grpc, account));
    grpc.connection().addListener(new Http2ConnectionAdapter() {
      @Override
      public void onStreamClosed(Http2Stream stream) {
        account.keepCalls(grpc.connection().numActiveStreams());
      }
    });
  }

  private int uncharged() {
    return grpc.connection().numActiveStreams() - account.calls();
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
    if (uncharged() > 0 && !account.tryAddCall()) {
      refuse(ctx, stream);
      return;
    }

    super.onHeadersRead(ctx, stream, headers, dependency, weight, exclusive, padding, last);
  }

  private void refuse(ChannelHandlerContext ctx, int stream) {
    if (uncharged() > MAX_UNSENT_REFUSALS) {
      ProtocolDetector.closeNow(ctx.channel());
      return;
    }
    Http2Headers trailers = new DefaultHttp2Headers()
        .status(HttpResponseStatus.OK.codeAsText())
        .add(HttpHeaderNames.CONTENT_TYPE, "application/grpc")
        .addInt("grpc-status", Status.Code.RESOURCE_EXHAUSTED.value())
        .add("grpc-message", "etcdserver: too many requests");
    ChannelFutures.ignore(grpc.encoder()
        .writeHeaders(ctx, stream, trailers, 0, /* endStream= */ true, ctx.newPromise()));
    ChannelFutures.ignore(
        grpc.resetStream(ctx, stream, Http2Error.NO_ERROR.code(), ctx.newPromise()));
    grpc.flush(ctx);
  }
}
