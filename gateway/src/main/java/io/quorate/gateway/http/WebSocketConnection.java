package io.quorate.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.TooLongFrameException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import io.grpc.netty.shaded.io.netty.handler.timeout.IdleStateEvent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * One call over a WebSocket. Each message of the client is like the body of an HTTP request, with
 * the same limits. Its memory is reserved from its first byte until the service has taken it. The
 * connection is not read while messages wait for the service. Confined to the connection's event
 * loop.
 */
final class WebSocketConnection extends SimpleChannelInboundHandler<WebSocketFrame> {
  /** Header and mask of a client's ping or pong. */
  private static final int CONTROL_HEADER_BYTES = 6;

  /** A complete message, and the memory that is reserved for it. */
  private record Waiting(ByteString body, long reserved) {}

  private final Channel services;
  private final MethodDescriptor<Message, Object> method;
  private final HttpHeaders headers;
  private final RequestMemory memory;
  private final MemoryPool requests;
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  @SuppressWarnings("NullAway.Init") // Set in handlerAdded.
  private WebSocketWriter writer;

  @SuppressWarnings("NullAway.Init") // Set in handlerAdded.
  private JsonCall call;

  private boolean started;

  /** Memory for the message that is being received, and for the one that was sent last. */
  private long arriving;

  private long sent;

  WebSocketConnection(
      Channel services,
      MethodDescriptor<Message, Object> method,
      HttpHeaders headers,
      RequestMemory memory) {
    this.services = services;
    this.method = method;
    this.headers = headers;
    this.memory = memory;
    this.requests = memory.pool(RequestMemory.Part.CALLS);
  }

  /** Takes the places of the handler that has accepted the handshake, and of its codec. */
  void replace(ChannelHandlerContext http) {
    ChannelPipeline pipeline = http.pipeline();
    pipeline.addBefore(
        http.name(), null, new WebSocketFrameAggregator(BodyLimits.of(memory).bytes()));
    pipeline.replace(http.name(), null, this);
    pipeline.replace(HttpServerCodec.class, null, new Reserver());
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    writer = new WebSocketWriter(ctx, !method.getType().serverSendsOneMessage());
    call = new JsonCall(ctx, services, method, memory, writer);
    if (!call.takesOneRequest()) {
      started = true;
      call.open(headers, () -> sendWaiting(ctx));
    }
  }

  /** Reserves memory for the bytes of the connection before the decoder collects them. */
  private final class Reserver extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (!(message instanceof ByteBuf bytes)) {
        // The codec of HTTP has decoded bytes that were sent before the end of the handshake.
        ReferenceCountUtil.release(message);
        close(WebSocketCloseStatus.PROTOCOL_ERROR);
      } else if (!writer.isClosing() && requests.tryReserve(bytes.readableBytes())) {
        arriving += bytes.readableBytes();
        ctx.fireChannelRead(bytes);
      } else {
        bytes.release();
        close(WebSocketCloseStatus.TRY_AGAIN_LATER);
      }
    }
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, WebSocketFrame frame) {
    if (frame instanceof CloseWebSocketFrame || writer.isClosing()) {
      close(WebSocketCloseStatus.NORMAL_CLOSURE);
    } else if (frame instanceof PingWebSocketFrame || frame instanceof PongWebSocketFrame) {
      // It may arrive between the fragments of a message, whose memory stays reserved.
      long bytes = Math.min(arriving, CONTROL_HEADER_BYTES + frame.content().readableBytes());
      arriving -= bytes;
      requests.release(bytes);
      if (frame instanceof PingWebSocketFrame) {
        writer.pong(ByteBufUtil.getBytes(frame.content()));
      }
    } else {
      ByteString body = UnsafeByteOperations.unsafeWrap(ByteBufUtil.getBytes(frame.content()));
      Waiting message = new Waiting(body, arriving);
      arriving = 0;
      received(ctx, message);
    }
  }

  private void received(ChannelHandlerContext ctx, Waiting message) {
    if (!call.takesOneRequest()) {
      waiting.add(message);
      sendWaiting(ctx);
    } else if (started) {
      requests.release(message.reserved());
    } else {
      started = true;
      sent = message.reserved();
      call.run(headers, message.body());
    }
  }

  private void sendWaiting(ChannelHandlerContext ctx) {
    while (call.isReady()) {
      requests.release(sent);
      sent = 0;
      Waiting next = waiting.poll();
      if (next == null) {
        break;
      }
      sent = next.reserved();
      call.send(next.body());
    }
    ctx.channel().config().setAutoRead(waiting.isEmpty());
  }

  private void close(WebSocketCloseStatus status) {
    if (!writer.isClosing()) {
      call.cancel("the WebSocket was closed");
      writer.close(status);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      call.onWritable();
    }
  }

  /** Closes an idle connection, unless its call is running. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof IdleStateEvent && !started) {
      close(WebSocketCloseStatus.NORMAL_CLOSURE);
    } else {
      ctx.fireUserEventTriggered(event);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    call.cancel("the WebSocket client disconnected");
    requests.release(
        arriving + sent + waiting.stream().mapToLong(Waiting::reserved).sum());
    arriving = 0;
    sent = 0;
    waiting.clear();
    ctx.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof CorruptedWebSocketFrameException corrupt) {
      close(corrupt.closeStatus());
    } else if (cause instanceof TooLongFrameException) {
      close(WebSocketCloseStatus.MESSAGE_TOO_BIG);
    } else {
      close(WebSocketCloseStatus.INTERNAL_SERVER_ERROR);
    }
  }
}
