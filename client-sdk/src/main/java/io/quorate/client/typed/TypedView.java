package io.quorate.client.typed;

import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.client.txn.Committed;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The keys with one prefix, as objects. Its methods block and fail like those of {@link BlockingClient}. A stored key or
 * value that a codec cannot decode causes an {@link IllegalArgumentException}. Holds no resources. Thread-safe.
 */
public final class TypedView<K, V> {
  private final KvClient client;
  private final BlockingClient blocking;
  private final Layout<K, V> layout;

  private TypedView(KvClient client, KeyRange all, Codec<K> keys, Codec<V> values) {
    this.client = client;
    this.blocking = client.blocking();
    this.layout = new Layout<>(all, keys, values);
  }

  /** Same as {@link #strings(KvClient)}. */
  public static TypedView<String, String> strings(QuorateClient client) {
    return strings((KvClient) client);
  }

  /** Returns the view of all keys and values as text. */
  public static TypedView<String, String> strings(KvClient client) {
    return of(client, Bytes.EMPTY, Codecs.STRING, Codecs.STRING);
  }

  /** Same as {@link #of(KvClient, Bytes, Codec, Codec)}. */
  public static <K, V> TypedView<K, V> of(
      QuorateClient client, Bytes prefix, Codec<K> keys, Codec<V> values) {
    return of((KvClient) client, prefix, keys, values);
  }

  /** Returns the view of the keys with a prefix. */
  public static <K, V> TypedView<K, V> of(
      KvClient client, Bytes prefix, Codec<K> keys, Codec<V> values) {
    return new TypedView<>(client, KeyRange.prefix(prefix), keys, values);
  }

  /** Same as {@link #of(KvClient, Subspace, Codec, Codec)}. */
  public static <K, V> TypedView<K, V> of(
      QuorateClient client, Subspace subspace, Codec<K> keys, Codec<V> values) {
    return of((KvClient) client, subspace, keys, values);
  }

  /** Returns the view of a subspace. */
  public static <K, V> TypedView<K, V> of(
      KvClient client, Subspace subspace, Codec<K> keys, Codec<V> values) {
    return new TypedView<>(client, subspace.range(), keys, values);
  }

  /** Returns the stored form of a key, for operations of the client such as {@code add}. */
  public Bytes key(K key) {
    return layout.key(key);
  }

  public Optional<V> get(K key) {
    return blocking.get(key(key)).map(layout::valueOf);
  }

  /** Reads keys at one revision. Returns those that exist, in the given order. */
  public Map<K, V> getAll(Collection<K> keys) {
    Map<K, V> found = new LinkedHashMap<>();
    blocking
        .getAll(keys.stream().map(this::key).toList())
        .values()
        .forEach(kv -> found.put(layout.keyOf(kv), layout.valueOf(kv)));
    return found;
  }

  /** Puts a key, and returns the revision. */
  public long put(K key, V value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  /** Puts a key with a time to live, and returns the revision. */
  public long put(K key, V value, Duration ttl) {
    return put(key, value, PutOptions.DEFAULT.withTtl(ttl));
  }

  /** Puts a key with options such as a lease, and returns the revision. */
  public long put(K key, V value, PutOptions options) {
    return blocking.put(key(key), layout.values().encode(value), options).revision();
  }

  /** Puts keys like {@link KvClient#putAll(Map)}: not atomically. Returns the greatest revision. */
  public long putAll(Map<K, V> values) {
    Map<Bytes, Bytes> stored = new HashMap<>();
    values.forEach((key, value) -> stored.put(key(key), layout.values().encode(value)));
    return blocking.putAll(stored);
  }

  /** Deletes a key, and returns whether it existed. */
  public boolean delete(K key) {
    return blocking.delete(key(key)).deleted() > 0;
  }

  /** Returns all entries in key order, at one revision. The stream reads them page by page. */
  public Stream<Entry<K, V>> all() {
    return stream(layout.all());
  }

  /** Same as {@link #all}, from a key on and before another one. */
  public Stream<Entry<K, V>> range(K from, K to) {
    return stream(layout.range(from, to));
  }

  /** Same as {@link #all}, for the keys that start with a text or with the elements of a tuple. */
  public Stream<Entry<K, V>> startingWith(K key) {
    return stream(layout.startingWith(key));
  }

  private Stream<Entry<K, V>> stream(KeyRange range) {
    Iterable<KeyValue> kvs = () -> blocking.iterate(range, RangeOptions.DEFAULT);
    return StreamSupport.stream(kvs.spliterator(), /* parallel= */ false).map(layout::entry);
  }

  /**
   * Passes the changes of all keys to a listener, in revision order, on the client's callback threads. If the watch
   * fails, or the listener or a codec throws, {@link Watch#done} has the cause.
   */
  public Watch watch(WatchOptions options, Consumer<Change<K, V>> listener) {
    return client.watch(layout.all(), options, update -> {
      for (WatchEvent event : update.events()) {
        Optional<V> value = event.type() == WatchEvent.Type.PUT
            ? Optional.of(layout.valueOf(event.kv()))
            : Optional.empty();
        listener.accept(new Change<>(layout.keyOf(event.kv()), value, event.revision()));
      }
    });
  }

  /** Runs a transaction on the keys of this view, see {@link BlockingClient#transact(Function)}. */
  public <T> Committed<T> transact(Function<TypedTransaction<K, V>, T> body) {
    return blocking.transact(transaction -> body.apply(in(transaction)));
  }

  /** Returns this view within a transaction, which may also use other views. */
  public TypedTransaction<K, V> in(BlockingTransaction transaction) {
    return new TypedTransaction<>(transaction, layout);
  }
}
