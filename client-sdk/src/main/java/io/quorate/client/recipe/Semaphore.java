package io.quorate.client.recipe;

import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A semaphore with a fixed number of permits, granted in the order of arrival. {@link FairLock}
 * describes fencing and splits. A released permit wakes at most as many waiters as there are
 * permits. Thread-safe.
 */
public final class Semaphore {
  /** Maximum number of permits. Each check reads that many keys. */
  public static final int MAX_PERMITS = 1000;

  private final FairWaitQueue fairWaitQueue;
  private final Bytes prefix;
  private final Bytes value;
  private final int permits;

  /** Same as {@link #Semaphore(KvClient, Bytes, int)}. */
  public Semaphore(QuorateClient client, Bytes name, int permits) {
    this((KvClient) client, name, permits);
  }

  /**
   * Creates a semaphore.
   *
   * @param permits 1 to {@link #MAX_PERMITS}; must be the same for all clients, otherwise
   *     {@link #acquire} fails
   */
  public Semaphore(KvClient client, Bytes name, int permits) {
    if (permits < 1 || permits > MAX_PERMITS) {
      throw new IllegalArgumentException("a semaphore has 1 to " + MAX_PERMITS + " permits");
    }
    this.fairWaitQueue = new FairWaitQueue(client);
    this.prefix = name.concat(Bytes.utf8("/"));
    this.value = Bytes.utf8(Integer.toString(permits));
    this.permits = permits;
  }

  /** Waits for a permit, see {@link FairLock#acquire(Session)}. */
  public CompletableFuture<Held> acquire(Session session) {
    return fairWaitQueue.enter(session, prefix, value, rule());
  }

  /** Blocks until a permit is acquired, see {@link FairLock#acquire(Session, Duration)}. */
  public Optional<Held> acquire(Session session, Duration timeout) throws InterruptedException {
    return fairWaitQueue.enter(session, prefix, value, rule()).await(timeout);
  }

  /** Acquires a permit only if one is free and has no waiters. */
  public CompletableFuture<Optional<Held>> tryAcquire(Session session) {
    return fairWaitQueue.enterIfFree(session, prefix, value, rule());
  }

  private FairWaitQueue.Rule rule() {
    return new FairWaitQueue.Rule(Waiters.under(prefix), permits, this::isBlocked);
  }

  private boolean isBlocked(List<KeyValue> ahead) {
    for (KeyValue other : ahead) {
      if (!other.value().equals(value)) {
        throw new IllegalStateException("the semaphore " + prefix + " has " + other.value()
            + " permits configured by other clients, not " + permits);
      }
    }
    return ahead.size() >= permits;
  }
}
