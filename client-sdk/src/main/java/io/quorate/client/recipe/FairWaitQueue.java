package io.quorate.client.recipe;

import io.quorate.client.Compare;
import io.quorate.client.Compare.Relation;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A first-come, first-served queue under a key prefix. Each waiter puts its own key under its
 * lease. The create revisions of the keys define the order. Thread-safe.
 */
/*
 * The design follows etcd's client/v3/concurrency, but each waiter has its own key, not each session. So two threads of
 * one session also exclude each other. A waiter takes its place by a transaction on its own key, and reads the keys
 * ahead at one revision. Later waiters have greater revisions in every region, so the queue also works when a split
 * divides the prefix.
 */
final class FairWaitQueue {
  /**
   * Determines whether a waiter is blocked by those ahead of it.
   *
   * @param ahead waiters that can block
   * @param most maximum number of keys to consider
   * @param isBlocked receives the keys ahead, latest first; the next check follows the deletion of
   *     one of them
   */
  record Rule(Waiters ahead, int most, Predicate<List<KeyValue>> isBlocked) {
    /** Blocks while any waiter is ahead. */
    static Rule alone(Waiters ahead) {
      return new Rule(ahead, 1, before -> !before.isEmpty());
    }
  }

  private final KvClient client;

  FairWaitQueue(KvClient client) {
    this.client = client;
  }

  /**
   * Takes a place and waits until no one is ahead. The place is released when the future completes
   * otherwise: by {@code cancel}, by {@code orTimeout}, or because a {@code get} was interrupted or
   * timed out.
   */
  CancellingFuture<Held> enter(Session session, Bytes prefix, Bytes value, Rule rule) {
    return begin(session, prefix, value, rule, /* waits= */ true);
  }

  /** Takes a place, and releases it at once if others are ahead. Ends like {@link #enter}. */
  CompletableFuture<Optional<Held>> enterIfFree(
      Session session, Bytes prefix, Bytes value, Rule rule) {
    CancellingFuture<Held> entered = begin(session, prefix, value, rule, /* waits= */ false);
    CancellingFuture<Optional<Held>> result = new CancellingFuture<>();
    Futures.onComplete(result, (held, failure) -> entered.cancel(false));
    Futures.onComplete(entered, (held, failure) -> {
      if (failure instanceof Taken) {
        result.complete(Optional.empty());
      } else if (failure != null) {
        result.completeExceptionally(failure);
      } else if (!result.complete(Optional.of(held))) {
        Futures.ignore(held.release());
      }
    });
    return result;
  }

  /** Others are ahead in the queue. */
  private static final class Taken extends RuntimeException {
    Taken() {
      super("taken", null, false, false);
    }
  }

  private CancellingFuture<Held> begin(
      Session session, Bytes prefix, Bytes value, Rule rule, boolean waits) {
    CancellingFuture<Held> result = new CancellingFuture<>();
    long number = WaiterIds.take(session);
    Bytes key = rule.ahead().key(prefix, session.id(), number);
    AtomicInteger attempts = new AtomicInteger();
    CompletableFuture<Long> place = IdempotentRetry.retryWhileTemporary(
        client,
        () -> {
          attempts.incrementAndGet();
          return take(session, key, value);
        },
        () -> !result.isDone());
    Runnable onDeleted = () -> {
      // A failed attempt may still put the key. The reset allows only one reuse.
      if (attempts.compareAndSet(1, 0)) {
        WaiterIds.giveBack(session, number);
      }
    };
    Session.Reliance registration =
        session.relied(why -> result.completeExceptionally(IdempotentRetry.lost(client, why, key)));
    Futures.onComplete(result, (held, failure) -> {
      registration.close();
      // A caller can also end the wait with a value of its own, as completeOnTimeout does.
      if (held == null || !held.key().equals(key)) {
        Futures.onComplete(place, (revision, unknownOutcome) -> {
          if (unknownOutcome == null) {
            leave(session, key, Compare.createRevision(key, Relation.EQUAL, revision), onDeleted);
          } else {
            leaveUnknownPlace(session, key);
          }
        });
      }
    });
    Futures.onComplete(place, (revision, failure) -> {
      if (failure != null) {
        result.completeExceptionally(IdempotentRetry.ofSession(failure, key));
      } else {
        new ConditionWaiter<>(
                client,
                key,
                () -> check(
                    key,
                    revision,
                    rule,
                    waits,
                    () -> Held.created(client, session, key, revision, onDeleted)),
                result,
                held -> held.lose(Loss.RELEASED))
            .begin();
      }
    });
    return result;
  }

  /** Takes a place and returns its revision. Idempotent. */
  private CompletableFuture<Long> take(Session session, Bytes key, Bytes value) {
    return client
        .txn()
        .when(Compare.absent(key))
        .then(TxnOp.put(key, value, PutOptions.DEFAULT.withLease(session.id())))
        .otherwise(TxnOp.get(key))
        .commit()
        .thenApply(done ->
            done.succeeded() ? done.revision() : done.range(0).kvs().get(0).createRevision());
  }

  private CompletableFuture<ConditionWaiter.Seen<Held>> check(
      Bytes key, long place, Rule rule, boolean waits, Supplier<Held> grant) {
    return rule.ahead().lastBefore(client, place, rule.most()).thenCompose(ahead -> {
      if (!rule.isBlocked().test(ahead.kvs())) {
        return confirm(key, place, grant);
      }
      Set<Bytes> blocking = ahead.kvs().stream().map(KeyValue::key).collect(Collectors.toSet());
      return waits
          ? CompletableFuture.completedFuture(
              ConditionWaiter.Seen.waitFor(new ConditionWaiter.Awaited(blocking, ahead.revision())))
          : CompletableFuture.failedFuture(new Taken());
    });
  }

  /**
   * No key is ahead, and none can appear there. Confirms that the waiter's own key still exists.
   */
  private CompletableFuture<ConditionWaiter.Seen<Held>> confirm(
      Bytes key, long place, Supplier<Held> grant) {
    return client.get(key).thenApply(own -> {
      if (own.isEmpty() || own.get().createRevision() != place) {
        throw new CompletionException(new LostException(Loss.KEY_GONE, key));
      }
      return ConditionWaiter.Seen.enough(grant.get());
    });
  }

  /** Releases a place. The condition keeps a late request from deleting a reused key. */
  private void leave(Session session, Bytes key, Compare own, Runnable onDeleted) {
    if (!session.isLost()) {
      Futures.ignore(IdempotentRetry.retryWhileTemporary(
              client,
              () -> client.txn().when(own).then(TxnOp.delete(key)).commit(),
              () -> !session.isLost())
          .thenRun(onDeleted));
    }
  }

  /** Deletes a key now, and again after the deadline of the request that may still put it. */
  private void leaveUnknownPlace(Session session, Bytes key) {
    Runnable delete = () -> leave(session, key, Compare.exists(key), () -> {});
    delete.run();
    IdempotentRetry.pause(client, client.base().config().requestTimeout().toMillis())
        .execute(delete);
  }
}
