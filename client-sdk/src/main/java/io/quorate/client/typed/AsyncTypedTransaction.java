package io.quorate.client.typed;

import io.quorate.client.TxnOp;
import io.quorate.client.txn.Transaction;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A {@link TypedTransaction} whose reads return futures. Thread-safe. */
public final class AsyncTypedTransaction<K, V> extends TypedWriter<K, V> {
  private final Transaction transaction;

  AsyncTypedTransaction(Transaction transaction, Layout<K, V> layout) {
    super(transaction, layout);
    this.transaction = transaction;
  }

  public CompletableFuture<Optional<V>> get(K key) {
    return transaction.get(layout.key(key)).thenApply(found -> found.map(layout::valueOf));
  }

  public CompletableFuture<Optional<Entry<K, V>>> getEntry(K key) {
    return transaction.get(layout.key(key)).thenApply(found -> found.map(layout::entry));
  }

  public CompletableFuture<Map<K, V>> getAll(Collection<K> keys) {
    return transaction.getAll(layout.keysOf(keys)).thenApply(layout::valuesOf);
  }

  public CompletableFuture<List<Entry<K, V>>> scan(Scan<K> scan) {
    TxnOp.Range read = scan.read(layout);
    return transaction
        .range(read.range(), read.options())
        .thenApply(found -> layout.entries(found.kvs()));
  }

  public CompletableFuture<Long> count(Scan<K> scan) {
    TxnOp.Range read = scan.count(layout);
    return transaction
        .range(read.range(), read.options())
        .thenApply(found -> scan.limited(found.count()));
  }

  public CompletableFuture<Long> deleteRange(Scan<K> scan) {
    return transaction.delete(scan.deleted(layout));
  }
}
