package io.quorate.client.transport;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Status;
import io.quorate.auth.ConnectionAccess;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The access of one connection. It is checked as a peer only on demand, so that clients cause no
 * DNS lookups. Thread-safe; never blocks.
 */
final class Caller implements ConnectionAccess {
  private static final Status CHECKING = Status.UNAVAILABLE.withDescription(
      "the names in the certificate of this connection are being resolved; retry");

  private final boolean client;
  private final Supplier<CompletableFuture<Optional<String>>> checkAsPeer;

  @GuardedBy("this")
  private @Nullable CompletableFuture<Optional<String>> check;

  /** @param checkAsPeer completes with the reason for a refusal; empty if there is none */
  Caller(boolean client, Supplier<CompletableFuture<Optional<String>>> checkAsPeer) {
    this.client = client;
    this.checkAsPeer = checkAsPeer;
  }

  @Override
  public boolean isClient() {
    return client;
  }

  @Override
  public synchronized Optional<Status> refusalAsPeer() {
    if (check == null) {
      check = checkAsPeer.get();
    }
    if (!check.isDone()) {
      return Optional.of(CHECKING);
    }
    Optional<String> refusal = check.join();
    if (refusal.isPresent()) {
      // DNS may know the caller at its next attempt.
      check = null;
    }
    return refusal.map(reason -> Status.UNAUTHENTICATED.withDescription(
        "only cluster processes may send this request: " + reason));
  }
}
