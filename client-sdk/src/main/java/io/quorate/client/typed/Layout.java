package io.quorate.client.typed;

import io.quorate.client.KeyValue;
import io.quorate.client.kv.KeyPrefix;
import io.quorate.client.watch.WatchEvent;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.SequentialKeys;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/**
 * Converts the keys and values of a view. Thread-safe.
 *
 * @param all starts at the prefix and contains all keys of the view
 */
record Layout<K, V>(KeyRange all, Codec<K> keys, Codec<V> values) {
  private static final String TEXT_ORDER =
      "Codecs.LONG and Codecs.DOUBLE order keys as text, with 10 before 9; use Codecs.ORDERED_LONG or Codecs.TUPLE for keys";
  private static final AtomicBoolean WARNED = new AtomicBoolean();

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
    // Numbers of one length, such as timestamps, are in the order of their text.
    if (hasDecimalKeys() && (start.length() != end.length() || ((Number) from).doubleValue() < 0)) {
      throw new IllegalArgumentException(
          "the range from " + from + " to " + to + " would be wrong: " + TEXT_ORDER);
    }
    warnOfTextOrder();
    // An empty end would mean "no end".
    return start.compareTo(end) < 0
        ? KeyRange.of(start, end)
        : new KeyRange(start.next(), start.next());
  }

  /** Returns {@link #all} for a read in key order. */
  KeyRange inOrder() {
    warnOfTextOrder();
    return all;
  }

  private boolean hasDecimalKeys() {
    return keys.equals(Codecs.LONG) || keys.equals(Codecs.DOUBLE);
  }

  /** Warns once in a process, since programs create views for single requests. */
  private void warnOfTextOrder() {
    if (hasDecimalKeys() && !WARNED.getAndSet(true)) {
      LoggerFactory.getLogger(TypedView.class)
          .warn("prefix={} is not read in numerical order: {}", all.start(), TEXT_ORDER);
    }
  }

  KeyRange startingWith(K key) {
    return stored(keys.startingWith(key));
  }

  KeyRange withPrefix(K key) {
    return stored(keys.withPrefix(key));
  }

  private KeyRange stored(KeyRange encoded) {
    warnOfTextOrder();
    return new KeyPrefix(all.start()).add(encoded).intersect(all);
  }

  List<Bytes> keysOf(Collection<K> given) {
    return given.stream().map(this::key).toList();
  }

  Map<K, V> valuesOf(Map<Bytes, KeyValue> stored) {
    Map<K, V> found = new LinkedHashMap<>();
    stored.values().forEach(kv -> found.put(keyOf(kv), valueOf(kv)));
    return found;
  }

  List<Entry<K, V>> entries(List<KeyValue> stored) {
    return stored.stream().map(this::entry).toList();
  }

  /** Returns the key of a number. Fails before the write if the view could not read a number. */
  Bytes keyOfNumber(K key) {
    Bytes stored = key(key);
    valueOf(new KeyValue(stored, NumberChange.format(0), 0, 0, 0, 0));
    return stored;
  }

  /**
   * Returns the prefix of sequential keys. Fails before the write if the view could not read them.
   */
  Bytes prefixOfSequence(K prefix) {
    Bytes stored = key(prefix);
    keyOf(SequentialKeys.of(stored, 1));
    return stored;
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

  /**
   * Returns whether the stored bytes are a form of the value, although another writer may have
   * chosen other bytes.
   */
  boolean holds(KeyValue stored, V value) {
    try {
      V found = values.decode(stored.value());
      return found.equals(value) || values.encode(found).equals(values.encode(value));
    } catch (IllegalArgumentException noValueOfThisView) {
      return false;
    }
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
