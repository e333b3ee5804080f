package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.AbstractChannel;
import io.grpc.netty.shaded.io.netty.channel.ChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelMetadata;
import io.grpc.netty.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.grpc.netty.shaded.io.netty.channel.ChannelPromise;
import io.grpc.netty.shaded.io.netty.channel.DefaultChannelConfig;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultLastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpStatusClass;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Error;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.HttpConversionUtil;
import io.quorate.client.transport.ChannelFutures;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Map;

/**
 * One HTTP/2 stream as a channel that carries a single request and its response in HTTP/1.1's
 * message objects. Netty's own stream channels need a connection handler that gRPC does not use.
 * Owned by its {@link Http2Router} and confined to the connection's event loop.
 */
final class Http2RequestChannel extends AbstractChannel {
  private static final ChannelMetadata METADATA = new ChannelMetadata(/* hasDisconnect= */ false);

  private final ChannelConfig config = new DefaultChannelConfig(this);
  private final Http2Router router;
  private final int stream;
  private boolean open = true;
  private boolean omitsBody;
  private boolean writing;
  private boolean responded;

  Http2RequestChannel(Http2Router router, int stream) {
    super(router.connection());
    this.router = router;
    this.stream = stream;
  }

  /** Passes the start of the request to the handlers. */
  void receive(Http2Headers headers, boolean last) {
    HttpRequest request;
    try {
      request = new DefaultHttpRequest(
          HttpVersion.HTTP_1_1,
          HttpMethod.valueOf(headers.method().toString()),
          headers.path().toString());
      for (Map.Entry<CharSequence, CharSequence> header : headers) {
        if (!Http2Headers.PseudoHeaderName.hasPseudoHeaderFormat(header.getKey())) {
          request.headers().add(header.getKey(), header.getValue());
        }
      }
    } catch (IllegalArgumentException e) {
      router.reset(stream, Http2Error.PROTOCOL_ERROR);
      return;
    }
    omitsBody = request.method().equals(HttpMethod.HEAD);
    pipeline().fireChannelRead(request);
    if (last) {
      receive(Unpooled.EMPTY_BUFFER, true);
    }
  }

  /** Passes a part of the request's body to the handlers. */
  void receive(ByteBuf data, boolean last) {
    pipeline()
        .fireChannelRead(last ? new DefaultLastHttpContent(data) : new DefaultHttpContent(data));
  }

  /**
   * Writes one message at a time. It stays in the buffer until it is sent, so writability follows
   * flow control.
   */
  @Override
  protected void doWrite(ChannelOutboundBuffer buffer) {
    if (writing) {
      return;
    }
    writing = true;
    ChannelFutures.ignore(send(buffer.current())
        .addListener(sent -> eventLoop().execute(() -> sent(buffer, sent.isSuccess()))));
  }

  private ChannelFuture send(Object message) {
    if (message instanceof HttpResponse response) {
      ChannelFuture head =
          router.writeHeaders(stream, HttpConversionUtil.toHttp2Headers(response, true), false);
      if (!(message instanceof HttpContent)
          || response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
        return head;
      }
    }
    responded = message instanceof LastHttpContent;
    ByteBuf body =
        omitsBody ? Unpooled.EMPTY_BUFFER : ((HttpContent) message).content().retain();
    return router.writeData(stream, body, responded);
  }

  private void sent(ChannelOutboundBuffer buffer, boolean success) {
    if (open && success) {
      writing = false;
      buffer.remove();
      unsafe().flush();
    }
    if (!success || (responded && !writing)) {
      ChannelFutures.ignore(close());
    }
  }

  @Override
  protected void doClose() {
    open = false;
    router.reset(stream, responded ? Http2Error.NO_ERROR : Http2Error.CANCEL);
  }

  @Override
  protected void doDisconnect() {
    doClose();
  }

  @Override
  protected void doBeginRead() {
    // The router passes on all data as they arrive.
  }

  @Override
  protected void doBind(SocketAddress address) throws IOException {
    throw new IOException("an HTTP/2 stream cannot be bound");
  }

  @Override
  protected AbstractUnsafe newUnsafe() {
    return new AbstractUnsafe() {
      @Override
      public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
        ChannelFutures.ignore(
            promise.setFailure(new IOException("an HTTP/2 stream cannot be connected")));
      }
    };
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return loop.equals(parent().eventLoop());
  }

  @Override
  protected SocketAddress localAddress0() {
    return parent().localAddress();
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return parent().remoteAddress();
  }

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return open;
  }

  @Override
  public boolean isActive() {
    return open;
  }

  @Override
  public ChannelMetadata metadata() {
    return METADATA;
  }
}
