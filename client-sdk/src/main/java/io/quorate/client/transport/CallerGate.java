package io.quorate.client.transport;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back a connection after its handshake until its caller is accepted, then removes itself.
 * The connection does not read meanwhile. Owned by its connection and runs on its event loop.
 */
final class CallerGate extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(CallerGate.class);
  private static final RepeatedFailureLog HANDSHAKES =
      new RepeatedFailureLog("TLS handshake failed", LOG::warn);

  private final Function<Channel, CompletableFuture<Optional<String>>> check;
  private final Deque<Object> received = new ArrayDeque<>();

  /**
   * @param check completes in bounded time with the reason for a refusal; empty if there is none
   */
  CallerGate(Function<Channel, CompletableFuture<Optional<String>>> check) {
    this.check = check;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    // Other failures are those of probes, which send no TLS or only open a connection.
    if (event instanceof SslHandshakeCompletionEvent failed
        && failed.cause() instanceof SSLHandshakeException cause) {
      HANDSHAKES.failed("remote=" + ctx.channel().remoteAddress() + " local="
          + ctx.channel().localAddress() + " cause=" + ConnectionHints.ofHandshake(cause));
    }
    if (!(event instanceof SslHandshakeCompletionEvent handshake) || !handshake.isSuccess()) {
      ctx.fireUserEventTriggered(event);
      return;
    }
    CompletableFuture<Optional<String>> refusal = check.apply(ctx.channel());
    if (refusal.isDone()) {
      decide(ctx, handshake, refusal.join());
      return;
    }
    ctx.channel().config().setAutoRead(false);
    Futures.onComplete(
        refusal,
        ctx.executor(),
        (found, failure) ->
            decide(ctx, handshake, failure == null ? found : Optional.of(failure.toString())));
  }

  private void decide(ChannelHandlerContext ctx, Object handshake, Optional<String> refusal) {
    if (ctx.isRemoved()) {
      return;
    }
    if (refusal.isPresent()) {
      LOG.warn(
          "connection refused: remote={} local={} cause={}",
          ctx.channel().remoteAddress(),
          ctx.channel().localAddress(),
          refusal.get());
      ChannelFutures.ignore(ctx.close());
      return;
    }
    ctx.fireUserEventTriggered(handshake);
    while (!received.isEmpty()) {
      ctx.fireChannelRead(received.pop());
    }
    ctx.fireChannelReadComplete();
    ctx.channel().config().setAutoRead(true);
    ctx.pipeline().remove(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object data) {
    received.add(data);
  }

  /** A later decoder would request more data. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {}

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    received.forEach(ReferenceCountUtil::release);
    received.clear();
  }
}
