package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;

/**
 * Lets a connection keep only its incomplete frame between two reads. Netty's decoders keep the
 * buffer around that frame, which grows to a MiB. Confined to the connection's event loop.
 */
final class ReadBufferTrimmer extends ChannelInboundHandlerAdapter {
  private ReadBufferTrimmer() {}

  /** Adds a trimmer before the decoder of this context, unless it has one. */
  static void install(ChannelHandlerContext ctx, ByteToMessageDecoder decoder) {
    if (ctx.pipeline().get(ReadBufferTrimmer.class) != null) {
      return;
    }
    decoder.setCumulator(ReadBufferTrimmer::join);
    ctx.pipeline().addBefore(ctx.name(), null, new ReadBufferTrimmer());
    SslHandler tls = ctx.pipeline().get(SslHandler.class);
    if (tls != null) {
      tls.setDiscardAfterReads(1);
    }
  }

  private static ByteBuf join(ByteBufAllocator allocator, ByteBuf rest, ByteBuf next) {
    try {
      ByteBuf both = rest.isReadable()
          ? allocator
              .buffer(rest.readableBytes() + next.readableBytes())
              .writeBytes(rest)
              .writeBytes(next)
          : next.retain();
      rest.release();
      return both;
    } finally {
      next.release();
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    // The decoder joins this with its rest, in a buffer of just that size.
    ctx.fireChannelRead(Unpooled.EMPTY_BUFFER);
    ctx.fireChannelReadComplete();
  }
}
