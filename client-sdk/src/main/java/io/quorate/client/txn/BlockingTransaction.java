package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** {@link Transaction} with blocking methods. */
@Api
public interface BlockingTransaction extends TransactionWriter {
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

  /** Returns the number of keys in a range. */
  default long count(KeyRange range) {
    return range(range, RangeOptions.DEFAULT.withKeysOnly()).size();
  }

  /** Deletes the keys of a range and returns their number. */
  long delete(KeyRange range);
}
