package io.quorate.client.relay;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * The names that a caller and a relay agree on. A relayed call has the messages of its own method,
 * so the service has no definition in a {@code .proto} file. Stateless.
 */
public final class RelayProtocol {
  public static final String SERVICE = "quorate.Relay";

  /**
   * Carries one call to another process. The relay sends response headers when it is connected to
   * that process.
   */
  public static final MethodDescriptor<byte[], byte[]> FORWARD = opaque(SERVICE + "/Forward");

  /**
   * No process implements this method. Its refusal proves that the process responds, whatever its
   * kind and its version.
   */
  public static final MethodDescriptor<byte[], byte[]> PING = opaque(SERVICE + "/Ping");

  /** Header with the {@code host:port} of the process that the call is for. */
  public static final Metadata.Key<String> TARGET = key("quorate-relay-target");

  /** Header with the full name of the method to call there. */
  public static final Metadata.Key<String> METHOD = key("quorate-relay-method");

  /**
   * Trailer of a status that is the result of the call to the target, and no refusal by the relay.
   */
  public static final Metadata.Key<String> FORWARDED = key("quorate-relay-forwarded");

  private RelayProtocol() {}

  /**
   * Describes a method whose messages are not parsed. On the wire, every kind of call is a
   * bidirectional stream.
   */
  public static MethodDescriptor<byte[], byte[]> opaque(String fullName) {
    return MethodDescriptor.newBuilder(Unparsed.INSTANCE, Unparsed.INSTANCE)
        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
        .setFullMethodName(fullName)
        .build();
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  private enum Unparsed implements MethodDescriptor.Marshaller<byte[]> {
    INSTANCE;

    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
