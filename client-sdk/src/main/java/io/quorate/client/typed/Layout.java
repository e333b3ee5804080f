package io.quorate.client.typed;

import io.quorate.client.KeyValue;
import io.quorate.client.kv.KeyPrefix;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;

/**
 * Converts the keys and values of a view. Pure.
 *
 * @param all starts at the prefix and contains all keys of the view
 */
record Layout<K, V>(KeyRange all, Codec<K> keys, Codec<V> values) {
  Bytes key(K key) {
    Bytes stored = all.start().concat(keys.encode(key));
    if (!all.contains(stored)) {
      throw new IllegalArgumentException("key " + key + " is outside the subspace of the view");
    }
    return stored;
  }

  KeyRange range(K from, K to) {
    Bytes start = key(from);
    Bytes end = key(to);
    // An empty end would mean "no end".
    return start.compareTo(end) < 0
        ? KeyRange.of(start, end)
        : new KeyRange(start.next(), start.next());
  }

  KeyRange startingWith(K key) {
    return new KeyPrefix(all.start()).add(keys.startingWith(key)).intersect(all);
  }

  K keyOf(KeyValue kv) {
    return keyOf(kv.key());
  }

  K keyOf(Bytes stored) {
    return decode(keys, new KeyPrefix(all.start()).remove(stored), "key ", stored);
  }

  V valueOf(KeyValue kv) {
    return decode(values, kv.value(), "the value of key ", kv.key());
  }

  Change<K, V> change(WatchEvent event) {
    Optional<V> value =
        event.type() == WatchEvent.Type.PUT ? Optional.of(valueOf(event.kv())) : Optional.empty();
    return new Change<>(keyOf(event.kv()), value, event.revision());
  }

  Entry<K, V> entry(KeyValue kv) {
    return new Entry<>(keyOf(kv), valueOf(kv), kv);
  }

  private static <T> T decode(Codec<T> codec, Bytes bytes, String what, Bytes key) {
    try {
      return codec.decode(bytes);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(what + key + " cannot be decoded: " + e.getMessage(), e);
    }
  }
}
