package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.WaitingCaller;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the function of an asynchronous transaction on the thread that waits for it. Used once.
 *
 * @hidden
 */
@Internal
public final class CallerThreadTransaction<T> {
  private final Function<BlockingTransaction, T> body;
  private final Waiting waiting;

  /** Holds at most the next attempt, the completion and a wake-up. */
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

  private volatile boolean abandoned;
  private volatile boolean mayCommit;
  private volatile @Nullable Throwable thrown;

  private CallerThreadTransaction(Function<BlockingTransaction, T> body, Waiting waiting) {
    this.body = body;
    this.waiting = waiting;
  }

  /**
   * Runs a transaction and waits for it. An exception of the function reaches the caller unchanged.
   *
   * @param start starts the transaction with a function, and with the executor that must run it
   */
  public static <T> Committed<T> run(
      Function<BlockingTransaction, T> body,
      Waiting waiting,
      BiFunction<
              Function<Transaction, CompletableFuture<T>>,
              Executor,
              CompletableFuture<Committed<T>>>
          start) {
    CallerThreadTransaction<T> transaction = new CallerThreadTransaction<>(body, waiting);
    return transaction.await(
        start.apply(transaction::attempt, (WaitingCaller) transaction::submit));
  }

  private CompletableFuture<T> attempt(Transaction transaction) {
    if (abandoned) {
      return CompletableFuture.failedFuture(
          new CancellationException("the calling thread was interrupted"));
    }
    mayCommit = false;
    try {
      T value = body.apply(new WaitingTransaction(transaction, waiting));
      mayCommit = true;
      return CompletableFuture.completedFuture(value);
    } catch (RuntimeException | Error e) {
      thrown = Futures.cause(e) instanceof ConflictException ? null : e;
      return CompletableFuture.failedFuture(e);
    }
  }

  private void submit(Runnable task) {
    tasks.add(task);
    if (abandoned) {
      drain();
    }
  }

  /** Lets an abandoned transaction end, so that it releases its keys. */
  private void drain() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
      task.run();
    }
  }

  private Committed<T> await(CompletableFuture<Committed<T>> result) {
    Futures.onComplete(result, (committed, failure) -> tasks.add(() -> {}));
    try {
      while (!result.isDone()) {
        tasks.take().run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    // An interrupted wait must not report the cancellation below.
    CompletableFuture<Committed<T>> outcome = result.isDone() ? result : new CompletableFuture<>();
    abandoned = true;
    drain();
    if (thrown instanceof Error error) {
      throw error;
    }
    if (thrown instanceof RuntimeException exception) {
      throw exception;
    }
    return waiting.on(outcome, /* writes= */ mayCommit);
  }

  /** A transaction whose reads block. Owned by its function. Not thread-safe. */
  private record WaitingTransaction(Transaction transaction, Waiting waiting)
      implements BlockingTransaction {
    @Override
    public long start() {
      return transaction.start();
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
      return waiting.on(transaction.get(key), false);
    }

    @Override
    public List<KeyValue> range(KeyRange range, RangeOptions options) {
      // The caller cannot see the count, which would depend on the whole range.
      return waiting.on(transaction.range(range, options.withoutCount()), false).kvs();
    }

    @Override
    public void put(Bytes key, Bytes value, long lease) {
      transaction.put(key, value, lease);
    }

    @Override
    public Map<Bytes, KeyValue> getAll(Collection<Bytes> keys) {
      return waiting.on(transaction.getAll(keys), false);
    }

    @Override
    public long count(KeyRange range) {
      return waiting
          .on(transaction.range(range, RangeOptions.DEFAULT.withCountOnly()), false)
          .count();
    }

    @Override
    public void require(Compare condition) {
      transaction.require(condition);
    }

    @Override
    public void write(TxnOp operation) {
      transaction.write(operation);
    }

    @Override
    public void delete(Bytes key) {
      transaction.delete(key);
    }

    @Override
    public long delete(KeyRange range) {
      return waiting.on(transaction.delete(range), false);
    }
  }
}
