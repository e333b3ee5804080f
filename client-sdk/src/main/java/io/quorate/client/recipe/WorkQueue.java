package io.quorate.client.recipe;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.PageReader;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A first-in, first-out queue of work items. One worker at a time claims an item and deletes it
 * when the work is done. If the worker's session ends before that, another worker can claim the
 * item. So the work on each item is done at least once, and only one worker completes it.
 * Thread-safe.
 *
 * <p>The key of an item is {@code name/} and the revision of the keyspace when it was put. So an
 * item that is put after another was acknowledged comes later in the queue. The key of its claim
 * has the suffix {@code /c}. Other keys under the name are left alone. The workers of one client
 * share one watch of the queue, which ends within a minute after the last {@code take}.
 */
public final class WorkQueue {
  private final KvClient client;
  private final QueueKeys keys;

  /** Same as {@link #WorkQueue(KvClient, Bytes)}. */
  public WorkQueue(QuorateClient client, Bytes name) {
    this((KvClient) client, name);
  }

  public WorkQueue(KvClient client, Bytes name) {
    this.client = client;
    this.keys = new QueueKeys(name.concat(Bytes.utf8("/")));
  }

  /**
   * Appends an item, and returns its key. The client's retries never append it twice. After
   * {@link OutcomeUnknownException} it may have been appended.
   */
  public CompletableFuture<Bytes> put(Bytes value) {
    return IdempotentRetry.retryWhileTemporary(client, client::snapshot, () -> true)
        .thenCompose(now -> {
          Bytes key = keys.item(now.revision(), ThreadLocalRandom.current().nextLong());
          return client
              .txn()
              .when(Compare.absent(key))
              .then(TxnOp.put(key, value))
              .commit()
              .thenApply(done -> key);
        });
  }

  /**
   * Waits for the first unclaimed item and claims it. The wait ends when the future is cancelled or
   * times out. A {@code get} on the future that is interrupted or times out cancels it.
   *
   * @return fails with {@link LostException} if the session ends first
   */
  public CompletableFuture<Item> take(Session session) {
    return taking(session);
  }

  /**
   * Blocks until an item is claimed.
   *
   * @return empty after the timeout
   * @throws InterruptedException if the thread is interrupted; no item is claimed then
   */
  public Optional<Item> take(Session session, Duration timeout) throws InterruptedException {
    return taking(session).await(timeout);
  }

  private CancellingFuture<Item> taking(Session session) {
    return taking(session, item -> item, Item::giveBack);
  }

  /**
   * Waits for an item and wraps it.
   *
   * @param giveBack receives an item that was claimed after the wait had ended
   */
  <T> CancellingFuture<T> taking(Session session, Function<Item, T> wrap, Consumer<T> giveBack) {
    CancellingFuture<T> taken = new CancellingFuture<>();
    Session.Reliance registration = session.relied(
        why -> taken.completeExceptionally(IdempotentRetry.lost(client, why, keys.prefix())));
    Futures.onComplete(taken, (item, failure) -> registration.close());
    QueueDispatcher.submit(keys, new QueueDispatcher.Worker(client, session, taken, claimed -> {
      Bytes claim = ItemClaim.keyOf(claimed.item().key());
      T item = wrap.apply(
          new Item(claimed.item(), Held.claimed(client, session, claim, claimed.revision())));
      if (!taken.complete(item)) {
        giveBack.accept(item);
      }
    }));
    return taken;
  }

  /** Returns the number of items, including claimed ones. Reads all keys of the queue. */
  public CompletableFuture<Long> size() {
    return count(client.pages(keys.range(), RangeOptions.DEFAULT.withKeysOnly().withoutCount()), 0);
  }

  private CompletableFuture<Long> count(PageReader pages, long before) {
    return pages.next().thenCompose(page -> {
      if (page.isEmpty()) {
        return CompletableFuture.completedFuture(before);
      }
      long items = page.get().kvs().stream().filter(keys::isItem).count();
      return count(pages, before + items);
    });
  }

  /** A claimed item. Thread-safe. */
  public final class Item implements AutoCloseable {
    private final KeyValue item;
    private final Held claim;
    private final AtomicInteger attempts = new AtomicInteger();
    private volatile boolean completed;

    private Item(KeyValue item, Held claim) {
      this.item = item;
      this.claim = claim;
    }

    public Bytes key() {
      return item.key();
    }

    public Bytes value() {
      return item.value();
    }

    /**
     * Returns the claim. Its token fences the work on the item. To release it makes the item
     * available to others.
     */
    public Held claim() {
      return claim;
    }

    /**
     * Deletes the item after the work is done. Fails with {@link LostException} if the claim was
     * lost, since another worker may process the item or have completed it. Fails with
     * {@link OutcomeUnknownException} only if a response was lost and the history is compacted.
     */
    public CompletableFuture<Void> done() {
      if (completed) {
        return CompletableFuture.allOf();
      }
      return IdempotentRetry.retryWhileTemporary(client, this::delete, () -> true)
          .thenCompose(done ->
              done.succeeded() || attempts.get() == 1 || !done.range(0).kvs().isEmpty()
                  ? CompletableFuture.completedFuture(done.succeeded())
                  // An earlier attempt has deleted the item, or another worker.
                  : ItemClaim.wasCompleted(client, item.key(), claim.fencingToken()))
          .thenAccept(own -> {
            claim.lose(own ? Loss.RELEASED : Loss.KEY_GONE);
            if (!own) {
              throw new CompletionException(new LostException(Loss.KEY_GONE, claim.key()));
            }
            completed = true;
          });
    }

    private CompletableFuture<TxnResult> delete() {
      attempts.incrementAndGet();
      return client
          .txn()
          .when(claim.fencingCondition())
          .then(TxnOp.delete(item.key()), TxnOp.delete(claim.key()))
          .otherwise(TxnOp.get(item.key()))
          .commit();
    }

    void giveBack() {
      Futures.ignore(claim.release());
    }

    /** Releases the claim. Unless {@link #done} was called, others can claim the item. */
    @Override
    public void close() {
      claim.close();
    }
  }
}
