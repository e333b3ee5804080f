package io.quorate.client.store;

import io.quorate.api.Api;
import java.time.Duration;

/**
 * Limits of the connection to one store.
 *
 * @param maxInFlight maximum number of sent requests, 1 to 1,048,576; further ones wait until their
 *     deadline, in at most 64 MiB
 * @param maxBatchRequests maximum number of requests per message
 * @param maxBatchBytes maximum size of a message, unless a single request is larger
 * @param connectTimeout maximum time to establish a connection
 * @param reconnectPause delay before the next attempt to connect after a failure
 * @param maxGetDelay maximum time for which a read of one key waits to share a message to a busy
 *     store; 0 disables it
 * @param maxPutDelay the same for a put. It waits longer than 10 ms only up to an eighth of the
 *     time in which the store has lately responded to puts
 */
@Api
public record StoreLimits(
    int maxInFlight,
    int maxBatchRequests,
    int maxBatchBytes,
    Duration connectTimeout,
    Duration reconnectPause,
    Duration maxGetDelay,
    Duration maxPutDelay) {
  private static final int IN_FLIGHT_MAX = 1 << 20;
  private static final Duration GET_DELAY = Duration.ofMillis(2);
  private static final Duration PUT_DELAY = Duration.ofMillis(100);

  public StoreLimits {
    if (maxInFlight < 1 || maxInFlight > IN_FLIGHT_MAX) {
      throw new IllegalArgumentException("maxInFlight must be 1 to 1048576, not " + maxInFlight);
    }
    if (maxBatchRequests < 1 || maxBatchBytes < 1) {
      throw new IllegalArgumentException("the batch size must allow at least one request");
    }
    if (maxGetDelay.isNegative() || maxPutDelay.isNegative()) {
      throw new IllegalArgumentException(
          "delays must be 0 or more, not " + maxGetDelay + " and " + maxPutDelay);
    }
  }

  /** Creates limits with the default delays. */
  public StoreLimits(
      int maxInFlight,
      int maxBatchRequests,
      int maxBatchBytes,
      Duration connectTimeout,
      Duration reconnectPause) {
    this(
        maxInFlight,
        maxBatchRequests,
        maxBatchBytes,
        connectTimeout,
        reconnectPause,
        GET_DELAY,
        PUT_DELAY);
  }

  /**
   * Returns the defaults: 8,192 requests in flight, batches of 512 requests or 1 MiB, 1 s to
   * connect, 20 ms between attempts, delays of at most 2 ms for gets and 100 ms for puts.
   */
  public static StoreLimits defaults() {
    return new StoreLimits(8192, 512, 1 << 20, Duration.ofSeconds(1), Duration.ofMillis(20));
  }

  public StoreLimits withMaxInFlight(int requests) {
    return new StoreLimits(
        requests,
        maxBatchRequests,
        maxBatchBytes,
        connectTimeout,
        reconnectPause,
        maxGetDelay,
        maxPutDelay);
  }

  /** Returns these limits with another {@link #maxGetDelay} and {@link #maxPutDelay}. */
  public StoreLimits withDelays(Duration gets, Duration puts) {
    return new StoreLimits(
        maxInFlight, maxBatchRequests, maxBatchBytes, connectTimeout, reconnectPause, gets, puts);
  }
}
