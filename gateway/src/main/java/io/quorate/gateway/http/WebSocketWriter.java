package io.quorate.gateway.http;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.gateway.large.LargeMessage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes the frames of one WebSocket. Each response is one text message. Confined to the
 * connection's event loop.
 */
final class WebSocketWriter implements ResponseWriter {
  /** Time in which a client must read the last frames. */
  private static final int CLOSE_SECONDS_MAX = 30;

  private final ChannelHandlerContext socket;
  private final boolean streams;
  private boolean continues;
  private boolean writingPong;
  private byte @Nullable [] unansweredPing;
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
        bytes -> socket.writeAndFlush(fragment(bytes, !message.hasNext())));
  }

  private WebSocketFrame fragment(ByteBuf bytes, boolean last) {
    WebSocketFrame frame = continues
        ? new ContinuationWebSocketFrame(last, 0, bytes)
        : new TextWebSocketFrame(last, 0, bytes);
    continues = !last;
    return frame;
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
      unansweredPing = ping;
      return;
    }
    writingPong = true;
    ChannelFutures.ignore(socket
        .writeAndFlush(new PongWebSocketFrame(Unpooled.wrappedBuffer(ping)))
        .addListener(written -> {
          byte[] next = unansweredPing;
          unansweredPing = null;
          writingPong = false;
          if (next != null && !closing) {
            pong(next);
          }
        }));
  }

  /** Sends the last frame, and closes the connection when it is written. */
  void close(WebSocketCloseStatus status) {
    if (closing) {
      return;
    }
    closing = true;
    var limit = socket
        .executor()
        .schedule(() -> ChannelFutures.ignore(socket.close()), CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    ChannelFutures.ignore(
        socket.writeAndFlush(new CloseWebSocketFrame(status)).addListener(written -> {
          limit.cancel(/* mayInterruptIfRunning= */ false);
          ChannelFutures.ignore(socket.close());
        }));
  }

  boolean isClosing() {
    return closing;
  }
}
