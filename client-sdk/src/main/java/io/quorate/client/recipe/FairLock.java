package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that is granted in the order of arrival. Not reentrant. Thread-safe.
 *
 * <p>As with every lock by lease, the holder can lose the lock without noticing: check
 * {@link Held#lost}. Protect writes that must not overlap with {@link Held#fencingCondition}.
 *
 * <p>The keys are stored under {@code name/}; other keys there do not block the lock. If a split
 * divides them, the lock still works, but a transaction guarded by it then spans two regions.
 */
public final class FairLock {
  private final FairWaitQueue fairWaitQueue;
  private final Bytes prefix;
  private final FairWaitQueue.Rule rule;

  /** Same as {@link #FairLock(KvClient, Bytes)}. */
  public FairLock(QuorateClient client, Bytes name) {
    this((KvClient) client, name);
  }

  public FairLock(KvClient client, Bytes name) {
    this.fairWaitQueue = new FairWaitQueue(client);
    this.prefix = name.concat(Bytes.utf8("/"));
    this.rule = FairWaitQueue.Rule.alone(Waiters.under(prefix));
  }

  /**
   * Waits for the lock. The place in the queue is released when the future is cancelled or times
   * out. A {@code get} on the future that is interrupted or times out cancels it.
   *
   * @return fails with {@link LostException} if the session ends first
   */
  public CompletableFuture<Held> acquire(Session session) {
    return fairWaitQueue.enter(session, prefix, Bytes.EMPTY, rule);
  }

  /**
   * Blocks until the lock is acquired.
   *
   * @return empty after the timeout; the place in the queue is then released
   * @throws InterruptedException if the thread is interrupted; the place in the queue is then
   *     released
   */
  public Optional<Held> acquire(Session session, Duration timeout) throws InterruptedException {
    return fairWaitQueue.enter(session, prefix, Bytes.EMPTY, rule).await(timeout);
  }

  /** Acquires the lock only if it is free and has no waiters. */
  public CompletableFuture<Optional<Held>> tryAcquire(Session session) {
    return fairWaitQueue.enterIfFree(session, prefix, Bytes.EMPTY, rule);
  }
}
