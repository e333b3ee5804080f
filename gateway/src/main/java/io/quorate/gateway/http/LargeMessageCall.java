package io.quorate.gateway.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.ReadyThresholds;
import io.quorate.gateway.large.EncodedMessage;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.gateway.large.LargeMethods;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call that writes a {@link LargeMessage} to its HTTP/2 stream itself, under the stream's flow
 * control. gRPC would copy the whole message into buffers before it sends the first byte. Later
 * messages and the end of the call wait for it. Internal. Thread-safe.
 */
public final class LargeMessageCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  /** A message starts with a flag for compression and its length. */
  private static final int PREFIX_BYTES = 5;

  /** Queued bytes from which on the call is not ready: gRPC's default. */
  private static final int READY_BYTES = 32 << 10;

  private final MethodDescriptor<Q, A> method;
  private final Http2Router router;
  private final int stream;
  private volatile Runnable onReady = () -> {};

  // Guarded by this.
  @GuardedBy("this")
  private final Deque<Runnable> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private boolean writing;

  /** Writes the large message that waits until gRPC has written the messages before it. */
  @GuardedBy("this")
  private @Nullable Runnable next;

  /** Size of the messages that were passed to gRPC since it had last written everything. */
  @GuardedBy("this")
  private long queuedBytes;

  private LargeMessageCall(
      ServerCall<Q, A> call, MethodDescriptor<Q, A> method, Http2Router router, int stream) {
    super(call);
    this.method = method;
    this.router = router;
    this.stream = stream;
  }

  /**
   * Returns a service for a port of {@link HttpPort}, in which the methods of {@link LargeMethods}
   * use such calls.
   */
  public static ServerServiceDefinition enable(ServerServiceDefinition service) {
    if (!ReadyThresholds.SUPPORTED) {
      // gRPC then buffers each large message.
      return service;
    }
    return LargeMethods.replace(
        service,
        service.getMethods().stream()
            .filter(method -> LargeMethods.isLarge(method.getMethodDescriptor()))
            .<ServerMethodDefinition<?, ?>>map(LargeMessageCall::enable)
            .toList());
  }

  private static <Q, A> ServerMethodDefinition<Q, A> enable(
      ServerMethodDefinition<Q, A> definition) {
    MethodDescriptor<Q, A> method = definition.getMethodDescriptor();
    ServerCallHandler<Q, A> service = definition.getServerCallHandler();
    // gRPC fails a unary call that ends without a message of its own. On the wire both types are
    // equal.
    MethodType type =
        method.getType() == MethodType.UNARY ? MethodType.SERVER_STREAMING : method.getType();
    return ServerMethodDefinition.create(
        method.toBuilder().setType(type).build(), (call, headers) -> {
          Http2Router router = Objects.requireNonNull(call.getAttributes().get(Http2Router.KEY));
          int stream = Integer.parseInt(Objects.requireNonNull(headers.get(Http2Router.STREAM_ID)));
          return new LargeMessageCall<>(call, method, router, stream).start(service, headers);
        });
  }

  private ServerCall.Listener<Q> start(ServerCallHandler<Q, A> service, Metadata headers) {
    // gRPC then reports the call as ready only when all its messages are written.
    super.setOnReadyThreshold(1);
    ServerCall.Listener<Q> listener = Contexts.interceptCall(
        Context.current().withValue(EncodedMessage.ACCEPTED, true), this, headers, service);
    onReady = listener::onReady;
    return new SimpleForwardingServerCallListener<>(listener) {
      @Override
      public void onReady() {
        written();
      }
    };
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method;
  }

  @Override
  public synchronized boolean isReady() {
    return !writing && (queuedBytes < READY_BYTES || super.isReady());
  }

  @Override
  public synchronized void sendMessage(A message) {
    if (writing) {
      waiting.add(() -> sendMessage(message));
    } else if (message instanceof LargeMessage large) {
      begin(() -> write(
          (int) large.size(),
          () -> PartWriter.write(
              large, large::nextBytes, router.connection().eventLoop(), this::writeData)));
    } else if (message instanceof EncodedMessage encoded) {
      begin(() ->
          write(encoded.bytes().size(), () -> PartWriter.write(encoded.bytes(), this::writeData)));
    } else {
      queuedBytes += ((MessageLite) message).getSerializedSize();
      super.sendMessage(message);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (writing) {
      waiting.add(() -> close(status, trailers));
    } else {
      super.close(status, trailers);
    }
  }

  /** Called when gRPC has written all messages. */
  private void written() {
    boolean wasBlocked;
    synchronized (this) {
      wasBlocked = queuedBytes >= READY_BYTES;
      queuedBytes = super.isReady() ? 0 : queuedBytes;
      beginIfWritten();
    }
    if (wasBlocked) {
      notifyIfReady();
    }
  }

  @GuardedBy("this")
  private void begin(Runnable write) {
    writing = true;
    next = write;
    beginIfWritten();
  }

  @GuardedBy("this")
  private void beginIfWritten() {
    Runnable write = next;
    if (write != null && super.isReady()) {
      next = null;
      router.afterHeaders(stream, write);
    }
  }

  private void write(int size, Supplier<CompletableFuture<Void>> body) {
    ChannelFutures.ignore(writeData(Unpooled.buffer(PREFIX_BYTES).writeByte(0).writeInt(size)));
    Futures.onComplete(body.get(), (done, failure) -> {
      if (failure == null) {
        resume();
      } else {
        abort();
      }
    });
  }

  private ChannelFuture writeData(ByteBuf bytes) {
    return router.writeData(stream, bytes, false);
  }

  private void resume() {
    synchronized (this) {
      writing = false;
      while (!writing && !waiting.isEmpty()) {
        waiting.remove().run();
      }
    }
    notifyIfReady();
  }

  private void notifyIfReady() {
    if (isReady() && method.getType() != MethodType.UNARY) {
      onReady.run();
    }
  }

  /**
   * Ends the call after a part of a message. The client discards the part, or has cancelled the
   * call already.
   */
  private synchronized void abort() {
    waiting.clear();
    super.close(
        Status.UNAVAILABLE.withDescription("quorate: a large response could not be sent; retry"),
        new Metadata());
  }
}
