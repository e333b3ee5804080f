package io.quorate.client.recipe;

import io.quorate.client.KvClient;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.Session;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A lock that several readers or one writer can hold, granted in the order of arrival. Readers that
 * arrive after a waiting writer wait for it. Not reentrant. The keys are stored under
 * {@code name/r/} and {@code name/w/}. {@link FairLock} describes fencing and splits. Thread-safe.
 */
public final class FairReadWriteLock {
  private final FairWaitQueue fairWaitQueue;
  private final Bytes readers;
  private final Bytes writers;
  private final FairWaitQueue.Rule afterWriters;
  private final FairWaitQueue.Rule afterAll;

  /** Same as {@link #FairReadWriteLock(KvClient, Bytes)}. */
  public FairReadWriteLock(QuorateClient client, Bytes name) {
    this((KvClient) client, name);
  }

  public FairReadWriteLock(KvClient client, Bytes name) {
    this.fairWaitQueue = new FairWaitQueue(client);
    Bytes prefix = name.concat(Bytes.utf8("/"));
    this.readers = prefix.concat(Bytes.utf8("r/"));
    this.writers = prefix.concat(Bytes.utf8("w/"));
    this.afterWriters = FairWaitQueue.Rule.alone(
        new Waiters(KeyRange.prefix(writers), List.of(writers), /* readWrite= */ true));
    this.afterAll = FairWaitQueue.Rule.alone(
        new Waiters(KeyRange.prefix(prefix), List.of(readers, writers), /* readWrite= */ true));
  }

  /** Waits for the shared lock, see {@link FairLock#acquire(Session)}. */
  public CompletableFuture<Held> read(Session session) {
    return fairWaitQueue.enter(session, readers, Bytes.EMPTY, afterWriters);
  }

  /** Waits for the exclusive lock, see {@link FairLock#acquire(Session)}. */
  public CompletableFuture<Held> write(Session session) {
    return fairWaitQueue.enter(session, writers, Bytes.EMPTY, afterAll);
  }

  /** Blocks until the shared lock is acquired, see {@link FairLock#acquire(Session, Duration)}. */
  public Optional<Held> read(Session session, Duration timeout) throws InterruptedException {
    return fairWaitQueue.enter(session, readers, Bytes.EMPTY, afterWriters).await(timeout);
  }

  /**
   * Blocks until the exclusive lock is acquired, see {@link FairLock#acquire(Session, Duration)}.
   */
  public Optional<Held> write(Session session, Duration timeout) throws InterruptedException {
    return fairWaitQueue.enter(session, writers, Bytes.EMPTY, afterAll).await(timeout);
  }

  /** Acquires the shared lock only if no writer holds it or waits for it. */
  public CompletableFuture<Optional<Held>> tryRead(Session session) {
    return fairWaitQueue.enterIfFree(session, readers, Bytes.EMPTY, afterWriters);
  }

  /** Acquires the exclusive lock only if it is free and has no waiters. */
  public CompletableFuture<Optional<Held>> tryWrite(Session session) {
    return fairWaitQueue.enterIfFree(session, writers, Bytes.EMPTY, afterAll);
  }
}
