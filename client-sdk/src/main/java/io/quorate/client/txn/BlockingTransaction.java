package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@link Transaction} with blocking methods. */
@Api
public interface BlockingTransaction {
  /** Returns the revision at which the transaction reads. */
  long start();

  /** Reads one key. */
  Optional<KeyValue> get(Bytes key);

  /** Reads keys, and returns those that exist in the given order. */
  default Map<Bytes, KeyValue> getAll(Collection<Bytes> keys) {
    Map<Bytes, KeyValue> found = new LinkedHashMap<>();
    keys.forEach(key -> get(key).ifPresent(kv -> found.put(key, kv)));
    return found;
  }

  /** Reads keys of a range like {@link Transaction#range}, without a count. */
  List<KeyValue> range(KeyRange range, RangeOptions options);

  /** Reads all keys of a range in key order. */
  default List<KeyValue> range(KeyRange range) {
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
  long delete(KeyRange range);
}
