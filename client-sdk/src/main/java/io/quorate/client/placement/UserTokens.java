package io.quorate.client.placement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.auth.AuthError;
import io.quorate.client.relay.RelayProtocol;
import io.quorate.client.transport.CallTokens;
import io.quorate.concurrent.Futures;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.PlacementServiceGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Token of a user. It is fetched on first use, again after half of its validity, and after a call
 * was refused because of it. Owned by a client. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class UserTokens implements CallTokens {
  /** Minimum time between two logins when authentication is disabled or the password is wrong. */
  private static final Duration AGAIN = Duration.ofSeconds(1);

  private final AuthClient auth;
  private final String name;
  private final String password;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Optional<String>> held;

  @GuardedBy("this")
  private long fetchedNanos;
  /** Time when the token must be renewed. Not used during a login. */
  @GuardedBy("this")
  private long staleNanos;

  /**
   * Creates the token source of a user.
   *
   * @param nanoTime monotonic clock
   */
  public UserTokens(AuthClient auth, String name, String password, LongSupplier nanoTime) {
    this.auth = auth;
    this.name = name;
    this.password = password;
    this.nanoTime = nanoTime;
  }

  @Override
  public synchronized CompletableFuture<Optional<String>> token() {
    CompletableFuture<Optional<String>> known = held;
    if (known != null && (!known.isDone() || nanoTime.getAsLong() - staleNanos < 0)) {
      return known;
    }
    long requestedAt = nanoTime.getAsLong();
    fetchedNanos = requestedAt;
    staleNanos = requestedAt + AGAIN.toNanos();
    CompletableFuture<Optional<String>> fetched = new CompletableFuture<>();
    held = fetched;
    Futures.onComplete(auth.logIn(name, password), (token, failure) -> {
      if (failure == null) {
        keep(fetched, requestedAt + token.ttl().toNanos() / 2);
        fetched.complete(Optional.of(token.text()));
      } else if (AuthError.NOT_ENABLED.text().equals(Futures.cause(failure).getMessage())) {
        keep(fetched, nanoTime.getAsLong() + AGAIN.toNanos());
        fetched.complete(Optional.empty());
      } else {
        keep(fetched, nanoTime.getAsLong() + AGAIN.toNanos());
        fetched.completeExceptionally(Futures.cause(failure));
      }
    });
    return fetched;
  }

  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  private synchronized void keep(CompletableFuture<Optional<String>> token, long until) {
    if (held == token) {
      staleNanos = until;
    }
  }

  @Override
  public synchronized void refused() {
    CompletableFuture<Optional<String>> known = held;
    // Limits the login rate, since the user may have been deleted.
    if (known != null && known.isDone() && nanoTime.getAsLong() - fetchedNanos > AGAIN.toNanos()) {
      held = null;
    } else if (known != null && known.isDone()) {
      staleNanos = Math.min(staleNanos, fetchedNanos + AGAIN.toNanos());
    }
  }

  @Override
  public boolean isOpen(String method) {
    return method.equals(AuthPlacementGrpc.getLogInMethod().getFullMethodName())
        || method.equals(PlacementServiceGrpc.getMembersMethod().getFullMethodName())
        || method.equals(RelayProtocol.PING.getFullMethodName());
  }
}
