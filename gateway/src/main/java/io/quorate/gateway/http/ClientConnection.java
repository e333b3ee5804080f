package io.quorate.gateway.http;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;

/**
 * Lets a service close the connection of a call. gRPC can end a call whose client does not read,
 * but keeps its response in memory until the connection is closed. Stateless.
 */
public final class ClientConnection {
  static final Attributes.Key<Runnable> CLOSE = Attributes.Key.create("quorate-close-connection");

  static final Attributes.Key<ConnectionAccount> ACCOUNT =
      Attributes.Key.create("quorate-connection-account");
  private static final Context.Key<Runnable> CURRENT =
      Context.keyWithDefault("quorate-close-connection", () -> {});

  private static final Context.Key<String> ADDRESS = Context.keyWithDefault("quorate-client", "");

  /** Stands for an account in the headers of an in-process call. It has no bytes. */
  private static final class AccountHeader extends ByteArrayInputStream {
    private final Optional<ConnectionAccount> account;

    AccountHeader(Optional<ConnectionAccount> account) {
      super(new byte[0]);
      this.account = account;
    }
  }

  /** The connection of a JSON call. A client that sends this header names none. */
  static final Metadata.Key<Optional<ConnectionAccount>> JSON_ACCOUNT =
      Metadata.Key.of("quorate-connection-bin", new Metadata.BinaryStreamMarshaller<>() {
        @Override
        public InputStream toStream(Optional<ConnectionAccount> account) {
          return new AccountHeader(account);
        }

        @Override
        public Optional<ConnectionAccount> parseStream(InputStream value) {
          return value instanceof AccountHeader own ? own.account : Optional.empty();
        }
      });

  private ClientConnection() {}

  /**
   * Returns the address of the client whose call the current thread serves; empty for an in-process
   * call.
   */
  public static String address() {
    return ADDRESS.get();
  }

  /**
   * Returns a task that closes the connection of the call that the current thread serves. It does
   * nothing for an in-process call.
   */
  public static Runnable closer() {
    return CURRENT.get();
  }

  /** Closes the connection of a call, if it has one. Thread-safe. */
  public static void close(ServerCall<?, ?> call) {
    Runnable close = call.getAttributes().get(CLOSE);
    if (close != null) {
      close.run();
    }
  }

  /**
   * Charges the connection of a call to a namespace, unless another one pays for it. Returns false,
   * and closes the connection, if the namespace has too many. Thread-safe.
   */
  public static boolean chargeTo(ServerCall<?, ?> call, Metadata headers, int namespace) {
    return Optional.ofNullable(call.getAttributes().get(ACCOUNT))
        .or(() -> Objects.requireNonNullElse(headers.get(JSON_ACCOUNT), Optional.empty()))
        .map(account -> account.assignTo(namespace))
        .orElse(true);
  }

  /** Makes {@link #closer} available to the calls of a service. */
  public static ServerInterceptor interceptor() {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Runnable close = call.getAttributes().get(CLOSE);
        return close == null
            ? next.startCall(call, headers)
            : Contexts.interceptCall(
                Context.current()
                    .withValues(
                        CURRENT,
                        close,
                        ADDRESS,
                        String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))),
                call,
                headers,
                next);
      }
    };
  }
}
