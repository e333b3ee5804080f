package io.quorate.client.recipe;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Session;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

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
   * @param blockedBy receives the keys ahead, latest first; returns the range where a deletion must
   *     happen before the next check, or an empty value if the waiter is not blocked
   */
  record Rule(Waiters ahead, int most, Function<List<KeyValue>, Optional<KeyRange>> blockedBy) {
    /** Blocks while any waiter is ahead. */
    static Rule alone(Waiters ahead) {
      return new Rule(
          ahead, 1, before -> before.stream().findFirst().map(kv -> KeyRange.single(kv.key())));
    }
  }

  private final KvClient client;

  FairWaitQueue(KvClient client) {
    this.client = client;
  }

  /** Returns a unique key for a waiter. */
  static Bytes ownKey(Bytes prefix, Session session) {
    return prefix.concat(Bytes.utf8(
        String.format("%016x-%016x", session.id(), ThreadLocalRandom.current().nextLong())));
  }

  /**
   * Takes a place and waits until no one is ahead. The place is released when the future completes
   * otherwise: by {@code cancel}, by {@code orTimeout}, or because a {@code get} was interrupted or
   * timed out.
   */
  CancellingFuture<Held> enter(Session session, Bytes key, Bytes value, Rule rule) {
    return begin(session, key, value, rule, /* waits= */ true);
  }

  /** Takes a place, and releases it at once if others are ahead. */
  CompletableFuture<Optional<Held>> enterIfFree(
      Session session, Bytes key, Bytes value, Rule rule) {
    return begin(session, key, value, rule, /* waits= */ false)
        .thenApply(Optional::of)
        .exceptionally(failure -> {
          if (Futures.cause(failure) instanceof Taken) {
            return Optional.empty();
          }
          throw new CompletionException(Futures.cause(failure));
        });
  }

  /** Others are ahead in the queue. */
  private static final class Taken extends RuntimeException {
    Taken() {
      super("taken", null, false, false);
    }
  }

  private CancellingFuture<Held> begin(
      Session session, Bytes key, Bytes value, Rule rule, boolean waits) {
    CancellingFuture<Held> result = new CancellingFuture<>();
    CompletableFuture<Long> place = IdempotentRetry.retryWhileTemporary(
        client, () -> take(session, key, value), () -> !result.isDone());
    Session.Reliance registration =
        session.relied(why -> result.completeExceptionally(IdempotentRetry.lost(client, why, key)));
    Futures.onComplete(result, (held, failure) -> {
      registration.close();
      if (failure != null) {
        Futures.onComplete(
            place, (revision, unknownOutcome) -> leave(session, key, unknownOutcome != null));
      }
    });
    Futures.onComplete(place, (revision, failure) -> {
      if (failure != null) {
        result.completeExceptionally(IdempotentRetry.ofSession(failure, key));
      } else {
        new ConditionWaiter<>(
                client,
                () -> check(session, key, revision, rule, waits),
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
      Session session, Bytes key, long place, Rule rule, boolean waits) {
    return rule.ahead().lastBefore(client, place, rule.most()).thenCompose(ahead -> {
      Optional<KeyRange> blocked = rule.blockedBy().apply(ahead.kvs());
      if (blocked.isEmpty()) {
        return confirm(session, key, place);
      }
      return waits
          ? CompletableFuture.completedFuture(ConditionWaiter.Seen.waitFor(
              new ConditionWaiter.Awaited(blocked.get(), ahead.revision(), true)))
          : CompletableFuture.failedFuture(new Taken());
    });
  }

  /**
   * No key is ahead, and none can appear there. Confirms that the waiter's own key still exists.
   */
  private CompletableFuture<ConditionWaiter.Seen<Held>> confirm(
      Session session, Bytes key, long place) {
    return client.get(key).thenApply(own -> {
      if (own.isEmpty() || own.get().createRevision() != place) {
        throw new CompletionException(new LostException(Loss.KEY_GONE, key));
      }
      return ConditionWaiter.Seen.enough(Held.created(client, session, key, place));
    });
  }

  /**
   * Releases a place.
   *
   * @param outcomeUnknown whether a request with an unknown outcome may still put the key
   */
  private void leave(Session session, Bytes key, boolean outcomeUnknown) {
    if (session.isLost()) {
      return;
    }
    Futures.ignore(IdempotentRetry.retryWhileTemporary(
        client, () -> client.delete(key), () -> !session.isLost()));
    if (outcomeUnknown) {
      // The request can no longer be executed after its deadline.
      IdempotentRetry.pause(client, client.base().config().requestTimeout().toMillis())
          .execute(() -> leave(session, key, false));
    }
  }
}
