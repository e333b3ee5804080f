package io.quorate.client.typed;

import io.quorate.client.BaseClient;
import io.quorate.client.BlockingClient;
import io.quorate.client.KeyValue;
import io.quorate.client.KvClient;
import io.quorate.client.NumberOptions;
import io.quorate.client.Operation;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.client.txn.CallerThreadTransaction;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.UpdateQueue;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The keys with one prefix, as objects. Its methods block and fail like those of
 * {@link BlockingClient}. A stored key or value that a codec cannot decode causes an
 * {@link IllegalArgumentException}. Holds no resources. Thread-safe.
 */
public final class TypedView<K, V> {

  private final KvClient client;
  private final BlockingClient blocking;
  private final Layout<K, V> layout;
  private final TypedOperations<K, V> operations;

  private TypedView(KvClient client, KeyRange all, Codec<K> keys, Codec<V> values) {
    this.client = client;
    this.blocking = client.blocking();
    this.layout = new Layout<>(all, keys, values);
    this.operations = new TypedOperations<>(layout);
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

  /** Returns this view with methods that return futures. */
  public AsyncTypedView<K, V> async() {
    return new AsyncTypedView<>(client, operations);
  }

  /**
   * Returns this view at a revision, such as that of a put or of a page. It only reads, and fails
   * with the code {@code COMPACTED} once the revision is compacted.
   */
  public TypedView<K, V> at(long revision) {
    return new TypedView<>(
        new RevisionClient(client, revision), layout.all(), layout.keys(), layout.values());
  }

  /** Returns the client that stores the keys. */
  public KvClient client() {
    return client;
  }

  /** Returns the range of the stored keys. */
  public KeyRange keys() {
    return layout.all();
  }

  /** Decodes a stored key of this view and its value. */
  public Entry<K, V> entry(KeyValue stored) {
    return layout.entry(stored);
  }

  /** Returns the stored form of a key, for operations of the client. */
  public Bytes key(K key) {
    return layout.key(key);
  }

  /** Returns the stored form of a scan, for operations of the client. */
  public TxnOp.Range read(Scan<K> scan) {
    return scan.read(layout);
  }

  public Optional<V> get(K key) {
    return operations.get(key).await(blocking);
  }

  /** Returns a value with its revision. */
  public Optional<Entry<K, V>> getEntry(K key) {
    return operations.getEntry(key).await(blocking);
  }

  /** Returns the time until a key may be deleted, like {@link KvClient#timeToLive}. */
  public Optional<Duration> timeToLive(K key) {
    return operations.timeToLive(key).await(blocking);
  }

  /** Reads keys at one revision. Returns those that exist, in the given order. */
  public Map<K, V> getAll(Collection<K> keys) {
    return operations.getAll(keys).await(blocking);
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
    return operations.put(key, value, options).await(blocking);
  }

  /** Puts keys like {@link KvClient#putAll(Map)}: not atomically. Returns the greatest revision. */
  public long putAll(Map<K, V> values) {
    return operations.putAll(values).await(blocking);
  }

  /** Puts a key unless it exists, and returns whether it was put. */
  public boolean putIfAbsent(K key, V value) {
    return putIfAbsent(key, value, PutOptions.DEFAULT);
  }

  /** Same, with options such as a lease or a time to live. */
  public boolean putIfAbsent(K key, V value, PutOptions options) {
    return operations.putIfAbsent(key, value, options).await(blocking);
  }

  /**
   * Replaces a value if it is the expected one, and returns whether it did. It is if {@code equals}
   * says so, or if the codec gives both the same bytes. The key keeps its lease or deadline.
   */
  public boolean compareAndSet(K key, V expected, V value) {
    return operations
        .compareBytesAndSet(key, expected, value)
        .await(blocking)
        .orElseGet(() -> blocking
            .transact(
                tx -> operations.compareAndSet(key, tx.get(key(key)), expected, value, tx::write))
            .value());
  }

  /**
   * Replaces a value atomically by the result of a function, and returns that. The key keeps its
   * lease or deadline. The result null deletes the key, as in {@link Map#compute}.
   *
   * <p>The updates of one key in one client run one at a time, in the order of their calls. The
   * wait counts towards the request timeout. A function that runs for more than 2 s loses its turn.
   *
   * @param function receives the current value; runs again if the key has changed meanwhile
   */
  public @Nullable V update(K key, Function<Optional<V>, @Nullable V> function) {
    Bytes stored = key(key);
    UpdateQueue.Place place = BaseClient.enterUpdates(client, stored);
    return CallerThreadTransaction.<Optional<V>>run(
            tx -> {
              Optional<KeyValue> found = tx.get(stored);
              return place.compute(
                  () -> operations.update(key, found, function, tx::write, tx::delete));
            },
            CallResults::await,
            (body, caller) -> place.send(options ->
                client.execute(new Operation.Transact<>(body), options.withExecutor(caller))))
        .value()
        .orElse(null);
  }

  /**
   * Adds to the number at a key like {@link KvClient#add}, and returns the sum. For values of
   * {@link Codecs#LONG}.
   */
  public long add(K key, long delta) {
    return add(key, delta, NumberOptions.DEFAULT);
  }

  /** Same, with options for the deadline of the key. */
  public long add(K key, long delta, NumberOptions options) {
    return operations.change(key, NumberChange.Kind.ADD, delta, options).await(blocking);
  }

  /** Lowers a number to at most the given one, like {@link #add}, and returns the result. */
  public long min(K key, long number) {
    return operations
        .change(key, NumberChange.Kind.MIN, number, NumberOptions.DEFAULT)
        .await(blocking);
  }

  /** Raises a number to at least the given one, like {@link #add}, and returns the result. */
  public long max(K key, long number) {
    return operations
        .change(key, NumberChange.Kind.MAX, number, NumberOptions.DEFAULT)
        .await(blocking);
  }

  /**
   * Puts a sequential key like {@link KvClient#append}, and returns it.
   *
   * @throws IllegalArgumentException if the codec of the keys cannot decode the prefix with digits
   *     after it; {@link Codecs#STRING} can
   */
  public K append(K prefix, V value) {
    return operations.append(prefix, value).await(blocking);
  }

  /** Deletes a key, and returns whether it existed. */
  public boolean delete(K key) {
    return operations.delete(key).await(blocking);
  }

  /** Deletes keys like {@link KvClient#deleteAll}: not atomically. Returns how many existed. */
  public long deleteAll(Collection<K> keys) {
    return blocking.deleteAll(layout.keysOf(keys));
  }

  /** Deletes the entries of a scan without a limit at one revision, and returns their number. */
  public long deleteRange(Scan<K> scan) {
    return operations.deleteRange(scan).await(blocking);
  }

  /** Returns the entries of a scan, at one revision. The stream reads them page by page. */
  public Stream<Entry<K, V>> scan(Scan<K> scan) {
    TxnOp.Range read = scan.read(layout);
    Iterable<KeyValue> kvs = () -> blocking.iterate(read.range(), read.options());
    return StreamSupport.stream(kvs.spliterator(), /* parallel= */ false).map(layout::entry);
  }

  /** Same as {@code scan(Scan.all())}. */
  public Stream<Entry<K, V>> all() {
    return scan(Scan.all());
  }

  /**
   * Same as {@link #all}, from a key on and before another one.
   *
   * @throws IllegalArgumentException if keys are decimal text, and the bounds are negative or
   *     differ in length
   */
  public Stream<Entry<K, V>> range(K from, K to) {
    return scan(Scan.range(from, to));
  }

  /** Same as {@link #all}, for the keys that start with a text or with the elements of a tuple. */
  public Stream<Entry<K, V>> startingWith(K key) {
    return scan(Scan.startingWith(key));
  }

  /** Reads one page of entries, in ascending or descending order. */
  public Page<K, V> page(Scan<K> scan) {
    return scan.page(layout).await(blocking);
  }

  /** Returns the number of entries of a scan, without reading them. */
  public long count(Scan<K> scan) {
    return operations.count(scan).await(blocking);
  }

  /**
   * Divides a scan into parts with about equally many entries, for parallel readers. All parts read
   * at one revision, and each has the limit of the scan.
   *
   * @param parts from 1 to 1,000; the result has fewer only if the scan has fewer entries
   */
  public List<Scan<K>> split(Scan<K> scan, int parts) {
    return CallResults.await(async().split(scan, parts), false);
  }

  /**
   * Passes the changes of all keys to a listener, in revision order, on the client's callback
   * threads. It returns when the watch has every later change. If the watch fails or a listener
   * throws, it ends and {@link Watch#done} has the cause.
   *
   * @param undecodable receives each event that a codec cannot decode, with the cause; the watch
   *     continues
   */
  public Watch watch(
      WatchOptions options,
      Consumer<Change<K, V>> listener,
      BiConsumer<WatchEvent, RuntimeException> undecodable) {
    return started(
        client.watch(layout.all(), options, new DecodingListener<>(layout, listener, undecodable)),
        options);
  }

  /**
   * Same as {@link #watch(WatchOptions, Consumer, BiConsumer)}, with a listener that also receives
   * the end of the watch.
   */
  public Watch watch(WatchOptions options, ChangeListener<K, V> listener) {
    return started(
        client.watch(layout.all(), options, DecodingListener.of(layout, listener)), options);
  }

  /** Same as {@link #watch(WatchOptions, ChangeListener)}, for the range of a scan. */
  public Watch watch(Scan<K> scan, WatchOptions options, ChangeListener<K, V> listener) {
    return started(async().watch(scan, options, listener), options);
  }

  /** A watch with a first revision misses nothing, whenever it starts. */
  private Watch started(Watch watch, WatchOptions options) {
    try {
      if (options.start() == 0) {
        BaseClient.awaitStart(client, watch.started());
      }
      return watch;
    } catch (RuntimeException e) {
      watch.close();
      throw e;
    }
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
