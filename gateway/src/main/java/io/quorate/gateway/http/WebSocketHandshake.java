package io.quorate.gateway.http;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.EmptyHttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObjectAggregator;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.Cookie;
import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.grpc.netty.shaded.io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.quorate.client.transport.ChannelFutures;
import java.util.Optional;

/** Changes an HTTP/1.1 connection to WebSocket (RFC 6455), as etcd's gateway does. Immutable. */
final class WebSocketHandshake extends WebSocketServerHandshaker13 {
  /** Browsers cannot set headers. They offer this subprotocol, and their token as a second one. */
  private static final String BEARER = "Bearer";

  private static final String TOKEN_COOKIE = "token";
  private static final String VERSION = "13";

  WebSocketHandshake(BodyLimits limits) {
    super(
        "",
        BEARER,
        WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(limits.bytes())
            .closeOnProtocolViolation(false)
            .build());
  }

  static boolean isRequested(ChannelHandlerContext ctx, HttpHeaders headers) {
    return ctx.pipeline().get(HttpServerCodec.class) != null
        && headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
        && headers.contains(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
  }

  /** Returns why the request cannot be accepted. */
  static Optional<String> fault(HttpHeaders headers) {
    return VERSION.equals(headers.get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))
            && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
        ? Optional.empty()
        : Optional.of(
            "a WebSocket needs the headers Sec-WebSocket-Key and Sec-WebSocket-Version: 13");
  }

  /**
   * Responds to the request, and adds the codec of WebSocket after that of HTTP. The inherited
   * {@code handshake} would write from the end of the pipeline, where gRPC holds writes back.
   */
  void accept(ChannelHandlerContext ctx, HttpHeaders headers) {
    ChannelFutures.ignore(ctx.writeAndFlush(newHandshakeResponse(
        new DefaultFullHttpRequest(
            HttpVersion.HTTP_1_1,
            HttpMethod.GET,
            "/",
            Unpooled.EMPTY_BUFFER,
            headers,
            EmptyHttpHeaders.INSTANCE),
        EmptyHttpHeaders.INSTANCE)));
    ChannelPipeline pipeline = ctx.pipeline();
    String codec = pipeline.context(HttpServerCodec.class).name();
    pipeline.addAfter(codec, null, newWebsocketDecoder());
    pipeline.addAfter(codec, null, newWebSocketEncoder());
    pipeline.remove(HttpObjectAggregator.class);
  }

  /** Returns the headers of the call, with a token from the subprotocols or the cookie. */
  static HttpHeaders callHeaders(HttpHeaders headers) {
    HttpHeaders ofCall = headers.copy();
    String[] offered =
        String.join(",", headers.getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL)).split(",", -1);
    if (offered.length > 1 && offered[0].strip().equals(BEARER)) {
      ofCall.set(HttpHeaderNames.AUTHORIZATION, offered[1].strip());
    } else if (!headers.contains(HttpHeaderNames.AUTHORIZATION) && isSameOrigin(headers)) {
      ServerCookieDecoder.LAX.decodeAll(headers.get(HttpHeaderNames.COOKIE, "")).stream()
          .filter(cookie -> cookie.name().equals(TOKEN_COOKIE))
          .map(Cookie::value)
          .findFirst()
          .ifPresent(token -> ofCall.set(HttpHeaderNames.AUTHORIZATION, token));
    }
    return ofCall;
  }

  /** A browser also sends the cookie for a page of another site, which must not act as the user. */
  private static boolean isSameOrigin(HttpHeaders headers) {
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    return origin == null || origin.endsWith("://" + headers.get(HttpHeaderNames.HOST));
  }
}
