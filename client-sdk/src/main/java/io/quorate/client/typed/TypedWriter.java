package io.quorate.client.typed;

import io.quorate.client.Compare;
import io.quorate.client.PutOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.TransactionWriter;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/**
 * The calls of {@link TransactionWriter} for the keys of a view. They only prepare the commit, so
 * the blocking and the asynchronous form of a typed transaction share them.
 */
public abstract sealed class TypedWriter<K, V> permits TypedTransaction, AsyncTypedTransaction {
  private final TransactionWriter writer;
  final Layout<K, V> layout;

  TypedWriter(TransactionWriter writer, Layout<K, V> layout) {
    this.writer = writer;
    this.layout = layout;
  }

  public void put(K key, V value) {
    writer.put(layout.key(key), layout.values().encode(value));
  }

  public void put(K key, V value, Duration ttl) {
    writer.put(layout.key(key), layout.values().encode(value), ttl);
  }

  /** Puts a key with options such as a lease. */
  public void put(K key, V value, PutOptions options) {
    writer.write(TxnOp.put(layout.key(key), layout.values().encode(value), options));
  }

  public void putAll(Map<K, V> values) {
    values.forEach(this::put);
  }

  /** Adds to a number of {@link Codecs#LONG}, without a conflict with other writers. */
  public void add(K key, long delta) {
    writer.add(layout.keyOfNumber(key), delta);
  }

  /** Lowers a number to at most the given one, like {@link #add}. */
  public void min(K key, long number) {
    writer.min(layout.keyOfNumber(key), number);
  }

  /** Raises a number to at least the given one, like {@link #add}. */
  public void max(K key, long number) {
    writer.max(layout.keyOfNumber(key), number);
  }

  /** Puts a sequential key like {@link TypedView#append}. At most once in a transaction. */
  public void append(K prefix, V value) {
    writer.append(layout.prefixOfSequence(prefix), layout.values().encode(value));
  }

  public void delete(K key) {
    writer.delete(layout.key(key));
  }

  public void deleteAll(Collection<K> keys) {
    writer.deleteAll(layout.keysOf(keys));
  }

  /** Commits only if a condition holds, see {@link TransactionWriter#require}. */
  public void require(Compare condition) {
    writer.require(condition);
  }
}
