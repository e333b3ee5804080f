package io.quorate.gateway.http;

import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.gateway.large.LargeMessage;
import java.util.concurrent.CompletableFuture;

/**
 * Writes the responses of a call as one HTTP response. Each response of a stream is one line and,
 * in HTTP/1.1, one chunk: clients such as etcd3gw parse each chunk as one message. Confined to the
 * connection's event loop.
 */
final class HttpResponseWriter implements ResponseWriter {
  private static final String JSON = "application/json";

  private final ChannelHandlerContext http;
  private final boolean streams;
  private final Runnable done;
  private boolean chunked;
  private boolean complete;

  /** @param done called when the call has ended */
  HttpResponseWriter(ChannelHandlerContext http, boolean streams, Runnable done) {
    this.http = http;
    this.streams = streams;
    this.done = done;
  }

  @Override
  public void write(String json) {
    if (streams) {
      begin();
      ChannelFutures.ignore(http.writeAndFlush(new DefaultHttpContent(text(json + "\n"))));
    } else {
      whole(HttpResponseStatus.OK, json);
    }
  }

  @Override
  public CompletableFuture<Void> write(LargeMessage message, String before, String after) {
    begin();
    String end = streams ? after + "\n" : after;
    ChannelHandlerContext codec = http.pipeline().context(HttpServerCodec.class);
    if (!streams || codec == null) {
      return PartWriter.write(
          message,
          LargeJson.parts(message, before, end),
          http.executor(),
          bytes -> http.writeAndFlush(new DefaultHttpContent(bytes)));
    }
    // The codec would make a chunk of each part, so these writes start behind it.
    return PartWriter.measure(message, LargeJson.parts(message, before, end), http.executor())
        .thenCompose(size -> PartWriter.write(
            message,
            LargeJson.parts(message, Long.toHexString(size) + "\r\n" + before, end + "\r\n"),
            http.executor(),
            codec::writeAndFlush));
  }

  @Override
  public void end(Status status) {
    if (chunked) {
      if (!status.isOk()) {
        ChannelFutures.ignore(
            http.write(new DefaultHttpContent(text(HttpErrors.line(status) + "\n"))));
      }
      ChannelFutures.ignore(http.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
    } else if (!status.isOk()) {
      whole(HttpErrors.status(status), HttpErrors.body(status).toString());
    } else if (!complete) {
      whole(HttpResponseStatus.OK, "");
    }
    done.run();
  }

  private void begin() {
    if (!chunked) {
      chunked = true;
      HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      head.headers().set(HttpHeaderNames.CONTENT_TYPE, JSON);
      head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
      ChannelFutures.ignore(http.write(head));
    }
  }

  private void whole(HttpResponseStatus status, String json) {
    complete = true;
    ByteBuf body = text(json);
    FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, JSON);
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    ChannelFutures.ignore(http.writeAndFlush(response));
  }

  private ByteBuf text(String text) {
    return ByteBufUtil.writeUtf8(http.alloc(), text);
  }
}
