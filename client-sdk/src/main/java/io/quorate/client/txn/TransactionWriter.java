package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.Compare;
import io.quorate.client.PutOptions;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;

/**
 * The calls of a transaction that only prepare its commit. They send no write and never wait, so
 * {@link Transaction} and {@link BlockingTransaction} share them.
 */
@Api
public interface TransactionWriter {
  /** Puts a key and detaches its current lease. */
  default void put(Bytes key, Bytes value) {
    put(key, value, 0);
  }

  /** Puts a key under a lease; 0 means no lease. */
  void put(Bytes key, Bytes value, long lease);

  /** Puts a key with a time to live. */
  default void put(Bytes key, Bytes value, Duration ttl) {
    write(TxnOp.put(key, value, PutOptions.DEFAULT.withTtl(ttl)));
  }

  /** Puts keys and detaches their current leases. */
  default void putAll(Map<Bytes, Bytes> values) {
    values.forEach(this::put);
  }

  /**
   * Adds to the number at a key. Other writes of the key are no conflicts, unless the transaction
   * also reads it.
   */
  default void add(Bytes key, long delta) {
    write(TxnOp.add(key, delta));
  }

  /** Lowers the number at a key to at most the given one, like {@link #add}. */
  default void min(Bytes key, long number) {
    write(TxnOp.min(key, number));
  }

  /** Raises the number at a key to at least the given one, like {@link #add}. */
  default void max(Bytes key, long number) {
    write(TxnOp.max(key, number));
  }

  /**
   * Puts the key that consists of the prefix and the commit revision. At most once in a
   * transaction.
   */
  default void append(Bytes prefix, Bytes value) {
    write(TxnOp.append(prefix, value));
  }

  /**
   * Adds a write that has no result before the commit: a put with a lease or a time to live, an
   * update or an append.
   *
   * @throws IllegalArgumentException for any other operation
   */
  default void write(TxnOp operation) {
    throw new UnsupportedOperationException("this transaction supports only puts and deletions");
  }

  /** Deletes a key. If it does not exist, there is no event. */
  void delete(Bytes key);

  /** Deletes keys, like {@link #delete}. */
  default void deleteAll(Collection<Bytes> keys) {
    keys.forEach(this::delete);
  }

  /**
   * Commits the transaction only if a condition holds, such as the fencing condition of a lock.
   * Otherwise it writes nothing, and fails with {@link ConditionFailedException} after its function
   * has ended. The condition concerns the stored keys, without the transaction's own writes.
   */
  default void require(Compare condition) {
    throw new UnsupportedOperationException("this transaction supports no conditions");
  }
}
