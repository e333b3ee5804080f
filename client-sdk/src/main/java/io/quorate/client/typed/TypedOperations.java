package io.quorate.client.typed;

import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberOptions;
import io.quorate.client.NumberResult;
import io.quorate.client.Operation;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the operations that the blocking and the asynchronous form of a view share. Pure. */
record TypedOperations<K, V>(Layout<K, V> layout) {
  TypedOperation<?, Optional<V>> get(K key) {
    return new TypedOperation<>(
        new Operation.Get(layout.key(key)), found -> found.map(layout::valueOf));
  }

  TypedOperation<?, Optional<Entry<K, V>>> getEntry(K key) {
    return new TypedOperation<>(
        new Operation.Get(layout.key(key)), found -> found.map(layout::entry));
  }

  TypedOperation<?, Map<K, V>> getAll(Collection<K> keys) {
    return new TypedOperation<>(new Operation.GetAll(layout.keysOf(keys)), layout::valuesOf);
  }

  TypedOperation<?, Optional<Duration>> timeToLive(K key) {
    return new TypedOperation<>(new Operation.TimeToLive(layout.key(key)), left -> left);
  }

  TypedOperation<?, Long> count(Scan<K> scan) {
    return new TypedOperation<>(scan.count(layout), found -> scan.limited(found.count()));
  }

  TypedOperation<?, Long> put(K key, V value, PutOptions options) {
    return new TypedOperation<>(write(key, value, options), PutResult::revision);
  }

  TypedOperation<?, Long> putAll(Map<K, V> values) {
    Map<Bytes, Bytes> stored = new HashMap<>();
    values.forEach((key, value) -> stored.put(layout.key(key), layout.values().encode(value)));
    return new TypedOperation<>(
        new Operation.PutAll(stored, PutOptions.DEFAULT), revision -> revision);
  }

  TypedOperation<?, Boolean> putIfAbsent(K key, V value, PutOptions options) {
    Txn txn = new Txn(
        List.of(Compare.absent(layout.key(key))), List.of(write(key, value, options)), List.of());
    return new TypedOperation<>(new TxnOp.Nested(txn), TxnResult::succeeded);
  }

  /**
   * Replaces the value if its bytes are those that this view would write. The result is empty if it
   * is equal but has other bytes.
   */
  TypedOperation<?, Optional<Boolean>> compareBytesAndSet(K key, V expected, V value) {
    Bytes stored = layout.key(key);
    Txn txn = new Txn(
        List.of(Compare.value(stored, Compare.Relation.EQUAL, layout.values().encode(expected))),
        List.of(write(key, value, PutOptions.DEFAULT.keepingDeadline())),
        List.of(TxnOp.get(stored)));
    return new TypedOperation<>(
        new TxnOp.Nested(txn),
        (TxnResult result) -> result.results().get(0) instanceof RangeResult found
                && found.kvs().stream().anyMatch(kv -> layout.holds(kv, expected))
            ? Optional.empty()
            : Optional.of(result.succeeded()));
  }

  /** Writes the value if the version that a transaction has read equals the expected one. */
  boolean compareAndSet(
      K key, Optional<KeyValue> stored, V expected, V value, Consumer<TxnOp> transaction) {
    boolean equal = stored.filter(kv -> layout.holds(kv, expected)).isPresent();
    if (equal) {
      transaction.accept(write(key, value, PutOptions.DEFAULT.keepingDeadline()));
    }
    return equal;
  }

  /**
   * Writes the result of the function for the version that a transaction has read, and returns it.
   */
  Optional<V> update(
      K key,
      Optional<KeyValue> stored,
      Function<Optional<V>, @Nullable V> function,
      Consumer<TxnOp> write,
      Consumer<Bytes> delete) {
    Optional<V> value = Optional.ofNullable(function.apply(stored.map(layout::valueOf)));
    value.ifPresentOrElse(
        next -> write.accept(write(key, next, PutOptions.DEFAULT.keepingDeadline())),
        () -> stored.map(KeyValue::key).ifPresent(delete));
    return value;
  }

  TypedOperation<?, Long> change(
      K key, NumberChange.Kind kind, long number, NumberOptions options) {
    return new TypedOperation<>(
        new Operation.TimedUpdate(layout.keyOfNumber(key), new NumberChange(kind, number), options),
        NumberResult::value);
  }

  TypedOperation<?, K> append(K prefix, V value) {
    return new TypedOperation<>(
        new TxnOp.Append(layout.prefixOfSequence(prefix), layout.values().encode(value), 0),
        appended -> layout.keyOf(appended.key()));
  }

  TypedOperation<?, Long> deleteRange(Scan<K> scan) {
    return new TypedOperation<>(
        new TxnOp.Delete(scan.deleted(layout), DeleteOptions.DEFAULT), DeleteResult::deleted);
  }

  TypedOperation<?, Boolean> delete(K key) {
    return new TypedOperation<>(
        new TxnOp.Delete(KeyRange.single(layout.key(key)), DeleteOptions.DEFAULT),
        result -> result.deleted() > 0);
  }

  private TxnOp.Put write(K key, V value, PutOptions options) {
    return new TxnOp.Put(layout.key(key), layout.values().encode(value), options);
  }
}
