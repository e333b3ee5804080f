package io.quorate.gateway.http;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.large.LargeMessage;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of one WebSocket. Each response is one text message. Confined to the
 * connection's event loop.
 */
final class WebSocketWriter implements ResponseWriter {
  /** Time in which a client must read the last frames. */
  private static final long CLOSE_MILLIS_MAX = 30_000;

  /** A client that is still sending would get a reset, and could lose the last frames. */
  private static final long LINGER_MILLIS = 500;

  private final ChannelHandlerContext socket;
  private final boolean streams;
  private boolean continues;
  private boolean writingPong;
  private byte @Nullable [] pendingPing;
  private boolean closing;

  WebSocketWriter(ChannelHandlerContext socket, boolean streams) {
    this.socket = socket;
    this.streams = streams;
  }

  @Override
  public void write(String json) {
    ChannelFutures.ignore(
        socket.writeAndFlush(new TextWebSocketFrame(ByteBufUtil.writeUtf8(socket.alloc(), json))));
  }

  @Override
  public CompletableFuture<Void> write(LargeMessage message, String before, String after) {
    return PartWriter.write(
        message,
        LargeJson.parts(message, before, after),
        socket.executor(),
        bytes -> writeFragment(bytes, !message.hasNext()));
  }

  private ChannelFuture writeFragment(ByteBuf bytes, boolean last) {
    if (closing) {
      bytes.release();
      return socket.newFailedFuture(new ClosedChannelException());
    }
    WebSocketFrame frame = continues
        ? new ContinuationWebSocketFrame(last, 0, bytes)
        : new TextWebSocketFrame(last, 0, bytes);
    continues = !last;
    return socket.writeAndFlush(frame);
  }

  @Override
  public void end(Status status) {
    if (!status.isOk()) {
      write((streams ? HttpErrors.line(status) : HttpErrors.body(status)).toString());
    }
    close(WebSocketCloseStatus.NORMAL_CLOSURE);
  }

  /** Answers a ping. While a pong waits for the client to read, only the latest ping is kept. */
  void pong(byte[] ping) {
    if (writingPong) {
      pendingPing = ping;
      return;
    }
    writingPong = true;
    ChannelFutures.ignore(socket
        .writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(ping)))
        .addListener(written -> {
          byte[] next = pendingPing;
          pendingPing = null;
          writingPong = false;
          if (next != null && !closing) {
            pong(next);
          }
        }));
  }

  /** Sends the last frame, and closes the connection shortly after it is written. */
  void close(WebSocketCloseStatus status) {
    if (closing) {
      return;
    }
    closing = true;
    socket.channel().config().setAutoRead(true);
    Runnable disconnect = () -> ChannelFutures.ignore(socket.close());
    Future<?> limit =
        socket.executor().schedule(disconnect, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    ChannelFutures.ignore(
        socket.writeAndFlush(new CloseWebSocketFrame(status)).addListener(written -> {
          limit.cancel(/* mayInterruptIfRunning= */ false);
          Futures.schedule(socket.executor(), disconnect, LINGER_MILLIS, TimeUnit.MILLISECONDS);
        }));
  }

  boolean isClosing() {
    return closing;
  }
}
