package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Connection;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2LocalFlowController;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Stream;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.State;

/**
 * Puts an {@link InboundStream} between the DATA frames of each call and gRPC. Owned by its
 * connection and confined to its event loop.
 */
final class InboundStreams extends Http2FrameListenerDecorator {
  /** Four times the largest request. gRPC refuses longer messages by their prefix. */
  private static final int MAX_WINDOW_BYTES = 4 * RequestMemory.MAX_REQUEST_BYTES;

  private final Http2ConnectionHandler grpc;
  private final ConnectionAccount account;
  private final MemoryPool spooled;
  private final Http2Connection.PropertyKey key;

  private InboundStreams(Http2ConnectionHandler grpc, ConnectionAccount account) {
    super(grpc.decoder().frameListener());
    this.grpc = grpc;
    this.account = account;
    MemoryPool all = account.memory().pool(State.SPOOLED_MESSAGES);
    this.spooled = all.child(all.name(), all.limit() / 2);
    this.key = grpc.connection().newKey();
  }

  static void install(Http2ConnectionHandler grpc, ConnectionAccount account) {
    InboundStreams streams = new InboundStreams(grpc, account);
    grpc.decoder().frameListener(streams);
    grpc.connection().addListener(new Http2ConnectionAdapter() {
      @Override
      public void onStreamClosed(Http2Stream stream) {
        InboundStream inbound = stream.getProperty(streams.key);
        if (inbound != null) {
          inbound.close();
        }
      }
    });
  }

  @Override
  public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean last)
      throws Http2Exception {
    Http2Stream stream = grpc.connection().stream(id);
    InboundStream inbound = stream.getProperty(key);
    if (inbound == null) {
      if (last) {
        return super.onDataRead(ctx, id, data, padding, last);
      }
      inbound =
          new InboundStream(new GrpcStream(ctx, stream), ctx.executor(), account.memory(), spooled);
      stream.setProperty(key, inbound);
      ReadBufferTrimmer.install(ctx, grpc);
    }
    inbound.receive(data, last);
    // gRPC returns the other bytes to the flow control when it has read them.
    return padding;
  }

  private final class GrpcStream implements InboundStream.Transport {
    private final ChannelHandlerContext ctx;
    private final Http2Stream stream;

    GrpcStream(ChannelHandlerContext ctx, Http2Stream stream) {
      this.ctx = ctx;
      this.stream = stream;
    }

    @Override
    public ByteBuf allocate(int bytes) {
      return ctx.alloc().directBuffer(bytes);
    }

    @Override
    public void deliver(ByteBuf data, boolean last) {
      try {
        listener.onDataRead(ctx, stream.id(), data, 0, last);
      } catch (Http2Exception e) {
        fail(e);
      }
    }

    @Override
    public int unconsumedBytes() {
      return grpc.decoder().flowController().unconsumedBytes(stream);
    }

    /** Netty renews a window when half of it is read, so only the other half is certain. */
    @Override
    public void widenWindow(long messageBytes) {
      Http2LocalFlowController windows = grpc.decoder().flowController();
      int missing =
          (int) Math.min(MAX_WINDOW_BYTES, 2 * messageBytes) - windows.initialWindowSize(stream);
      try {
        if (missing > 0) {
          windows.incrementWindowSize(stream, missing);
          grpc.flush(ctx);
        }
      } catch (Http2Exception e) {
        fail(e);
      }
    }

    @Override
    public void refuse() {
      try {
        listener.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
      } catch (Http2Exception e) {
        fail(e);
      }
      ChannelFutures.ignore(grpc.resetStream(
          ctx, stream.id(), Http2Error.ENHANCE_YOUR_CALM.code(), ctx.newPromise()));
      grpc.flush(ctx);
    }

    private void fail(Http2Exception cause) {
      grpc.onError(ctx, /* outbound= */ false, cause);
    }

    @Override
    public void disconnect() {
      ProtocolDetector.closeNow(ctx.channel());
    }
  }
}
