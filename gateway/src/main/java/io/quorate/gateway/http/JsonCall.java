package io.quorate.gateway.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufUtil;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.MessagePart;
import io.quorate.memory.MemoryPool;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One method call by JSON, with grpc-gateway's format as in etcd. Field names are those of the
 * .proto files, bytes are base64, 64-bit numbers are strings, and fields with default values are
 * omitted. A stream consists of lines {@code {"result": …}}. Owned by its {@link HttpConnection}
 * and runs on its event loop.
 */
final class JsonCall {
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private static final String RESULT_START = "{\"result\":";
  private static final String RESULT_END = "}\n";

  private final ChannelHandlerContext http;
  private final MethodDescriptor<Message, Object> method;
  private final MemoryPool responses;
  private final Runnable done;
  private @Nullable ClientCall<Message, Object> call;
  private @Nullable Object single;
  /** Whether a large response is being written, and the status that has arrived meanwhile. */
  private boolean writingLarge;

  private @Nullable Status pendingStatus;
  private boolean started;
  private boolean awaitingDemand;
  private boolean over;

  /**
   * Creates a call.
   *
   * @param responses counts a response until it is converted to text
   * @param done called when the response is written
   */
  JsonCall(
      ChannelHandlerContext http,
      MethodDescriptor<Message, Object> method,
      MemoryPool responses,
      Runnable done) {
    this.responses = responses;
    this.http = http;
    this.method = method;
    this.done = done;
  }

  private boolean streams() {
    return !method.getType().serverSendsOneMessage();
  }

