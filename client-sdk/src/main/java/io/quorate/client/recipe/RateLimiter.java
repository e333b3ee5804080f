package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.NumberOptions;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PutOptions;
import io.quorate.client.call.CallResults;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Allows a number of calls per window of time for each subject, such as a user or an address, over
 * all processes. A window starts with the subject's first call and is never shorter than
 * configured. A call costs one write, and a denied one also a read. Thread-safe.
 *
 * <p>The count of a subject is the key {@code name/subject}, whose time to live is the window. A
 * count without one receives it with its first denied call. The key has {@code %2F} for a slash of
 * the subject and {@code %25} for a percent sign, so limiters with nested names share no count.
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

  /**
   * Counts a call, and returns whether it is allowed. After {@link OutcomeUnknownException} the
   * call may have been counted.
   */
  public CompletableFuture<Boolean> tryAcquire(Bytes subject) {
    Bytes key = prefix.concat(KeyNames.escaped(subject));
    return Futures.publish(
        client
            .add(key, 1, window)
            .thenCompose(count -> count.value() <= permits
                ? CompletableFuture.completedFuture(true)
                // The call is denied in any case. The next one repeats a failed repair.
                : requireWindow(key).handle((done, failure) -> false)),
        Runnable::run,
        Futures::cause);
  }

  /**
   * Starts a window for a count that would never end, because a plain put has removed its time to
   * live.
   */
  private CompletableFuture<?> requireWindow(Bytes key) {
    PutOptions start =
        PutOptions.DEFAULT.ignoringValue().withTtl(Duration.ofMillis(window.ttlMillis()));
    return client
        .get(key)
        .thenCompose(count -> count.filter(kv -> kv.ttlMillis() == 0).isPresent()
            ? client.put(key, Bytes.EMPTY, start).thenApply(put -> true)
            : CompletableFuture.completedFuture(false));
  }

  /** Returns the time until the subject's window ends; zero if it has none. */
  public CompletableFuture<Duration> resetsIn(Bytes subject) {
    return CallResults.map(
        client.timeToLive(prefix.concat(KeyNames.escaped(subject))),
        left -> left.orElse(Duration.ZERO));
  }
}
