package io.quorate.client.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.api.Internal;
import io.quorate.client.retry.Decision;
import io.quorate.client.retry.Failure;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Paces a client's retries after a store was busy: 1,000 a second, and one more for ten successes. The time is
 * an argument. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class RetryBudget {
  private static final long RETRY_NANOS = 1_000_000;
  private static final long SUCCESS_NANOS = RETRY_NANOS / 10;
  private static final long BURST_NANOS = 1_000 * RETRY_NANOS;

  private final LongAdder successes = new LongAdder();

  @GuardedBy("this")
  private long freeAt;

  public RetryBudget(long now) {
    this.freeAt = now - BURST_NANOS;
  }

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

  /** Returns the nanoseconds until the next retry may start. Its turn is reserved only if it lies before the deadline. */
  synchronized long reserve(long now, long deadline) {
    long wait = Math.max(-BURST_NANOS, freeAt - now - successes.sumThenReset() * SUCCESS_NANOS);
    freeAt = now + wait + (wait < deadline - now ? RETRY_NANOS : 0);
    return Math.max(0, wait);
  }
}