  /**
   * Calls the method.
   *
   * @param sent headers of the request
   * @param body one JSON message, or empty for an empty message; if the method accepts a stream,
   *     several messages in a row
   */
  void start(Channel services, HttpHeaders sent, String body, int maxValues) {
    List<Message> requests;
    RequestMetadata headers;
    try {
      headers = RequestMetadata.of(sent);
      requests = read(body, maxValues);
    } catch (InvalidProtocolBufferException
        | JsonParseException
        | IllegalArgumentException unreadable) {
      finish(Status.INVALID_ARGUMENT.withDescription(String.valueOf(unreadable.getMessage())));
      return;
    }
    CallOptions options = headers
        .timeout()
        .map(time -> CallOptions.DEFAULT.withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS))
        .orElse(CallOptions.DEFAULT);
    ClientCall<Message, Object> started = services.newCall(method, options);
    call = started;
    started.start(new Listener(), headers.metadata());
    started.request(streams() ? 1 : 2);
    requests.forEach(started::sendMessage);
    started.halfClose();
  }

  private List<Message> read(String body, int maxValues) throws InvalidProtocolBufferException {
    List<Message> requests = new ArrayList<>();
    if (countValues(body) > maxValues) {
      throw new JsonParseException("more than " + maxValues + " values in the body");
    }
    // The parser reports an empty body as a truncated value.
    JsonStreamParser values = new JsonStreamParser(body.isBlank() ? "null" : body);
    while (values.hasNext()) {
      JsonElement value = values.next();
      if (value.isJsonNull()) {
        continue;
      }
      Message.Builder request = prototype().newBuilderForType();
      Base64Fields.check(value, request.getDescriptorForType());
      PARSER.merge(value.toString(), request);
      requests.add(request.build());
    }
    boolean one = method.getType().clientSendsOneMessage();
    if (one && requests.isEmpty()) {
      requests.add(prototype());
    }
    if (one && requests.size() > 1) {
      throw new JsonParseException("more than one request in the body");
    }
    return requests;
  }

  /**
   * Counts the values inside objects and arrays: each that is not empty has one more than commas.
   */
  private static int countValues(String body) {
    int values = 0;
    boolean isQuoted = false;
    boolean isOpened = false;
    for (int i = 0; i < body.length(); i++) {
      char c = body.charAt(i);
      if (isQuoted) {
        isQuoted = c != '"';
        i += c == '\\' ? 1 : 0;
      } else if (!Character.isWhitespace(c)) {
        boolean isFirst = isOpened && c != ']' && c != '}';
        values += isFirst || c == ',' ? 1 : 0;
        isOpened = c == '[' || c == '{';
        isQuoted = c == '"';
      }
    }
    return values;
  }

  private Message prototype() {
    var marshaller = (PrototypeMarshaller<Message>) method.getRequestMarshaller();
    return Objects.requireNonNull(marshaller.getMessagePrototype());
  }

  /** Continues when the connection is writable again. */
  void onWritable() {

    if (awaitingDemand && call != null) {
      awaitingDemand = false;
      call.request(1);
    }
  }

  void cancel(String reason) {
    over = true;
    if (single instanceof LargeMessage large) {
      large.close();
    }
    if (call != null) {
      call.cancel(reason, null);
    }
  }

  /** Passes responses from the service's threads to the connection's event loop. */
  private final class Listener extends ClientCall.Listener<Object> {
    private long unconverted;

    @Override
    public void onMessage(Object message) {
      // The service releases the memory of a unary call before the event loop has converted its
      // response.
      if (!streams() && message instanceof Message small) {
        unconverted = small.getSerializedSize();
        responses.add(unconverted);
      }
      http.executor().execute(() -> received(message));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      long bytes = unconverted;
      http.executor().execute(() -> {
        try {
          finish(status);
        } finally {
          responses.release(bytes);
        }
      });
    }
  }

  private void received(Object message) {
    if (over) {
      if (message instanceof LargeMessage large) {
        large.close();
      }
      return;
    }
    if (!streams()) {
      single = message;
      return;
    }
    if (message instanceof LargeMessage large) {
      writeLarge(large, RESULT_START, RESULT_END);
      return;
    }
    begin();
    ChannelFutures.ignore(http.writeAndFlush(
        new DefaultHttpContent(text(RESULT_START + print((Message) message) + RESULT_END))));
    requestNext();
  }

  private void requestNext() {
    if (http.channel().isWritable() && call != null) {
      call.request(1);
    } else {
      awaitingDemand = true;
    }
  }

  /** Writes a large response between two texts. The complete text is never in memory. */
  private void writeLarge(LargeMessage message, String before, String after) {
    begin();
    writingLarge = true;
    if (!before.isEmpty()) {
      ChannelFutures.ignore(http.write(new DefaultHttpContent(text(before))));
    }
    LargeJson json = new LargeJson();
    Supplier<ByteString> next = () -> {
      List<MessagePart> parts = message.next();
      boolean last = !message.hasNext();
      return ByteString.copyFromUtf8(json.text(parts, last) + (last ? after : ""));
    };
    Futures.onComplete(
        PartWriter.write(
            message,
            next,
            http.executor(),
            bytes -> http.writeAndFlush(new DefaultHttpContent(bytes))),
        (written, failure) -> wroteLarge(failure));
  }

  private void wroteLarge(@Nullable Throwable failure) {
    writingLarge = false;
    if (failure != null) {
      // Only the end of the connection tells the client that the text is incomplete.
      ChannelFutures.ignore(http.close());
    } else if (pendingStatus != null) {
      finish(pendingStatus);
    } else {
      requestNext();
    }
  }

  private void begin() {
    if (!started) {
      started = true;
      HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
      head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
      ChannelFutures.ignore(http.write(head));
    }
  }

  private void finish(Status status) {
    if (over) {
      return;
    }
    if (single instanceof LargeMessage large) {
      single = null;
      if (status.isOk()) {
        writeLarge(large, "", "");
      } else {
        large.close();
      }
    }
    if (writingLarge) {
      pendingStatus = status;
      return;
    }
    over = true;

    if (started) {
      if (!status.isOk()) {
        ChannelFutures.ignore(
            http.write(new DefaultHttpContent(text(HttpErrors.line(status) + "\n"))));
      }
      ChannelFutures.ignore(http.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
    } else if (!status.isOk()) {
      whole(HttpErrors.status(status), HttpErrors.body(status).toString());
    } else {
      whole(HttpResponseStatus.OK, single == null ? "" : print((Message) single));
      single = null;
    }
    done.run();
  }

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private void whole(HttpResponseStatus status, String json) {
    ByteBuf body = text(json);
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
    response.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
    response.headers().setInt(HttpHeaderNames.CONTENT_LENGTH, body.readableBytes());
    ChannelFutures.ignore(http.writeAndFlush(response));
  }

  private ByteBuf text(String text) {
    return ByteBufUtil.writeUtf8(http.alloc(), text);
  }
}
