package io.quorate.client.typed;

import io.quorate.client.KvClient;
import io.quorate.client.NumberOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.Committed;
import io.quorate.model.Bytes;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A {@link TypedView} whose methods return futures. They complete, and functions run, on the client's callback threads. Thread-safe. */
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

  public CompletableFuture<Map<K, V>> getAll(Collection<K> keys) {
    return operations.getAll(keys).start(client);
  }

  public CompletableFuture<Page<K, V>> page(Scan<K> scan) {
    return scan.on(operations.layout()).start(client);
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
    return operations.compareAndSet(key, expected, value).start(client);
  }

  public CompletableFuture<V> update(K key, Function<Optional<V>, V> function) {
    Bytes stored = operations.layout().key(key);
    return CallResults.map(
        client.<V>transact(transaction -> transaction
            .get(stored)
            .thenApplyAsync(
                found -> operations.update(key, found, function, transaction::write),
                client.base().callbackExecutor())),
        Committed::value);
  }

  public CompletableFuture<Long> add(K key, long delta) {
    return add(key, delta, NumberOptions.DEFAULT);
  }

  public CompletableFuture<Long> add(K key, long delta, NumberOptions options) {
    return operations.add(key, delta, options).start(client);
  }

  public CompletableFuture<K> append(K prefix, V value) {
    return operations.append(prefix, value).start(client);
  }

  public CompletableFuture<Boolean> delete(K key) {
    return operations.delete(key).start(client);
  }
}
