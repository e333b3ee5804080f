package io.quorate.client.store;

import io.quorate.api.Internal;
import io.quorate.client.retry.Decision;
import io.quorate.client.retry.Failure;
import io.quorate.concurrent.TokenBucket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Paces a client's retries after a store was busy: 1,000 a second, and one more for ten successes.
 * The time is an argument. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class RetryBudget {
  private static final int RETRIES_PER_SECOND = 1_000;
  private static final double RETRIES_PER_SUCCESS = 0.1;

  private final LongAdder successes = new LongAdder();

  private final TokenBucket retries = new TokenBucket(RETRIES_PER_SECOND, RETRIES_PER_SECOND);

  public void succeeded() {
    successes.increment();
  }

  /** Delays the retry until its turn, or gives up if that lies after the deadline. */
  public Decision limit(
      Decision.Retry retry, Failure failure, boolean outcomeUnknown, long now, long deadline) {
    long wait = reserve(now, deadline);
    if (wait < deadline - now) {
      long pause = Math.max(retry.pauseMillis(), TimeUnit.NANOSECONDS.toMillis(wait));
      return new Decision.Retry(pause, retry.otherPeer(), retry.refresh());
    }
    String reason = "too many requests wait for a retry; last: " + failure.message();
    return outcomeUnknown
        ? new Decision.GiveUp(
            Decision.Verdict.UNKNOWN, "the outcome of the write is unknown: " + reason)
        : new Decision.GiveUp(Decision.Verdict.BUSY, reason);
  }

  /**
   * Returns the nanoseconds until the next retry may start. Its turn is reserved only if it lies
   * before the deadline.
   */
  synchronized long reserve(long now, long deadline) {
    retries.add(successes.sumThenReset() * RETRIES_PER_SUCCESS);
    long wait = retries.delay(now);
    if (wait < deadline - now) {
      retries.take(1, now);
    }
    return wait;
  }
}
