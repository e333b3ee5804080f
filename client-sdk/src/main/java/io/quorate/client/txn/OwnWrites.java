package io.quorate.client.txn;

import io.quorate.client.KeyValue;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The writes of a transaction so far, merged with the state that it reads. Pure. Owned by one
 * transaction. Not thread-safe.
 */
final class OwnWrites {
  /** An empty value marks a deleted key. */
  private final NavigableMap<Bytes, Optional<KeyValue>> written = new TreeMap<>();

  void put(KeyValue kv) {
    written.put(kv.key(), Optional.of(kv));
  }

  void delete(Bytes key) {
    written.put(key, Optional.empty());
  }

  boolean wrote(Bytes key) {
    return written.containsKey(key);
  }

  /** Returns the written value; empty if the key was deleted or not written. */
  Optional<KeyValue> find(Bytes key) {
    return written.getOrDefault(key, Optional.empty());
  }

  /** Returns a copy of the writes in a range. An empty value marks a deleted key. */
  Map<Bytes, Optional<KeyValue>> copyOf(KeyRange range) {
    return new TreeMap<>(inside(range));
  }

  boolean touch(KeyRange range) {
    return !inside(range).isEmpty();
  }

  private NavigableMap<Bytes, Optional<KeyValue>> inside(KeyRange range) {
    if (range.isEmpty()) {
      return new TreeMap<>();
    }
    return range.isUnbounded()
        ? written.tailMap(range.start(), true)
        : written.subMap(range.start(), true, range.end(), false);
  }

  /** Returns the existing keys of a range in key order, with this transaction's writes applied. */
  List<KeyValue> over(KeyRange range, Collection<KeyValue> below) {
    NavigableMap<Bytes, Optional<KeyValue>> own = inside(range);
    if (own.isEmpty()) {
      return List.copyOf(below);
    }
    TreeMap<Bytes, KeyValue> merged = new TreeMap<>();
    below.forEach(kv -> merged.put(kv.key(), kv));
    own.forEach((key, kv) -> {
      if (kv.isPresent()) {
        merged.put(key, kv.get());
      } else {
        merged.remove(key);
      }
    });
    return List.copyOf(merged.values());
  }
}
