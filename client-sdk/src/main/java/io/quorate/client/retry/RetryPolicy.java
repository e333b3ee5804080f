package io.quorate.client.retry;

import io.quorate.api.Api;
import io.quorate.client.retry.Decision.GiveUp;
import io.quorate.client.retry.Decision.Retry;
import io.quorate.client.retry.Decision.Verdict;
import io.quorate.model.RegionError;

/**
 * Decides what to do after a failed attempt. Pure: remaining time and jitter are arguments, and the
 * caller executes the delay.
 *
 * <p>A write that may have been executed is retried only with its idempotency key, and never
 * reported as not done. Without a key, or after the deadline, it ends as {@link Verdict#UNKNOWN}.
 *
 * @param routing delays while a region has no leader or is changing
 * @param trouble delays while a store is unreachable, busy or does not respond
 * @param quickRetries maximum number of immediate retries after responses that contain the new
 *     route
 */
@Api
public record RetryPolicy(Backoff routing, Backoff trouble, int quickRetries) {

  /**
   * Returns the defaults: delays of 2 to 100 ms for routing and 5 to 250 ms for unavailable stores,
   * 3 quick retries.
   */
  public static RetryPolicy defaults() {
    return new RetryPolicy(new Backoff(2, 100), new Backoff(5, 250), 3);
  }

  /**
   * Decides what to do.
   *
   * @param jitter random number in [0, 1)
   */
  public Decision decide(Attempt attempt, Failure failure, double jitter) {
    boolean unknown = attempt.doubtful();
    if (failure.mayHaveHappened() && !attempt.repeatable()) {
      return giveUp(true, Verdict.UNKNOWN, failure.message());
    }
    if (failure instanceof Failure.Closed) {
      return giveUp(unknown, Verdict.CLOSED, failure.message());
    }
    if (failure instanceof Failure.Overloaded) {
      return giveUp(unknown, Verdict.BUSY, failure.message());
    }

    Retry retry = failure instanceof Failure.Rejected regionFailure
        ? afterRegionError(attempt, regionFailure.error(), jitter)
        : afterServerError(attempt, jitter);
    if (retry.pauseMillis() >= attempt.remainingMillis()) {
      return giveUp(
          unknown,
          isBusy(failure) ? Verdict.BUSY : Verdict.NOT_DONE,
          "the request did not finish before the deadline, after " + attempt.failures()
              + " attempts; last: " + failure.message());
    }
    return retry;
  }

  private static boolean isBusy(Failure failure) {
    return failure instanceof Failure.Rejected regionFailure
        && regionFailure.error() instanceof RegionError.ServerBusy;
  }

  private static GiveUp giveUp(boolean unknown, Verdict certain, String message) {
    return unknown
        ? new GiveUp(Verdict.UNKNOWN, "the outcome of the write is unknown: " + message)
        : new GiveUp(certain, message);
  }

  private Retry afterRegionError(Attempt attempt, RegionError error, double jitter) {
    int failures = attempt.failures();
    if (error instanceof RegionError.NotLeader notLeader) {
      boolean named = notLeader.leader().isPresent();
      return named && failures <= quickRetries
          ? new Retry(0, false, false)
          : new Retry(routing.delayMillis(failures, jitter), !named, failures > 1);
    }
    if (error instanceof RegionError.EpochMismatch mismatch) {
      return !mismatch.current().isEmpty() && failures <= quickRetries
          ? new Retry(0, false, false)
          : new Retry(routing.delayMillis(failures, jitter), false, true);
    }
    if (error instanceof RegionError.KeyOutOfRange) {
      return failures <= quickRetries
          ? new Retry(0, false, true)
          : new Retry(routing.delayMillis(failures, jitter), false, true);
    }
    if (error instanceof RegionError.RegionNotFound) {
      return new Retry(routing.delayMillis(failures, jitter), true, true);
    }
    if (error instanceof RegionError.ServerBusy busy) {
      long pause = Math.max(busy.retryAfterMillis(), trouble.delayMillis(failures, jitter));
      return new Retry(pause, false, false);
    }
    if (error instanceof RegionError.DeadlineExceeded
        || error instanceof RegionError.Indeterminate) {
      return new Retry(routing.delayMillis(failures, jitter), false, failures > 1);
    }
    return new Retry(routing.delayMillis(failures, jitter), true, true);
  }

  private Retry afterServerError(Attempt attempt, double jitter) {
    return new Retry(trouble.delayMillis(attempt.failures(), jitter), true, true);
  }
}
