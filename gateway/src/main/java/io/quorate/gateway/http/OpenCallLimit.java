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
import io.quorate.memory.MemoryPool;

/**
 * Charges the objects of each open gRPC call, which are far larger than a small request. It refuses
 * a call without memory before gRPC creates them, since one read can start thousands of calls.
 * Owned by its connection and confined to its event loop.
 */
final class OpenCallLimit extends Http2FrameListenerDecorator {
  /** Estimated heap of a call that waits for its turn. */
  private static final int CALL_BYTES = 3 << 10;

  /**
   * Calls that count as a part of their connection, so that a flood does not exclude other clients.
   */
  private static final int CALLS_OF_CONNECTION = 4;

  /** The last eighth of the account is kept for connections with fewer calls. */
  private static final int FEW_CALLS = 64;

  /**
   * A refused stream stays open until its refusal is written. A client that reads none is
   * disconnected.
   */
  private static final int MAX_UNSENT_REFUSALS = 2048;

  private final Http2ConnectionHandler grpc;
  private final MemoryPool account;
  private int charged;

  private OpenCallLimit(Http2ConnectionHandler grpc, MemoryPool account) {
    super(grpc.decoder().frameListener());
    this.grpc = grpc;
    this.account = account;
  }

  static void install(Http2ConnectionHandler grpc, MemoryPool account) {
    OpenCallLimit limit = new OpenCallLimit(grpc, account);
    grpc.decoder().frameListener(limit);
    grpc.connection().addListener(new Http2ConnectionAdapter() {
      @Override
      public void onStreamClosed(Http2Stream stream) {
        limit.releaseSurplus();
      }
    });
  }

  private int chargeable() {
    return Math.max(0, grpc.connection().numActiveStreams() - CALLS_OF_CONNECTION);
  }

  private void releaseSurplus() {
    if (charged > chargeable()) {
      charged--;
      account.release(CALL_BYTES);
    }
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
    if (charged < chargeable()) {
      if (!tryCharge()) {
        refuse(ctx, stream);
        return;
      }
      charged++;
    }
    super.onHeadersRead(ctx, stream, headers, dependency, weight, exclusive, padding, last);
  }

  private boolean tryCharge() {
    if (charged >= FEW_CALLS && account.used() > account.limit() / 8 * 7) {
      account.refused();
      return false;
    }
    return account.tryReserve(CALL_BYTES);
  }

  private void refuse(ChannelHandlerContext ctx, int stream) {
    if (chargeable() - charged > MAX_UNSENT_REFUSALS) {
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
