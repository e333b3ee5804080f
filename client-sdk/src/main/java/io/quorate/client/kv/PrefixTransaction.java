package io.quorate.client.kv;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.Transaction;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A transaction on the keys with a prefix. Thread-safe. */
record PrefixTransaction(Transaction whole, KeyPrefix keys) implements Transaction {
  @Override
  public long start() {
    return whole.start();
  }

  @Override
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return whole.get(keys.add(key)).thenApply(found -> found.map(keys::remove));
  }

  @Override
  public CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> wanted) {
    return whole.getAll(wanted.stream().map(keys::add).toList()).thenApply(keys::remove);
  }

  @Override
  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return whole.range(keys.add(range), options).thenApply(keys::remove);
  }

  @Override
  public void put(Bytes key, Bytes value, long lease) {
    whole.put(keys.add(key), value, lease);
  }

  @Override
  public void write(TxnOp operation) {
    whole.write(keys.addInTxn(operation));
  }

  @Override
  public void delete(Bytes key) {
    whole.delete(keys.add(key));
  }

  @Override
  public CompletableFuture<Long> delete(KeyRange range) {
    return whole.delete(keys.add(range));
  }

  @Override
  public void require(Compare condition) {
    whole.require(keys.add(condition));
  }
}
