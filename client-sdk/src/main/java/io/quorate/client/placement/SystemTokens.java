package io.quorate.client.placement;

import io.grpc.Metadata;
import io.quorate.api.Internal;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.transport.CallTokens;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates a process of the cluster by the cluster key. Thread-safe.
 *
 * @hidden
 */
@Internal
public record SystemTokens(ClusterKey key) implements CallTokens {
  private static final Logger LOG = LoggerFactory.getLogger(SystemTokens.class);

  @Override
  public CompletableFuture<Optional<String>> token() {
    return CompletableFuture.completedFuture(Optional.of(Callers.systemToken(key)));
  }

  @Override
  public CompletableFuture<Optional<String>> token(String server) {
    return CompletableFuture.completedFuture(Optional.of(key.tokens().system(server)));
  }

  @Override
  public void ended(String server, Metadata trailers) {
    Callers.learn(key, server, trailers)
        .ifPresent(ahead -> LOG.warn(
            "clock differs from the server's, synchronize both by NTP: server={} ahead_s={}",
            server,
            ahead.toSeconds()));
  }

  @Override
  public void refused() {
    // A new token of the same key would be refused as well.
  }

  @Override
  public boolean isOpen(String method) {
    return false;
  }
}
