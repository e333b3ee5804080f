package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.retry.Backoff;
import java.time.Duration;

/**
 * Limits of transactions over several regions.
 *
 * @param attempts maximum number of runs of a transaction that has conflicts, 1 or more; its
 *     deadline is a limit, too
 * @param pause delay between two runs
 * @param lockTtl time without a heartbeat after which others may roll a transaction back, 100 ms or
 *     more
 * @param maxKeys maximum number of keys that a transaction writes one by one
 * @param maxBytes maximum size of its writes
 * @param partBytes maximum size of one request to a region, unless a single write is larger
 * @param maxConcurrentRequests maximum number of concurrent requests of one transaction
 * @param background maximum number of transactions that have returned their result and still commit
 *     other parts; beyond it, the result is returned after that
 * @param resolving maximum number of transactions of others to resolve at the same time
 */
@Api
public record TransactionLimits(
    int attempts,
    Backoff pause,
    Duration lockTtl,
    int maxKeys,
    int maxBytes,
    int partBytes,
    int maxConcurrentRequests,
    int background,
    int resolving) {
  private static final long TTL_MIN_MILLIS = 100;

  public TransactionLimits {
    if (attempts < 1
        || maxKeys < 1
        || maxBytes < 1
        || partBytes < 1
        || maxConcurrentRequests < 1
        || background < 0
        || resolving < 1) {
      throw new IllegalArgumentException("limits must be 1 or more");
    }
    if (lockTtl.toMillis() < TTL_MIN_MILLIS) {
      throw new IllegalArgumentException(
          "the lock TTL must be at least " + TTL_MIN_MILLIS + " ms, not " + lockTtl);
    }
  }

  /**
   * Returns the defaults: 256 attempts with delays of 2 to 100 ms, lock TTL of 3 s, 20,000 keys, 16
   * MiB in parts of 1 MiB.
   */
  public static TransactionLimits defaults() {
    return new TransactionLimits(
        256, new Backoff(2, 100), Duration.ofSeconds(3), 20_000, 16 << 20, 1 << 20, 32, 1024, 256);
  }

  public TransactionLimits withLockTtl(Duration ttl) {
    return new TransactionLimits(
        attempts,
        pause,
        ttl,
        maxKeys,
        maxBytes,
        partBytes,
        maxConcurrentRequests,
        background,
        resolving);
  }

  public TransactionLimits withAttempts(int most) {
    return new TransactionLimits(
        most,
        pause,
        lockTtl,
        maxKeys,
        maxBytes,
        partBytes,
        maxConcurrentRequests,
        background,
        resolving);
  }

  public TransactionLimits withMaxKeys(int keys) {
    return new TransactionLimits(
        attempts,
        pause,
        lockTtl,
        keys,
        maxBytes,
        partBytes,
        maxConcurrentRequests,
        background,
        resolving);
  }
}
