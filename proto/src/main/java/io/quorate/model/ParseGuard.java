package io.quorate.model;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.quorate.api.Internal;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request that would become too many objects, before it is parsed. Stateless.
 *
 * @hidden
 */
@Internal
public final class ParseGuard {
  /**
   * Enough for a transaction with the most operations that can be configured, in all three lists.
   */
  static final int OBJECTS_MAX = 200_000;

  /** Each object takes at least two bytes. */
  private static final int UNCHECKED_BYTES = 2 * OBJECTS_MAX;

  /** A client of etcd's API can exceed the limit only with a transaction. */
  private static final Status TOO_MANY =
      Status.INVALID_ARGUMENT.withDescription("etcdserver: too many operations in txn request");

  private ParseGuard() {}

  /**
   * Returns the service with the guard, which precedes its interceptors.
   *
   * @param exempt methods that only the processes of the cluster may call
   */
  public static ServerServiceDefinition of(
      ServerServiceDefinition service, Predicate<MethodDescriptor<?, ?>> exempt) {
    ServerServiceDefinition.Builder guarded =
        ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    service.getMethods().forEach(method -> guarded.addMethod(of(method, exempt)));
    return guarded.build();
  }

  private static <Q, A> ServerMethodDefinition<Q, A> of(
      ServerMethodDefinition<Q, A> definition, Predicate<MethodDescriptor<?, ?>> exempt) {
    MethodDescriptor<Q, A> method = definition.getMethodDescriptor();
    if (exempt.test(method)
        || !(method.getRequestMarshaller() instanceof PrototypeMarshaller<Q> parser)
        || !(parser.getMessagePrototype() instanceof Message prototype)) {
      return definition;
    }
    boolean unary = method.getType().clientSendsOneMessage();
    Checking<Q> checking = new Checking<>(
        parser,
        prototype,
        parser.getMessageClass().cast(prototype.newBuilderForType().build()),
        unary);
    return ServerMethodDefinition.create(
        method.toBuilder(checking, method.getResponseMarshaller()).build(),
        unary
            ? (call, headers) -> new Refusing<>(
                call,
                checking.refused(),
                definition.getServerCallHandler().startCall(call, headers))
            : definition.getServerCallHandler());
  }

  /**
   * gRPC answers an exception of a marshaller with UNKNOWN. That suits only a stream, whose service
   * may be writing.
   *
   * @param refused stands for a refused request of a unary call
   */
  private record Checking<Q>(
      PrototypeMarshaller<Q> parser, Message prototype, Q refused, boolean unary)
      implements PrototypeMarshaller<Q> {
    @Override
    public Q parse(InputStream stream) {
      try {
        if (stream instanceof KnownLength && stream.available() <= UNCHECKED_BYTES) {
          return parser.parse(stream);
        }
        // The transport limits the length.
        byte[] bytes = stream instanceof KnownLength ? readFully(stream) : stream.readAllBytes();
        if (MessageObjects.count(bytes, prototype.getDescriptorForType(), OBJECTS_MAX)
            <= OBJECTS_MAX) {
          return getMessageClass().cast(prototype.getParserForType().parseFrom(bytes));
        }
      } catch (IOException e) {
        throw Status.INTERNAL
            .withDescription("Invalid protobuf byte sequence")
            .withCause(e)
            .asRuntimeException();
      }
      if (!unary) {
        throw TOO_MANY.asRuntimeException();
      }
      return refused;
    }

    private static byte[] readFully(InputStream stream) throws IOException {
      byte[] bytes = new byte[stream.available()];
      new DataInputStream(stream).readFully(bytes);
      return bytes;
    }

    @Override
    public InputStream stream(Q request) {
      return parser.stream(request);
    }

    @Override
    public Class<Q> getMessageClass() {
      return parser.getMessageClass();
    }

    @Override
    public @Nullable Q getMessagePrototype() {
      return parser.getMessagePrototype();
    }
  }

  private static final class Refusing<Q> extends SimpleForwardingServerCallListener<Q> {
    private final ServerCall<Q, ?> call;
    private final Q refused;
    private boolean closed;

    Refusing(ServerCall<Q, ?> call, Q refused, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
      this.refused = refused;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // An empty request equals the refused one.
    public void onMessage(Q message) {
      if (message == refused) {
        closed = true;
        call.close(TOO_MANY, new Metadata());
      } else {
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!closed) {
        super.onHalfClose();
      }
    }
  }
}
