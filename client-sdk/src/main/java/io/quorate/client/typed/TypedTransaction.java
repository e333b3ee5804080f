package io.quorate.client.typed;

import io.quorate.client.txn.BlockingTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A {@link TypedView} within one attempt of a transaction. It sees the transaction's own writes.
 */
public final class TypedTransaction<K, V> {
  private final BlockingTransaction transaction;
  private final Layout<K, V> layout;

  TypedTransaction(BlockingTransaction transaction, Layout<K, V> layout) {
    this.transaction = transaction;
    this.layout = layout;
  }

  public Optional<V> get(K key) {
    return transaction.get(layout.key(key)).map(layout::valueOf);
  }

  public void put(K key, V value) {
    transaction.put(layout.key(key), layout.values().encode(value));
  }

  public void put(K key, V value, Duration ttl) {
    transaction.put(layout.key(key), layout.values().encode(value), ttl);
  }

  public void delete(K key) {
    transaction.delete(layout.key(key));
  }

  /** Returns the entries from a key on and before another one. */
  public List<Entry<K, V>> range(K from, K to) {
    return transaction.range(layout.range(from, to)).stream().map(layout::entry).toList();
  }

  /** Returns the entries whose keys start with a text or with the elements of a tuple. */
  public List<Entry<K, V>> startingWith(K key) {
    return transaction.range(layout.startingWith(key)).stream()
        .map(layout::entry)
        .toList();
  }
}
