package io.quorate.client.recipe;

import io.quorate.client.Compare;
import io.quorate.client.Compare.Relation;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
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
 * has the suffix {@code /c}. Each change wakes all waiting workers.
 */
public final class WorkQueue {
  private static final Bytes CLAIM = Bytes.utf8("/c");
  /** Page size of the search for an unclaimed item. */
  private static final int PAGE = 100;

  private final KvClient client;
  private final Bytes prefix;

  /** Same as {@link #WorkQueue(KvClient, Bytes)}. */
  public WorkQueue(QuorateClient client, Bytes name) {
    this((KvClient) client, name);
  }

  public WorkQueue(KvClient client, Bytes name) {
    this.client = client;
    this.prefix = name.concat(Bytes.utf8("/"));
  }

  /** Appends an item exactly once, also when responses are lost. Returns its key. */
  public CompletableFuture<Bytes> put(Bytes value) {
    return IdempotentRetry.retryWhileTemporary(client, client::snapshot, () -> true)
        .thenCompose(now -> {
          Bytes key = prefix.concat(Bytes.utf8(String.format(
              "%016x-%016x", now.revision(), ThreadLocalRandom.current().nextLong())));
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
        why -> taken.completeExceptionally(IdempotentRetry.lost(client, why, prefix)));
    Futures.onComplete(taken, (item, failure) -> registration.close());
    new ConditionWaiter<>(
            client,
            () -> check(session, prefix, 0).thenApply(seen -> seen.map(wrap)),
            taken,
            giveBack)
        .begin();
    return taken;
  }

  /** Returns the number of items, including claimed ones. */
  public CompletableFuture<Long> size() {
    return client
        .range(KeyRange.prefix(prefix), RangeOptions.DEFAULT.withKeysOnly().withoutCount())
        .thenApply(
            found -> found.kvs().stream().filter(kv -> !isClaim(kv.key())).count());
  }

  private static boolean isClaim(Bytes key) {
    int length = key.length();
    return length > CLAIM.length() && key.slice(length - CLAIM.length(), length).equals(CLAIM);
  }

  /** Searches one page. All pages are read at one revision. */
  private CompletableFuture<ConditionWaiter.Seen<Item>> check(
      Session session, Bytes from, long revision) {
    RangeOptions page = RangeOptions.DEFAULT.withLimit(PAGE).withoutCount().at(revision);
    KeyRange rest = KeyRange.of(from, prefix.prefixEnd());
    return client.range(rest, page).thenCompose(found -> {
      List<KeyValue> kvs = found.kvs();
      for (int i = 0; i < kvs.size(); i++) {
        KeyValue kv = kvs.get(i);
        boolean last = i + 1 == kvs.size();
        if (last && found.more()) {
          // The claim of the last item, if any, is on the next page.
          return check(session, kv.key(), found.revision());
        }
        if (!isClaim(kv.key()) && (last || !kvs.get(i + 1).key().equals(kv.key().concat(CLAIM)))) {
          return claim(session, kv);
        }
      }
      return CompletableFuture.completedFuture(
          ConditionWaiter.Seen.waitFor(new ConditionWaiter.Awaited(
              KeyRange.prefix(prefix), found.revision(), /* deletesOnly= */ false)));
    });
  }

  private CompletableFuture<ConditionWaiter.Seen<Item>> claim(Session session, KeyValue item) {
    Bytes claim = item.key().concat(CLAIM);
    Bytes nonce = Bytes.utf8(String.format("%016x", ThreadLocalRandom.current().nextLong()));
    PutOptions underLease = PutOptions.DEFAULT.withLease(session.id());
    // The nonce shows after an unknown outcome whether the claim is this one.
    return IdempotentRetry.retryWhileTemporary(
            client,
            () -> client
                .txn()
                .when(
                    Compare.modRevision(item.key(), Relation.EQUAL, item.modRevision()),
                    Compare.absent(claim))
                .then(TxnOp.put(claim, nonce, underLease))
                .otherwise(TxnOp.get(claim))
                .commit(),
            () -> !session.isLost())
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(IdempotentRetry.ofSession(failure, claim)))
        .thenApply(done -> {
          if (done.succeeded()) {
            return seen(session, item, claim, done.revision());
          }
          Optional<KeyValue> other = done.range(0).kvs().stream().findFirst();
          return other.isPresent() && other.get().value().equals(nonce)
              ? seen(session, item, claim, other.get().createRevision())
              : ConditionWaiter.Seen.again();
        });
  }

  private ConditionWaiter.Seen<Item> seen(Session session, KeyValue item, Bytes claim, long token) {
    return ConditionWaiter.Seen.enough(new Item(item, Held.created(client, session, claim, token)));
  }

  /** A claimed item. Thread-safe. */
  public final class Item implements AutoCloseable {
    private final KeyValue item;
    private final Held claim;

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
     * lost, since another worker may process the item.
     */
    public CompletableFuture<Void> done() {
      return IdempotentRetry.retryWhileTemporary(
              client,
              () -> client
                  .txn()
                  .when(claim.fencingCondition())
                  .then(TxnOp.delete(item.key()), TxnOp.delete(claim.key()))
                  .otherwise(TxnOp.get(item.key()))
                  .commit(),
              () -> true)
          .thenAccept(done -> {
            boolean gone = done.succeeded() || done.range(0).kvs().isEmpty();
            claim.lose(gone ? Loss.RELEASED : Loss.KEY_GONE);
            if (!gone) {
              throw new CompletionException(new LostException(Loss.KEY_GONE, claim.key()));
            }
          });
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
