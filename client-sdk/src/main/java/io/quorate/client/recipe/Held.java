package io.quorate.client.recipe;

import io.quorate.client.BaseClient;
import io.quorate.client.ClientClosedException;
import io.quorate.client.Compare;
import io.quorate.client.Compare.Relation;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.call.CallResults;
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
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ownership of a key under a session's lease: a lock, a permit, a leadership or a registration. It
 * lasts until it is released or {@link #lost} completes. Another client may already own the key
 * <em>before</em> the loss is noticed here. So fence work that two owners must not do at the same
 * time: use {@link #fencingCondition} in a transaction, or {@link #fencingToken} in another system.
 * Thread-safe.
 */
public final class Held implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Held.class);

  private final KvClient client;
  private final Session session;
  private final Bytes key;
  private final long token;

  /** Null unless a later put can take the key over. */
  private final @Nullable Registration registration;

  /** Completes at the loss. No callback of the user depends on it. */
  private final CompletableFuture<Loss> lost = new CompletableFuture<>();

  private final Runnable onDeleted;
  private final WatchRetry retry;
  private volatile @Nullable Watch watch;

  /** Revision of the last write of a registration's key through this object. */
  private volatile long written;

  /** The end of the last step that depends on {@link #written}. It never fails. */
  private final AtomicReference<CompletableFuture<?>> lastStep =
      new AtomicReference<>(CompletableFuture.allOf());

  private Held(
      KvClient client,
      Session session,
      Bytes key,
      long token,
      @Nullable Registration registration,
      Runnable onDeleted) {
    this.client = client;
    this.session = session;
    this.key = key;
    this.token = token;
    this.written = token;
    this.registration = registration;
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
    return new Held(client, session, key, revision, null, onDeleted).begin(Runnable::run);
  }

  /** Same, for the claim of an item. Its watch starts after a pause, so short work needs none. */
  static Held claimed(KvClient client, Session session, Bytes key, long revision) {
    return new Held(client, session, key, revision, null, () -> {})
        .begin(IdempotentRetry.pause(client, IdempotentRetry.PAUSE_MILLIS));
  }

  /** Creates the ownership of a key that may have had another owner, even under the same lease. */
  static Held taken(
      KvClient client, Session session, Bytes key, long revision, Registration registration) {
    Held held = new Held(client, session, key, revision, registration, () -> {});
    Futures.ignore(registration.replaced().thenRun(() -> held.lose(Loss.KEY_GONE)));
    return held.begin(Runnable::run);
  }

  private Held begin(Executor watchStarter) {
    Session.Reliance reliance = session.relied(why -> lose(Loss.of(why)));
    Futures.ignore(lost.thenRun(reliance::close));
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

  /**
   * Returns a transaction condition that fails after the ownership was lost. It can be kept: writes
   * of the key under the session's lease do not change it.
   */
  public Compare fencingCondition() {
    return registration != null
        ? registration.condition()
        : Compare.createRevision(key, Relation.EQUAL, token);
  }

  /** Returns a future that completes when the ownership is released or lost. It never fails. */
  public CompletableFuture<Loss> lost() {
    return CallResults.isolated(lost, BaseClient.callbacks(client));
  }

  /** Returns whether this client still owns the key, as far as it knows. */
  public boolean isHeld() {
    return !lost.isDone() && !session.proven().isZero();
  }

  /** Releases the ownership. Others can acquire it when the future completes. */
  public CompletableFuture<Void> release() {
    lose(Loss.RELEASED);
    return afterWrites(() -> IdempotentRetry.retryWhileTemporary(
                client, () -> whileOwned(client, TxnOp.delete(key)), () -> true)
            .thenAccept(done -> onKeyGone(/* deleted= */ done.succeeded())))
        .thenRun(onDeleted);
  }

  /** Changes the value. Fails with {@link LostException} and writes nothing after a loss. */
  CompletableFuture<Void> write(KvClient writer, Bytes value) {
    TxnOp put = TxnOp.put(key, value, PutOptions.DEFAULT.withLease(session.id()));
    // The release of a registration needs the outcome, so it does not end the attempts.
    BooleanSupplier wanted = registration != null ? () -> !session.isLost() : this::isHeld;
    return afterWrites(
        () -> IdempotentRetry.retryWhileTemporary(writer, () -> whileOwned(writer, put), wanted)
            .thenAccept(this::onWritten));
  }

  /**
   * Executes an operation unless the key has another owner. A registration first expects its own
   * last write. That keeps a late attempt from undoing later writes, and issues no condition that a
   * successor would have to invalidate.
   */
  private CompletableFuture<TxnResult> whileOwned(KvClient writer, TxnOp operation) {
    Supplier<CompletableFuture<TxnResult>> fenced =
        () -> writer.txn().when(fencingCondition()).then(operation).commit();
    if (registration == null) {
      return fenced.get();
    }
    return writer
        .txn()
        .when(Compare.modRevision(key, Relation.EQUAL, written))
        .then(operation)
        .commit()
        .thenCompose(
            done -> done.succeeded() ? CompletableFuture.completedFuture(done) : fenced.get());
  }

  private void onWritten(TxnResult done) {
    if (!done.succeeded()) {
      onKeyGone(/* deleted= */ false);
      throw new CompletionException(new LostException(Loss.KEY_GONE, key));
    }
    written = done.revision();
  }

  /** Ends the ownership of a key that was deleted, or may have another owner. */
  private void onKeyGone(boolean deleted) {
    if (registration != null) {
      registration.end(deleted);
    }
    lose(Loss.KEY_GONE);
  }

  /**
   * Runs a step when {@link #written} includes all earlier writes. Cancellation does not end it.
   */
  private <T> CompletableFuture<T> afterWrites(Supplier<CompletableFuture<T>> step) {
    if (registration == null) {
      return step.get();
    }
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    CompletableFuture<T> result = lastStep.getAndSet(ended).thenCompose(before -> step.get());
    // The step must end before the caller's callbacks run, which may wait for the next one.
    return result.whenComplete((value, failure) -> ended.complete(true)).copy();
  }

  /** Releases the ownership and blocks until that is done. */
  @Override
  public void close() {
    release().join();
  }

  void lose(Loss why) {
    boolean first = lost.complete(why);
    Watch open = watch;
    if (first && open != null) {
      open.close();
    }
  }

  /** Ends the ownership unless this version of the key is its own. */
  private void check(KeyValue kv) {
    boolean recreated = kv.createRevision() > token;
    if (recreated || kv.lease() != session.id()) {
      onKeyGone(/* deleted= */ recreated);
    }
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
              if (event.type() == WatchEvent.Type.DELETE) {
                onKeyGone(/* deleted= */ true);
              } else {
                check(event.kv());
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
      if (kv.isPresent()) {
        check(kv.get());
        watchKey(found.revision());
      } else {
        onKeyGone(/* deleted= */ true);
      }
    });
  }
}
