package io.quorate.client.typed;

import io.quorate.client.TxnOp;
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

  /** Same as {@link #range(Object, Object)}, for the first entries up to a limit of at least 1. */
  public List<Entry<K, V>> range(K from, K to, int limit) {
    return scan(Scan.range(from, to).withLimit(limit));
  }

  /** Returns the entries whose keys start with a text or with the elements of a tuple. */
  public List<Entry<K, V>> startingWith(K key) {
    return transaction.range(layout.startingWith(key)).stream()
        .map(layout::entry)
        .toList();
  }

  /** Same as {@link #startingWith(Object)}, for the first entries up to a limit of at least 1. */
  public List<Entry<K, V>> startingWith(K key, int limit) {
    return scan(Scan.startingWith(key).withLimit(limit));
  }

  /**
   * Returns the entries of a scan up to its limit, in its order. Changes after the first key beyond
   * the limit cause no conflict.
   *
   * @throws IllegalArgumentException if the scan continues at the revision of an earlier page; use
   *     {@link Scan#atNewestRevision}
   */
  public List<Entry<K, V>> scan(Scan<K> scan) {
    TxnOp.Range read = scan.read(layout);
    return transaction.range(read.range(), read.options()).stream()
        .map(layout::entry)
        .toList();
  }
}
