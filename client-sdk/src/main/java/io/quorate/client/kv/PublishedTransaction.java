package io.quorate.client.kv;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.Transaction;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * A transaction whose reads complete on an executor. Their dependents are the user's code, which
 * must not run on an I/O thread. Thread-safe.
 */
record PublishedTransaction(Transaction direct, Executor callbacks) implements Transaction {
  @Override
  public long start() {
    return direct.start();
  }

  @Override
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return CallResults.isolated(direct.get(key), callbacks);
  }

  @Override
  public CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> keys) {
    return CallResults.isolated(direct.getAll(keys), callbacks);
  }

  @Override
  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return CallResults.isolated(direct.range(range, options), callbacks);
  }

  @Override
  public void put(Bytes key, Bytes value, long lease) {
    direct.put(key, value, lease);
  }

  @Override
  public void write(TxnOp operation) {
    direct.write(operation);
  }

  @Override
  public void delete(Bytes key) {
    direct.delete(key);
  }

  @Override
  public CompletableFuture<Long> delete(KeyRange range) {
    return CallResults.isolated(direct.delete(range), callbacks);
  }

  @Override
  public void require(Compare condition) {
    direct.require(condition);
  }
}
