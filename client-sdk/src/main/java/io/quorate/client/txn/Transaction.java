package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A running transaction. It reads the state at one revision, and its own writes. The writes are
 * committed atomically after the function has ended. Valid for one attempt: the function may run
 * again with a new object, and must not keep this one. Thread-safe.
 *
 * <p>For keys that the transaction itself has written, revisions and version are 0, since they are
 * not known before the commit.
 */
@Api
public interface Transaction {
  /** Returns the revision at which the transaction reads. */
  long start();

  /** Reads one key. */
  CompletableFuture<Optional<KeyValue>> get(Bytes key);

  /** Reads keys, and returns those that exist in the given order. */
  default CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> keys) {
    return ParallelReads.of(keys, this::get);
  }

  /**
   * Reads keys of a range. The transaction conflicts with every later put or delete in the range.
   * In key order with a limit and {@linkplain RangeOptions#withoutCount without a count}, that
   * range ends at the first key beyond the limit.
   */
  CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options);

  /** Reads all keys of a range in key order. */
  default CompletableFuture<RangeResult> range(KeyRange range) {
    return range(range, RangeOptions.DEFAULT);
  }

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

  /** Deletes the keys of a range and returns their number. */
  CompletableFuture<Long> delete(KeyRange range);
}
