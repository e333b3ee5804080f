package io.quorate.client.changes;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.UnavailableException;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.retry.Backoff;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Paces the attempts of a long-running copy while its source or target is unavailable. Not
 * thread-safe.
 */
public final class Outage {
  /**
   * How long a backup or a restore waits for its cluster, and for its storage.
   *
   * @hidden
   */
  public static final Duration COPY_LIMIT = Duration.ofMinutes(10);

  static final Backoff BACKOFF = new Backoff(100, 10_000);

  private final Duration limit;
  private final Backoff backoff;
  private long startNanos;
  private int failures;

  /**
   * Creates a tracker without a failure.
   *
   * @param limit time from the first failure after which no further attempt is made
   */
  public Outage(Duration limit) {
    this(limit, BACKOFF);
  }

  Outage(Duration limit, Backoff backoff) {
    this.limit = limit;
    this.backoff = backoff;
  }

  /** Returns whether a request to a cluster failed for a reason that can end by itself. */
  public static boolean isTemporary(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    if (cause instanceof PlacementException pd) {
      return pd.isTemporary();
    }
    return cause instanceof UnavailableException unavailable
        ? !unavailable.isClusterReplaced()
        : cause instanceof OutcomeUnknownException;
  }

  /**
   * Records a failure, and sleeps until the next attempt is due.
   *
   * @param beforePause runs if there is a next attempt
   * @return false, without a pause, if the outage has lasted too long
   */
  public boolean awaitRetry(Runnable beforePause) throws InterruptedException {
    if (failures++ == 0) {
      startNanos = System.nanoTime();
    }
    long millis = backoff.delayMillis(failures, ThreadLocalRandom.current().nextDouble());
    if (Duration.ofNanos(System.nanoTime() - startNanos).plusMillis(millis).compareTo(limit) > 0) {
      return false;
    }
    beforePause.run();
    TimeUnit.MILLISECONDS.sleep(millis);
    return true;
  }

  /** Records progress. The next failure begins a new outage. */
  public void end() {
    failures = 0;
  }

  /** Returns the number of failures since the last progress. */
  public int failures() {
    return failures;
  }
}
