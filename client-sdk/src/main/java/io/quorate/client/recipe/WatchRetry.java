package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.RefusedException;
import io.quorate.client.changes.Outage;
import io.quorate.client.retry.Backoff;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Logs and paces the attempts to replace an ended watch. The pauses grow, since a store that has no
 * memory for a watch also ends the next one. Thread-safe.
 */
final class WatchRetry {
  /** Shared, because many watches end at once. */
  private static final RepeatedFailureLog FAILURES = new RepeatedFailureLog(
      "watch of a recipe failed, retrying", LoggerFactory.getLogger(WatchRetry.class)::warn);

  private static final Backoff BACKOFF = new Backoff(IdempotentRetry.PAUSE_MILLIS, 3_000);
  private static final int LASTING_FAILURES = 3;

  private final KvClient client;
  private final KeyRange range;
  private final AtomicInteger failures = new AtomicInteger();
  private volatile @Nullable Throwable lasting;

  WatchRetry(KvClient client, KeyRange range) {
    this.client = client;
    this.range = range;
  }

  static boolean isCompacted(Throwable cause) {
    return cause instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED;
  }

  /**
   * Runs the next attempt after a pause.
   *
   * @param attempt must read the keys again after a compaction
   * @return false, without an attempt, if the failure is permanent
   */
  boolean schedule(Throwable cause, Runnable attempt) {
    if (!Outage.isTemporary(cause) && !isCompacted(cause)) {
      return false;
    }
    int failed = failures.incrementAndGet();
    if (failed >= LASTING_FAILURES) {
      lasting = cause;
    }
    if (failed > 1 || !isCompacted(cause)) {
      FAILURES.failed("range=" + range + " cause=" + cause);
    }
    long millis = BACKOFF.delayMillis(failed, ThreadLocalRandom.current().nextDouble());
    IdempotentRetry.pause(client, millis).execute(attempt);
    return true;
  }

  void onSuccess() {
    failures.set(0);
    lasting = null;
  }

  boolean isRetrying() {
    return failures.get() > 0;
  }

  /** Returns the last failure if at least three attempts in a row have failed. */
  Optional<Throwable> lastingFailure() {
    return Optional.ofNullable(lasting);
  }
}
