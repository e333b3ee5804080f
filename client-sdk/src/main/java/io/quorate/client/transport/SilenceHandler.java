package io.quorate.client.transport;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.concurrent.TaskScheduler;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection when the other side sends nothing and does not respond to a ping. Its calls
 * then fail as after a reset, and the next call opens a new connection. Confined to the
 * connection's event loop.
 */
/*
 * gRPC's own keep-alive does the same, but only after 10 s or more: KeepAliveManager raises every shorter time.
 * The probe is an HTTP/2 PING like gRPC's, which every server acknowledges on its I/O thread. Every received byte
 * counts as a response, also a window update. So a large message on a slow network does not count as silence.
 */
final class SilenceHandler extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(SilenceHandler.class);

  /**
   * gRPC ignores the acknowledgement of a ping with this content. For any other ping that it did
   * not send itself it logs a warning.
   */
  private static final long PING_CONTENT = 1234;

  private final SilenceRule rule;
  private final String remote;
  private final boolean accepted;
  private final Runnable onOverdue;
  private final Runnable onSilence;
  private boolean received;
  private int silentTicks;
  private @Nullable Future<?> timer;

  /**
   * Creates a handler for one connection. It must be the first of the pipeline.
   *
   * @param onOverdue called when the response to a ping is late
   * @param onSilence called when the connection is closed because the other side does not respond
   */
  SilenceHandler(SilenceRule rule, Endpoint endpoint, Runnable onOverdue, Runnable onSilence) {
    this(rule, endpoint.toString(), /* accepted= */ false, onOverdue, onSilence);
  }

  private SilenceHandler(
      SilenceRule rule, String remote, boolean accepted, Runnable onOverdue, Runnable onSilence) {
    this.onOverdue = onOverdue;
    this.rule = rule;
    this.remote = remote;
    this.accepted = accepted;
    this.onSilence = onSilence;
  }

  /**
   * Adds a handler to a connection that a port has accepted. It acts only while the connection
   * reads HTTP/2.
   */
  static void addTo(Channel connection, SilenceRule rule) {
    String remote = String.valueOf(connection.remoteAddress());
    connection
        .pipeline()
        .addFirst(new SilenceHandler(rule, remote, /* accepted= */ true, () -> {}, () -> {}));
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    start(context);
    context.fireChannelActive();
  }

  /** A connection may move to another event loop. */
  @Override
  public void channelRegistered(ChannelHandlerContext context) {
    if (context.channel().isActive()) {
      start(context);
    }
    context.fireChannelRegistered();
  }

  @Override
  public void channelUnregistered(ChannelHandlerContext context) {
    stop();
    context.fireChannelUnregistered();
  }

  private void start(ChannelHandlerContext context) {
    stop();
    timer = TaskScheduler.every(
        context.executor(), rule.tick(), "check for a silent connection", () -> tick(context));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    received = true;
    context.fireChannelRead(bytes);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    stop();
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    stop();
  }

  private void stop() {
    Future<?> running = timer;
    timer = null;
    if (running != null) {
      running.cancel(false);
    }
  }

  private void tick(ChannelHandlerContext context) {
    if (timer == null) {
      return;
    }
    silentTicks = received || isExempt(context) ? 0 : silentTicks + 1;
    received = false;
    if (rule.isOverdue(silentTicks)) {
      onOverdue.run();
    }
    switch (rule.at(silentTicks)) {
      case PROBE -> probe(context);
      case CLOSE -> close(context);
      case NOTHING -> {}
    }
  }

  /** HTTP/1.1 has no pings, and a port has its own timeouts for it and for handshakes. */
  private boolean isExempt(ChannelHandlerContext context) {
    return accepted
        && (!context.channel().config().isAutoRead()
            || context.pipeline().context(Http2ConnectionHandler.class) == null);
  }

  private static void probe(ChannelHandlerContext context) {
    ChannelHandlerContext http2 = context.pipeline().context(Http2ConnectionHandler.class);
    // There is no HTTP/2 handler before the end of the TLS handshake, to which the other side must
    // respond as well.
    if (http2 != null) {
      Http2ConnectionHandler handler = (Http2ConnectionHandler) http2.handler();
      ChannelFutures.ignore(
          handler.encoder().writePing(http2, /* ack= */ false, PING_CONTENT, http2.newPromise()));
      http2.flush();
    }
  }

  private void close(ChannelHandlerContext context) {
    stop();
    long silence = rule.tick().toMillis() * silentTicks;
    LOG.warn(
        "connection closed, the other side does not respond: remote={} silent_ms={}",
        remote,
        silence);
    onSilence.run();
    if (!accepted) {
      // The exception passes the reason to the calls. The close alone would not.
      context.fireExceptionCaught(Status.UNAVAILABLE
          .withDescription("no response from " + remote + " for " + silence + " ms")
          .asException());
    }
    ChannelFutures.ignore(context.close());
  }
}
