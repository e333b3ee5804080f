package io.quorate.client.recipe;

import io.quorate.client.ClientClosedException;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Relation;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.TxnOp;
import io.quorate.client.lease.Session;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ownership of a key under a session's lease: a lock, a permit, a leadership or a registration. It
 * lasts until it is released or {@link #lost} completes. Another client may already own the key
 * <em>before</em> the loss is noticed here. So fence work that two owners must not do at the same
 * time: use {@link #guard} in a transaction, or {@link #token} in another system. Thread-safe.
 */
public final class Held implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Held.class);

  private final KvClient client;
  private final Session session;
  private final Bytes key;
  private final long token;
  private final Compare guard;
  private final CompletableFuture<Loss> lost = new CompletableFuture<>();
  private final Runnable onDeleted;
  private final WatchRetry retry;
  private volatile @Nullable Watch watch;

  private Held(
      KvClient client, Session session, Bytes key, long token, Compare guard, Runnable onDeleted) {
    this.client = client;
    this.session = session;
    this.key = key;
    this.token = token;
    this.guard = guard;
    this.onDeleted = onDeleted;
    this.retry = new WatchRetry(client, KeyRange.single(key));
  }

  /**
   * Creates the ownership of a key that was created for it.
   *
   * @param onDeleted follows each successful release
   */
  static Held created(
      KvClient client, Session session, Bytes key, long revision, Runnable onDeleted) {
    Compare guard = Compare.createRevision(key, Relation.EQUAL, revision);
    return new Held(client, session, key, revision, guard, onDeleted).begin(Runnable::run);
  }

  /** Same, for the claim of an item. Its watch starts after a pause, so short work needs none. */
  static Held claimed(KvClient client, Session session, Bytes key, long revision) {
    Compare guard = Compare.createRevision(key, Relation.EQUAL, revision);
    return new Held(client, session, key, revision, guard, () -> {})
        .begin(IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS));
  }

  /** Creates the ownership of a key that may have existed under another lease. */
  static Held taken(KvClient client, Session session, Bytes key, long revision) {
    Compare guard = Compare.lease(key, Relation.EQUAL, session.id());
    return new Held(client, session, key, revision, guard, () -> {}).begin(Runnable::run);
  }

  private Held begin(Executor watchStarter) {
    Session.Reliance registration = session.relied(why -> lose(Loss.of(why)));
    Futures.ignore(lost.thenRun(registration::close));
    watchStarter.execute(() -> watchKey(token));
    return this;
  }

  public Bytes key() {
    return key;
  }

  public Session session() {
    return session;
  }

  /**
   * Returns the revision that granted the ownership. It is greater than the token of every earlier
   * owner: a resource that has seen a greater token must refuse a smaller one.
   */
  public long fencingToken() {
    return token;
  }

  /** @deprecated use {@link #fencingToken} */
  @Deprecated
  public long token() {
    return fencingToken();
  }

  /** Returns a transaction condition that fails after the ownership was lost. */
  public Compare fencingCondition() {
    return guard;
  }

  /** @deprecated use {@link #fencingCondition} */
  @Deprecated
  public Compare guard() {
    return fencingCondition();
  }

  /** Returns a future that completes when the ownership is released or lost. It never fails. */
  public CompletableFuture<Loss> lost() {
    return lost.copy();
  }

  /** Returns whether this client still owns the key, as far as it knows. */
  public boolean isHeld() {
    return !lost.isDone() && !session.proven().isZero();
  }

  /** Releases the ownership. Others can acquire it when the future completes. */
  public CompletableFuture<Void> release() {
    lose(Loss.RELEASED);
    return IdempotentRetry.retryWhileTemporary(
            client, () -> client.txn().when(guard).then(TxnOp.delete(key)).commit(), () -> true)
        .thenRun(onDeleted);
  }

  /** Releases the ownership and blocks until that is done. */
  @Override
  public void close() {
    release().join();
  }

  void lose(Loss why) {
    if (lost.complete(why)) {
      Watch open = watch;
      if (open != null) {
        open.close();
      }
    }
  }

  private boolean isOurs(KeyValue kv) {
    return kv.lease() == session.id();
  }

  private void watchKey(long seen) {
    if (lost.isDone()) {
      return;
    }
    Watch opened = client.watch(
        KeyRange.single(key), WatchOptions.DEFAULT.from(seen + 1), new WatchListener() {
          @Override
          public void onUpdate(WatchUpdate update) {
            for (WatchEvent event : update.events()) {
              if (event.type() == WatchEvent.Type.DELETE || !isOurs(event.kv())) {
                lose(Loss.KEY_GONE);
              }
            }
          }

          @Override
          public void onEnd(Throwable cause) {
            recover(cause);
          }
        });
    watch = opened;
    if (lost.isDone()) {
      opened.close();
    }
  }

  private void recover(Throwable cause) {
    if (lost.isDone() || retry.schedule(cause, this::checkAgain)) {
      return;
    }
    if (cause instanceof ClientClosedException) {
      lose(Loss.SESSION_CLOSED);
    } else {
      LOG.warn("key={} can no longer be watched, and counts as lost", key, cause);
      lose(Loss.UNPROVEN);
    }
  }

  /** Reads the key again after the watch ended, for example because of a compaction. */
  private void checkAgain() {
    if (lost.isDone()) {
      return;
    }
    Futures.onComplete(client.range(KeyRange.single(key)), (found, failure) -> {
      if (failure != null) {
        recover(Futures.cause(failure));
        return;
      }
      Optional<KeyValue> kv = found.kvs().stream().findFirst();
      if (kv.isPresent() && isOurs(kv.get()) && kv.get().createRevision() <= token) {
        watchKey(found.revision());
      } else {
        lose(Loss.KEY_GONE);
      }
    });
  }
}
