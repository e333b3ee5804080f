package io.quorate.gateway.large;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lets methods of etcd's API respond with a {@link LargeMessage} in place of their generated
 * message. Clients see no difference. Stateless.
 */
public final class LargeMethods {
  private LargeMethods() {}

  /** Returns a method whose responses are its generated messages or large ones. */
  public static <Q, A> MethodDescriptor<Q, Object> of(MethodDescriptor<Q, A> method) {
    return method.toBuilder(
            method.getRequestMarshaller(), new Responses<>(method.getResponseMarshaller()))
        .build();
  }

  /** Returns whether a method was created by {@link #of}. */
  public static boolean isLarge(MethodDescriptor<?, ?> method) {
    return method.getResponseMarshaller() instanceof Responses;
  }

  /** Returns a service in which these methods replace those of the same names. */
  public static ServerServiceDefinition replace(
      ServerServiceDefinition service, List<ServerMethodDefinition<?, ?>> replacements) {
    Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();
    Stream.concat(service.getMethods().stream(), replacements.stream())
        .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    ServiceDescriptor old = service.getServiceDescriptor();
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(old.getName()).setSchemaDescriptor(old.getSchemaDescriptor());
    methods.values().forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder replaced = ServerServiceDefinition.builder(descriptor.build());
    methods.values().forEach(replaced::addMethod);
    return replaced.build();
  }

  private record Responses<A>(Marshaller<A> generated) implements Marshaller<Object> {
    @Override
    @SuppressWarnings("unchecked") // Services send only these two types.
    public InputStream stream(Object response) {
      return response instanceof LargeMessage large
          ? new Encoding(large)
          : generated.stream((A) response);
    }

    /** Called only for in-process calls, which receive a large message unchanged. */
    @Override
    public Object parse(InputStream stream) {
      if (stream instanceof Encoding encoding) {
        encoding.message.detach();
        return encoding.message;
      }
      return generated.parse(stream);
    }
  }

  /**
   * The bytes of a message, for transports that cannot write it in parts. Not thread-safe. Blocks
   * on disk I/O.
   */
  private static final class Encoding extends InputStream implements KnownLength {
    private final LargeMessage message;
    private InputStream part = InputStream.nullInputStream();
    private int left;

    Encoding(LargeMessage message) {
      this.message = message;
      this.left = Math.toIntExact(message.size());
    }

    @Override
    public int available() {
      return left;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int from, int length) throws IOException {
      while (part.available() == 0 && message.hasNext()) {
        part = message.nextBytes().newInput();
      }
      int read = part.read(to, from, length);
      left -= Math.max(0, read);
      return read;
    }

    @Override
    public void close() {
      message.closeUnlessDetached();
    }
  }
}
