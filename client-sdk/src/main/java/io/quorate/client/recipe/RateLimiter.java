package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.NumberOptions;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.call.CallResults;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Allows a number of calls per window of time for each subject, such as a user or an address, over all processes. A window starts
 * with the subject's first call and is never shorter than configured. A call costs one write. Needs feature level 8. Thread-safe.
 *
 * <p>The count of a subject is the key {@code name/subject}, whose time to live is the window.
 */
public final class RateLimiter {
  private final KvClient client;
  private final Bytes prefix;
  private final long permits;
  private final NumberOptions window;

  /**
   * Creates a limiter. All processes must use the same numbers.
   *
   * @param permits calls per window, at least 1
   */
  public RateLimiter(KvClient client, Bytes name, long permits, Duration window) {
    if (permits < 1) {
      throw new IllegalArgumentException("a rate limiter needs at least one permit: " + permits);
    }
    this.client = client;
    this.prefix = name.concat(Bytes.utf8("/"));
    this.permits = permits;
    this.window = NumberOptions.DEFAULT.withTtlIfNew(window);
  }

  /** Counts a call, and returns whether it is allowed. After {@link OutcomeUnknownException} the call may have been counted. */
  public CompletableFuture<Boolean> tryAcquire(Bytes subject) {
    return CallResults.map(
        client.add(prefix.concat(subject), 1, window), count -> count.value() <= permits);
  }

  /** Returns the time until the subject's window ends; zero if it has none. */
  public CompletableFuture<Duration> resetsIn(Bytes subject) {
    return CallResults.map(
        client.timeToLive(prefix.concat(subject)), left -> left.orElse(Duration.ZERO));
  }
}
