package io.quorate.gateway.http;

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
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryPool;
import io.quorate.memory.RequestMemory;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One method call by JSON, with grpc-gateway's format as in etcd. Field names are those of the
 * .proto files, bytes are base64, 64-bit numbers are strings, and fields with default values are
 * omitted. Each response of a stream has the form {@code {"result": …}}. Owned by its connection
 * and runs on its event loop.
 */
final class JsonCall {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  private static final String RESULT_START = "{\"result\":";
  private static final String RESULT_END = "}";

  private final ChannelHandlerContext http;
  private final Channel services;
  private final MethodDescriptor<Message, Object> method;
  private final int maxValues;

  /** Counts a response until it is converted to text. */
  private final MemoryPool responses;

  private final ResponseWriter writer;
  private @Nullable ClientCall<Message, Object> call;
  private @Nullable Object single;
  /** Whether a large response is being written, and the status that has arrived meanwhile. */
  private boolean writingLarge;

  private @Nullable Status pendingStatus;
  private boolean awaitingDemand;
  private boolean over;

  JsonCall(
      ChannelHandlerContext http,
      Channel services,
      MethodDescriptor<Message, Object> method,
      RequestMemory memory,
      ResponseWriter writer) {
    this.http = http;
    this.services = services;
    this.method = method;
    this.maxValues = BodyLimits.of(memory).values();
    this.responses = memory.pool(RequestMemory.Part.RESPONSES);
    this.writer = writer;
  }

  private boolean streams() {
    return !method.getType().serverSendsOneMessage();
  }

  boolean takesOneRequest() {
    return method.getType().clientSendsOneMessage();
  }

  /** Calls the method with the requests in a body, and no others. */
  void run(HttpHeaders headers, ByteString body) {
    List<Message> requests = read(body);
    if (!over) {
      open(headers, () -> {});
    }
    if (call != null) {
      requests.forEach(call::sendMessage);
      call.halfClose();
    }
  }

  /**
   * Calls the method without a request yet.
   *
   * @param onReady called when {@link #isReady} may have become true
   */
  void open(HttpHeaders sent, Runnable onReady) {
    RequestMetadata headers;
    try {
      headers = RequestMetadata.of(sent);
    } catch (IllegalArgumentException unreadable) {
      refuse(unreadable);
      return;
    }
    CallOptions options = headers
        .timeout()
        .map(time -> CallOptions.DEFAULT.withDeadlineAfter(time.toNanos(), TimeUnit.NANOSECONDS))
        .orElse(CallOptions.DEFAULT);
    headers.metadata().put(ClientConnection.JSON_ACCOUNT, ConnectionAccount.of(http.channel()));
    ClientCall<Message, Object> started = services.newCall(method, options);
    call = started;
    started.start(new Listener(onReady), headers.metadata());
    started.request(streams() ? 1 : 2);
  }

  /** Returns whether the service has taken all requests, and waits for another. */
  boolean isReady() {
    return call != null && !over && pendingStatus == null && call.isReady();
  }

  /** Sends further requests of an open call. */
  void send(ByteString body) {
    read(body).forEach(Objects.requireNonNull(call)::sendMessage);
  }

  /** Ends the call and returns no request if one of them is invalid. */
  private List<Message> read(ByteString body) {
    var marshaller = (PrototypeMarshaller<Message>) method.getRequestMarshaller();
    Message prototype = Objects.requireNonNull(marshaller.getMessagePrototype());
    try {
      return takesOneRequest()
          ? List.of(JsonRequests.first(body, prototype, maxValues))
          : JsonRequests.all(body, prototype, maxValues);
    } catch (IllegalArgumentException unreadable) {
      refuse(unreadable);
      return List.of();
    }
  }

  private void refuse(IllegalArgumentException unreadable) {
    finish(Status.INVALID_ARGUMENT.withDescription(unreadable.getMessage()));
    if (call != null) {
      call.cancel("a request is invalid", null);
    }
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
    private final Runnable onReady;
    private long unconverted;

    Listener(Runnable onReady) {
      this.onReady = onReady;
    }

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
    public void onReady() {
      if (!takesOneRequest()) {
        http.executor().execute(onReady);
      }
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
    } else if (!streams()) {
      single = message;
    } else if (message instanceof LargeMessage large) {
      writeLarge(large, RESULT_START, RESULT_END);
    } else {
      writer.write(RESULT_START + print((Message) message) + RESULT_END);
      requestNext();
    }
  }

  private void requestNext() {
    if (http.channel().isWritable() && call != null) {
      call.request(1);
    } else {
      awaitingDemand = true;
    }
  }

  private void writeLarge(LargeMessage message, String before, String after) {
    writingLarge = true;
    Futures.onComplete(
        writer.write(message, before, after), (written, failure) -> wroteLarge(failure));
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

  private void finish(Status status) {
    if (over) {
      return;
    }
    Object response = single;
    single = null;
    if (response instanceof LargeMessage large) {
      if (status.isOk()) {
        writeLarge(large, "", "");
      } else {
        large.close();
      }
    } else if (response != null && status.isOk()) {
      writer.write(print((Message) response));
    }
    if (writingLarge) {
      pendingStatus = Objects.requireNonNullElse(pendingStatus, status);
    } else {
      over = true;
      writer.end(status);
    }
  }

  static String print(Message message) {
    try {
      return PRINTER.print(message);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }
}
