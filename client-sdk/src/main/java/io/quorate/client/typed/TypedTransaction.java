package io.quorate.client.typed;

import io.quorate.client.TxnOp;
import io.quorate.client.txn.BlockingTransaction;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A {@link TypedView} within one attempt of a transaction. It sees the transaction's own writes.
 */
public final class TypedTransaction<K, V> extends TypedWriter<K, V> {
  private final BlockingTransaction transaction;

  TypedTransaction(BlockingTransaction transaction, Layout<K, V> layout) {
    super(transaction, layout);
    this.transaction = transaction;
  }

  public Optional<V> get(K key) {
    return transaction.get(layout.key(key)).map(layout::valueOf);
  }

  /** Returns a value with its revision. */
  public Optional<Entry<K, V>> getEntry(K key) {
    return transaction.get(layout.key(key)).map(layout::entry);
  }

  /** Reads keys together, and returns those that exist in the given order. */
  public Map<K, V> getAll(Collection<K> keys) {
    return layout.valuesOf(transaction.getAll(layout.keysOf(keys)));
  }

  /** Returns the entries from a key on and before another one. */
  public List<Entry<K, V>> range(K from, K to) {
    return scan(Scan.range(from, to));
  }

  /** Same as {@link #range(Object, Object)}, for the first entries up to a limit of at least 1. */
  public List<Entry<K, V>> range(K from, K to, int limit) {
    return scan(Scan.range(from, to).withLimit(limit));
  }

  /** Returns the entries whose keys start with a text or with the elements of a tuple. */
  public List<Entry<K, V>> startingWith(K key) {
    return scan(Scan.startingWith(key));
  }

  /** Same as {@link #startingWith(Object)}, for the first entries up to a limit of at least 1. */
  public List<Entry<K, V>> startingWith(K key, int limit) {
    return scan(Scan.startingWith(key).withLimit(limit));
  }

  /**
   * Returns the entries of a scan, in its order. If it has a limit, changes after the first key
   * beyond the limit cause no conflict.
   *
   * @throws IllegalArgumentException if the scan continues at the revision of an earlier page; use
   *     {@link Scan#atNewestRevision}
   */
  public List<Entry<K, V>> scan(Scan<K> scan) {
    TxnOp.Range read = scan.read(layout);
    return layout.entries(transaction.range(read.range(), read.options()));
  }

  /** Returns the number of entries of a scan, without reading their values. */
  public long count(Scan<K> scan) {
    return scan.limited(transaction.count(scan.read(layout).range()));
  }

  /** Deletes the entries of a scan without a limit, and returns their number. */
  public long deleteRange(Scan<K> scan) {
    return transaction.delete(scan.deleted(layout));
  }
}
