package io.quorate.client.typed;

import io.quorate.client.BaseClient;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.NumberOptions;
import io.quorate.client.Operation;
import io.quorate.client.PutOptions;
import io.quorate.client.RequestOptions;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.UpdateQueue;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchOptions;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.NumberChange;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TypedView} whose methods return futures. They complete, and functions run, on the
 * client's callback threads. Thread-safe.
 */
public final class AsyncTypedView<K, V> {
  private final KvClient client;
  private final TypedOperations<K, V> operations;

  AsyncTypedView(KvClient client, TypedOperations<K, V> operations) {
    this.client = client;
    this.operations = operations;
  }

  public CompletableFuture<Optional<V>> get(K key) {
    return operations.get(key).start(client);
  }

  public CompletableFuture<Optional<Entry<K, V>>> getEntry(K key) {
    return operations.getEntry(key).start(client);
  }

  public CompletableFuture<Optional<Duration>> timeToLive(K key) {
    return operations.timeToLive(key).start(client);
  }

  public CompletableFuture<Map<K, V>> getAll(Collection<K> keys) {
    return operations.getAll(keys).start(client);
  }

  public CompletableFuture<Page<K, V>> page(Scan<K> scan) {
    return scan.page(operations.layout()).start(client);
  }

  public CompletableFuture<Long> count(Scan<K> scan) {
    return operations.count(scan).start(client);
  }

  public CompletableFuture<List<Scan<K>>> split(Scan<K> scan, int parts) {
    return Futures.publish(
        scan.split(client, operations.layout(), parts), Runnable::run, Futures::cause);
  }

  public CompletableFuture<Long> put(K key, V value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  public CompletableFuture<Long> put(K key, V value, PutOptions options) {
    return operations.put(key, value, options).start(client);
  }

  public CompletableFuture<Long> putAll(Map<K, V> values) {
    return operations.putAll(values).start(client);
  }

  public CompletableFuture<Boolean> putIfAbsent(K key, V value) {
    return putIfAbsent(key, value, PutOptions.DEFAULT);
  }

  public CompletableFuture<Boolean> putIfAbsent(K key, V value, PutOptions options) {
    return operations.putIfAbsent(key, value, options).start(client);
  }

  public CompletableFuture<Boolean> compareAndSet(K key, V expected, V value) {
    CompletableFuture<Optional<Boolean>> first =
        operations.compareBytesAndSet(key, expected, value).start(client);
    return CallResults.cancelling(
        first,
        Futures.publish(
            first.thenCompose(decided -> decided
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> transact(
                    key,
                    RequestOptions.DEFAULT,
                    (tx, found) ->
                        operations.compareAndSet(key, found, expected, value, tx::write)))),
            Runnable::run,
            Futures::cause));
  }

  /** See {@link TypedView#update}: the result null deletes the key. */
  public CompletableFuture<@Nullable V> update(K key, Function<Optional<V>, @Nullable V> function) {
    UpdateQueue.Place place =
        BaseClient.enterUpdates(client, operations.layout().key(key));
    BiFunction<Transaction, Optional<KeyValue>, Optional<V>> body = (tx, found) ->
        place.compute(() -> operations.update(key, found, function, tx::write, tx::delete));
    return CallResults.<Optional<V>, @Nullable V>map(
        place.send(options -> transact(key, options, body)), value -> value.orElse(null));
  }

  /** Runs a transaction that reads one key. */
  private <T> CompletableFuture<T> transact(
      K key, RequestOptions options, BiFunction<Transaction, Optional<KeyValue>, T> body) {
    Bytes stored = operations.layout().key(key);
    Operation.Transact<T> transaction = new Operation.Transact<>(tx -> tx.get(stored)
        .thenApplyAsync(found -> body.apply(tx, found), BaseClient.callbacks(client)));
    return CallResults.map(client.execute(transaction, options), Committed::value);
  }

  public CompletableFuture<Long> add(K key, long delta) {
    return add(key, delta, NumberOptions.DEFAULT);
  }

  public CompletableFuture<Long> add(K key, long delta, NumberOptions options) {
    return operations.change(key, NumberChange.Kind.ADD, delta, options).start(client);
  }

  public CompletableFuture<Long> min(K key, long number) {
    return operations
        .change(key, NumberChange.Kind.MIN, number, NumberOptions.DEFAULT)
        .start(client);
  }

  public CompletableFuture<Long> max(K key, long number) {
    return operations
        .change(key, NumberChange.Kind.MAX, number, NumberOptions.DEFAULT)
        .start(client);
  }

  public CompletableFuture<K> append(K prefix, V value) {
    return operations.append(prefix, value).start(client);
  }

  public CompletableFuture<Boolean> delete(K key) {
    return operations.delete(key).start(client);
  }

  public CompletableFuture<Long> deleteAll(Collection<K> keys) {
    return client.deleteAll(operations.layout().keysOf(keys));
  }

  public CompletableFuture<Long> deleteRange(Scan<K> scan) {
    return operations.deleteRange(scan).start(client);
  }

  /**
   * Watches the range of a scan. Without a first revision, the watch has the writes that begin
   * after {@link Watch#started} has completed.
   */
  public Watch watch(Scan<K> scan, WatchOptions options, ChangeListener<K, V> listener) {
    Layout<K, V> layout = operations.layout();
    return client.watch(scan.read(layout).range(), options, DecodingListener.of(layout, listener));
  }

  /** Runs a transaction on the keys of this view, see {@link KvClient#transact(Function)}. */
  public <T> CompletableFuture<Committed<T>> transact(
      Function<AsyncTypedTransaction<K, V>, CompletableFuture<T>> body) {
    return client.transact(transaction -> body.apply(in(transaction)));
  }

  /** Returns this view within a transaction, which may also use other views. */
  public AsyncTypedTransaction<K, V> in(Transaction transaction) {
    return new AsyncTypedTransaction<>(transaction, operations.layout());
  }
}
