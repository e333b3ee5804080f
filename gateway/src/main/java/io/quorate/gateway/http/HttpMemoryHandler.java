package io.quorate.gateway.http;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufHolder;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelDuplexHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpStatusClass;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.memory.UnreadResponseTimeout;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory of the bodies of one HTTP connection: requests from their first byte
 * until the response, responses and WebSocket frames until they are written. On a shared port they
 * are charged to the connection's tenant, as soon as it has one. Owned by its connection and runs
 * on its event loop.
 */
final class HttpMemoryHandler extends ChannelDuplexHandler {
  private record Charge(MemoryPool account, long bytes) {
    void release() {
      account.release(bytes);
    }
  }

  private final RequestMemory ofPort;
  /** The requests without a response, in their order. */
  private final Deque<Charge> pendingRequests = new ArrayDeque<>();
  /** Account and size of the request that is being received. */
  private MemoryPool requests;

  private long arriving;

  private boolean refused;
  private @Nullable UnreadResponseTimeout unread;

  HttpMemoryHandler(RequestMemory memory) {
    this.ofPort = memory;
    this.requests = memory.pool(Part.CALLS);
  }

  private RequestMemory memory(ChannelHandlerContext ctx) {
    return ConnectionAccount.of(ctx.channel())
        .flatMap(ConnectionAccount::tenant)
        .orElse(ofPort);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (message instanceof HttpContent content && !refused) {
      int bytes = content.content().readableBytes();
      if (arriving == 0) {
        requests = memory(ctx).pool(Part.CALLS);
      }
      if (requests.tryReserve(bytes)) {
        arriving += bytes;
      } else {
        refuse(ctx);
      }
    }
    if (refused) {
      ReferenceCountUtil.release(message);
      return;
    }
    if (message instanceof LastHttpContent) {
      pendingRequests.add(new Charge(requests, arriving));
      arriving = 0;
    }
    ctx.fireChannelRead(message);
  }

  private void refuse(ChannelHandlerContext ctx) {
    refused = true;
    Status why = Status.RESOURCE_EXHAUSTED.withDescription(requests.exhausted().getMessage());
    var body = ByteBufUtil.writeUtf8(ctx.alloc(), HttpErrors.body(why).toString());
    var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpErrors.status(why), body);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    ChannelFutures.ignore(ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE));
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    ChannelPromise written = promise;
    if (message instanceof ByteBufHolder content && content.content().isReadable()) {
      int bytes = content.content().readableBytes();
      MemoryPool responseMemory = memory(ctx).pool(Part.RESPONSES);
      responseMemory.add(bytes);
      written = promise.unvoid();
      ChannelFutures.ignore(written.addListener(done -> responseMemory.release(bytes)));
    }
    boolean informs = message instanceof HttpResponse response
        && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
    if (message instanceof LastHttpContent && !informs && !pendingRequests.isEmpty()) {
      pendingRequests.remove().release();
    }
    ChannelFutures.ignore(ctx.write(message, written));
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (unread != null) {
      unread.close();
      unread = null;
    }
    if (!ctx.channel().isWritable()) {
      RequestMemory memory = memory(ctx);
      unread = UnreadResponseTimeout.start(
          0,
          memory.maxWait(),
          () -> memory.pool(Part.RESPONSES).isContended()
              || memory.pool(Part.RANGES).isContended(),
          () -> {
            ChannelFutures.ignore(ctx.close());
          });
    }
    ctx.fireChannelWritabilityChanged();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (unread != null) {
      unread.close();
    }
    pendingRequests.forEach(Charge::release);
    pendingRequests.clear();
    requests.release(arriving);
    arriving = 0;
    ctx.fireChannelInactive();
  }
}
