package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.handler.codec.ByteToMessageDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.client.transport.IoThreads;
import io.quorate.model.PlacementTraffic;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the event loop of an HTTP/2 connection by the client's first SETTINGS frame, then
 * replaces itself by gRPC's handler. That handler keeps references to its loop, so the connection
 * cannot move later. Owned by its connection and runs on its event loop.
 */
final class EventLoopSelector extends ByteToMessageDecoder {
  /** RFC 9113, 3.4. */
  private static final int PREFACE_BYTES = 24;

  private static final int SETTINGS_START = PREFACE_BYTES + Http2CodecUtil.FRAME_HEADER_LENGTH;
  private static final int SETTINGS_BYTES_MAX = 32 * Http2CodecUtil.SETTING_ENTRY_LENGTH;
  private static final long TIMEOUT_SECONDS = 30;

  private final ChannelHandler grpc;
  private final BooleanSupplier storeAccepts;
  private final Function<Channel, EventLoop> placementLoop;
  private final Optional<IoThreads> forwardingLoops;
  private ProtocolNegotiationEvent negotiated = InternalProtocolNegotiationEvent.getDefault();
  private @Nullable ScheduledFuture<?> timeout;
  private boolean selected;

  EventLoopSelector(
      ChannelHandler grpc,
      BooleanSupplier storeAccepts,
      Function<Channel, EventLoop> placementLoop,
      Optional<IoThreads> forwardingLoops) {
    this.forwardingLoops = forwardingLoops;
    this.grpc = grpc;
    this.storeAccepts = storeAccepts;
    this.placementLoop = placementLoop;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    timeout = ctx.executor()
        .schedule(
            () -> ProtocolDetector.closeNow(ctx.channel()), TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    if (timeout != null) {
      timeout.cancel(/* mayInterruptIfRunning= */ false);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ProtocolNegotiationEvent negotiation) {
      negotiated = negotiation;
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (selected || in.readableBytes() < SETTINGS_START) {
      return;
    }
    int length =
        Math.min(in.getUnsignedMedium(in.readerIndex() + PREFACE_BYTES), SETTINGS_BYTES_MAX);
    if (in.readableBytes() < SETTINGS_START + length) {
      return;
    }
    selected = true;
    int window = initialWindow(in.slice(in.readerIndex() + SETTINGS_START, length));
    if (window == PlacementTraffic.WINDOW_BYTES) {
      move(ctx, placementLoop.apply(ctx.channel()));
    } else if (window == PlacementTraffic.FORWARDING_WINDOW_BYTES && forwardingLoops.isPresent()) {
      move(ctx, forwardingLoops.get().next());
    } else if (storeAccepts.getAsBoolean()) {
      serve(ctx);
    } else {
      in.skipBytes(in.readableBytes());
      ProtocolDetector.closeNow(ctx.channel());
    }
  }

  /** Returns 0 if the settings have no window. */
  private static int initialWindow(ByteBuf settings) {
    while (settings.isReadable(Http2CodecUtil.SETTING_ENTRY_LENGTH)) {
      char name = settings.readChar();
      int value = settings.readInt();
      if (name == Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE) {
        return value;
      }
    }
    return 0;
  }

  private void move(ChannelHandlerContext ctx, EventLoop target) {
    Channel connection = ctx.channel();
    ChannelFutures.ignore(connection.deregister().addListener(left -> {
      if (!connection.isOpen()) {
        return;
      }
      ChannelFutures.ignore(target.register(connection).addListener(arrived -> {
        if (arrived.isSuccess()) {
          // A new task, so that the registration has passed the pipeline.
          target.execute(() -> serve(ctx));
        } else {
          ProtocolDetector.closeNow(connection);
        }
      }));
    }));
  }

  /** The bytes received so far are passed to gRPC's handler when this one is removed. */
  private void serve(ChannelHandlerContext ctx) {
    if (ctx.isRemoved()) {
      return;
    }
    ctx.pipeline().addAfter(ctx.name(), null, grpc);
    ctx.fireUserEventTriggered(negotiated);
    ctx.pipeline().remove(this);
  }
}
