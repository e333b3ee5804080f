package io.quorate.client.changes;

import java.time.Duration;

/**
 * Options of a {@link ChangeSinkLoop}. Start with {@link #DEFAULT} and change what is needed.
 *
 * @param batchKeys number of keys and changes from which on a batch is stored without waiting for
 *     more
 * @param batchBytes same for the size of keys and values
 * @param linger how long a batch waits for more changes; zero: each batch of the feed is stored
 *     alone
 * @param retryFor how long a failed request to the sink is retried
 * @param copyOnly whether to end when the copy is complete
 */
public record ChangeSinkOptions(
    int batchKeys, long batchBytes, Duration linger, Duration retryFor, boolean copyOnly) {
  /** Batches of about 4 MiB, 20 ms for more changes, and retries for 5 minutes. */
  public static final ChangeSinkOptions DEFAULT =
      new ChangeSinkOptions(10_000, 4L << 20, Duration.ofMillis(20), Duration.ofMinutes(5), false);

  public ChangeSinkOptions {
    if (batchKeys < 1 || batchBytes < 1 || linger.isNegative() || retryFor.isNegative()) {
      throw new IllegalArgumentException("limits of a change sink must be positive");
    }
  }

  public ChangeSinkOptions withBatches(int keys, long bytes) {
    return new ChangeSinkOptions(keys, bytes, linger, retryFor, copyOnly);
  }

  public ChangeSinkOptions withLinger(Duration time) {
    return new ChangeSinkOptions(batchKeys, batchBytes, time, retryFor, copyOnly);
  }

  public ChangeSinkOptions withRetryFor(Duration time) {
    return new ChangeSinkOptions(batchKeys, batchBytes, linger, time, copyOnly);
  }

  public ChangeSinkOptions withCopyOnly(boolean only) {
    return new ChangeSinkOptions(batchKeys, batchBytes, linger, retryFor, only);
  }
}
