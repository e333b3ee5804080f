package io.quorate.client.transport;

import io.grpc.Metadata;
import io.quorate.api.Internal;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Supplies the authentication tokens of calls. Thread-safe.
 *
 * @hidden
 */
@Internal
public interface CallTokens {
  /** Returns the token for a call; empty if none is needed. */
  CompletableFuture<Optional<String>> token();

  /**
   * Returns the token for a call to one server; empty if none is needed.
   *
   * @param server address of the server
   */
  default CompletableFuture<Optional<String>> token(String server) {
    return token();
  }

  /**
   * Handles the end of a call.
   *
   * @param server address of the server
   * @param trailers trailers from the server
   */
  default void ended(String server, Metadata trailers) {
    // Most tokens are the same for all servers and need no update.
  }

  /** Handles the rejection of a token by a server. */
  void refused();

  /**
   * Returns whether calls of a method need no token.
   *
   * @param method full name of the method
   */
  boolean isOpen(String method);
}
