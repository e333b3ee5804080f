package io.quorate.client.transport;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.quorate.auth.AuthError;
import io.quorate.auth.Callers;
import io.quorate.concurrent.Futures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds an authentication token to each call of a channel. Owned by the channel's factory. If the
 * token must be fetched first, the call continues on the channel's loop.
 */
final class TokenCalls implements ClientInterceptor {
  private final Supplier<@Nullable CallTokens> source;
  private final Executor loop;

  TokenCalls(Supplier<@Nullable CallTokens> source, Executor loop) {
    this.source = source;
    this.loop = loop;
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    CallTokens tokens = source.get();
    if (tokens == null || tokens.isOpen(method.getFullMethodName())) {
      return next.newCall(method, options);
    }
    String server = String.valueOf(next.authority());
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withCallCredentials(new Proof(tokens, server)))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                tokens.ended(server, trailers);
                if (isRefusal(status)) {
                  tokens.refused();
                }
                // This client has credentials, but did not know that authentication was enabled.
                // Its next call will log in.
                boolean anonymous = AuthError.USER_EMPTY.text().equals(status.getDescription());
                super.onClose(anonymous ? AuthError.INVALID_TOKEN.status() : status, trailers);
              }
            },
            headers);
      }
    };
  }

  private static boolean isRefusal(Status status) {
    return status.getCode() == Status.Code.UNAUTHENTICATED
        || AuthError.USER_EMPTY.text().equals(status.getDescription());
  }

  /** Credentials of one call. */
  private final class Proof extends CallCredentials {
    private final CallTokens tokens;
    private final String server;

    Proof(CallTokens tokens, String server) {
      this.tokens = tokens;
      this.server = server;
    }

    @Override
    public void applyRequestMetadata(RequestInfo info, Executor executor, MetadataApplier applier) {
      CompletableFuture<Optional<String>> token = tokens.token(server);
      BiConsumer<Optional<String>, Throwable> then = (found, failure) -> {
        if (failure == null) {
          Metadata headers = new Metadata();
          found.ifPresent(text -> headers.put(Callers.TOKEN, text));
          applier.apply(headers);
        } else {
          applier.fail(Status.UNAUTHENTICATED
              .withDescription(String.valueOf(failure.getMessage()))
              .withCause(failure));
        }
      };
      if (token.isDone()) {
        Futures.onComplete(token, then);
      } else {
        Futures.onComplete(token, loop, then);
      }
    }
  }
}
