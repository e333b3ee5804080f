package io.quorate.auth;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quorate.api.Internal;
import io.quorate.proto.PlacementServiceGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the caller of a gRPC call by the token in the header {@code token}, which etcd's
 * clients also use. Stateless: {@link ClusterKey#tokens()} keeps the state of the tokens.
 *
 * @hidden
 */
@Internal
public final class Callers {
  /** Header that contains the token. */
  public static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Header with the token of the cluster process that forwards a client's call. */
  public static final Metadata.Key<String> RELAY_TOKEN =
      Metadata.Key.of("quorate-relay-token", Metadata.ASCII_STRING_MARSHALLER);

  /**
   * Trailer with the server's running time. It is sent to callers whose token was rejected as
   * expired.
   */
  public static final Metadata.Key<String> SERVER_TIME =
      Metadata.Key.of("quorate-server-time", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
  private static final String BEARER = "Bearer ";

  private static final Context.Key<Principal> PRINCIPAL = Context.key("quorate-caller");

  /**
   * The token of a process is created for each call or stream. It only has to be valid until it
   * arrives.
   */
  private static final Duration SYSTEM_TOKEN_TTL = Duration.ofMinutes(5);

  private static final long MILLIS = 1000;

  private static final String MEMBERS = PlacementServiceGrpc.getMembersMethod().getFullMethodName();
  private static final Status NO_CLIENT = ProcessRefusal.NOT_A_CLIENT.status();

  private Callers() {}

  /**
   * Returns the caller of the current call. Must be called on the thread on which gRPC delivered
   * the call.
   */
  public static Principal current() {
    return of(Context.current());
  }

  /** Returns the caller of the call that has this context. */
  public static Principal of(Context call) {
    Principal principal = PRINCIPAL.get(call);
    return principal == null ? Principal.ANONYMOUS : principal;
  }

  /** Returns the current context with another caller. */
  public static Context contextOf(Principal caller) {
    return Context.current().withValue(PRINCIPAL, caller);
  }

  /** Returns the wall clock in seconds since 1970. */
  public static long now() {
    return System.currentTimeMillis() / MILLIS;
  }

  /** Adds a token to each call that identifies the caller as a process of the cluster. */
  public static ClientInterceptor asSystem(ClusterKey key) {
    return asSystem(key, (server, ahead) -> {});
  }

  /**
   * Like {@link #asSystem(ClusterKey)}, and reports servers with a different clock.
   *
   * @param onWrongClock receives the address of a server that rejected a token as expired, and by
   *     how much this machine's clock is ahead of the server's
   */
  public static ClientInterceptor asSystem(
      ClusterKey key, BiConsumer<String, Duration> onWrongClock) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(
          MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<A> listener, Metadata headers) {
            String server = String.valueOf(next.authority());
            headers.put(TOKEN, key.tokens().system(server));
            super.start(
                new SimpleForwardingClientCallListener<>(listener) {
                  @Override
                  public void onClose(Status status, Metadata trailers) {
                    learn(key, server, trailers)
                        .ifPresent(ahead -> onWrongClock.accept(server, ahead));
                    super.onClose(status, trailers);
                  }
                },
                headers);
          }
        };
      }
    };
  }

  /**
   * Records a server's running time from its trailers, so that the next token for this server is
   * valid.
   *
   * @return by how much this machine's clock is ahead of the server's; empty if the trailers
   *     contain no time
   */
  public static Optional<Duration> learn(ClusterKey key, String server, Metadata trailers) {
    return Optional.ofNullable(trailers.get(SERVER_TIME))
        .flatMap(statement -> key.tokens().learn(server, statement));
  }

  /**
   * Returns a new token that identifies a process of the cluster. It is valid only at servers whose
   * clock is right.
   */
  public static String systemToken(ClusterKey key) {
    return key.sign(Principal.SYSTEM, now() + SYSTEM_TOKEN_TTL.toSeconds());
  }

  /**
   * Identifies the caller of each call.
   *
   * @param certificates whether a client without a token is identified by the common name of its
   *     certificate
   */
  public static ServerInterceptor proving(ClusterKey key, boolean certificates) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String token = token(headers);
        if (token == null) {
          return start(key, certified(call, certificates), call, headers, next);
        }
        TokenAuthority.Verdict verdict = key.tokens().verify(token);
        ServerCall<Q, A> observedCall = verdict
            .statement()
            .<ServerCall<Q, A>>map(statement -> new TimedCall<>(call, statement))
            .orElse(call);
        return start(key, verdict.caller(), observedCall, headers, next);
      }
    };
  }

  /** Accepts the same headers as etcd, and the scheme that HTTP clients put before a token. */
  private static @Nullable String token(Metadata headers) {
    String token = headers.get(headers.containsKey(TOKEN) ? TOKEN : AUTHORIZATION);
    return token != null && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
  }

  /**
   * A process asks for the members of PD before it has the key. The response does not depend on the
   * caller. While the key is provisional, the other processes have none.
   */
  private static <Q, A> ServerCall.Listener<Q> start(
      ClusterKey key,
      Principal caller,
      ServerCall<Q, A> call,
      Metadata headers,
      ServerCallHandler<Q, A> next) {
    if (!caller.isSystem()
        && !ProvisionalKey.isUnconfirmed(key)
        && !ConnectionAccess.of(call.getAttributes()).isClient()
        && !call.getMethodDescriptor().getFullMethodName().equals(MEMBERS)
        && !isRelayed(key, headers)) {
      call.close(NO_CLIENT, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(contextOf(caller), call, headers, next);
  }

  private static boolean isRelayed(ClusterKey key, Metadata headers) {
    String token = headers.get(RELAY_TOKEN);
    return token != null && key.tokens().verify(token).caller().isSystem();
  }

  /**
   * A call whose token was rejected as expired. Its trailers contain the server's running time,
   * whatever its result is.
   */
  private static final class TimedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final String statement;

    TimedCall(ServerCall<Q, A> call, String statement) {
      super(call);
      this.statement = statement;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      trailers.put(SERVER_TIME, statement);
      super.close(status, trailers);
    }
  }

  private static Principal certified(ServerCall<?, ?> call, boolean certificates) {
    return certificates
        ? CertificateNames.commonName(call).map(Principal::certified).orElse(Principal.ANONYMOUS)
        : Principal.ANONYMOUS;
  }
}
