package io.quorate.bench.ycsb;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The system under an asynchronous load. Thread-safe, never blocks. */
public interface AsyncStore extends AutoCloseable {
  CompletableFuture<?> put(byte[] key, byte[] value);

  /** Completes with null if the key does not exist. */
  CompletableFuture<byte @Nullable []> get(byte[] key);

  CompletableFuture<?> scan(byte[] from, int limit);

  /** Completes with the values of the first keys before {@code end}. */
  CompletableFuture<List<byte[]>> range(byte[] from, byte[] end, int limit);

  /**
   * Reads a key, and puts its changed value unless another write came between.
   *
   * @param change receives null if the key does not exist
   * @return whether the value was put
   */
  CompletableFuture<Boolean> tryModify(byte[] key, Function<byte @Nullable [], byte[]> change);

  /** Completes with whether the key existed. */
  CompletableFuture<Boolean> delete(byte[] key);

  /** Puts a key. Completes when a watch of all keys returns the event. */
  default CompletableFuture<?> putAndAwaitEvent(byte[] key, byte[] value) {
    throw new UnsupportedOperationException("only etcd's API measures watches: add --etcd");
  }

  @Override
  void close();

  /**
   * Connects by the binding of another system. The binding needs a public method {@code connect()},
   * whose result type has the methods of this interface. Its libraries conflict with those of
   * Quorate, so it has its own class loader until the process ends.
   */
  static AsyncStore of(YcsbBinding binding) throws IOException, ReflectiveOperationException {
    ClassLoader loader = binding.newLoader();
    Thread.currentThread().setContextClassLoader(loader);
    Class<?> type = YcsbBinding.load(binding.type(), loader);
    Method connect;
    try {
      connect = type.getMethod("connect");
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(
          binding.type() + " has no asynchronous client; omit --async", e);
    }
    Object db = type.getConstructor().newInstance();
    Properties properties = new Properties();
    binding.properties().forEach(properties::setProperty);
    type.getMethod("setProperties", Properties.class).invoke(db, properties);
    Object client = connect.invoke(db);
    Map<String, Method> methods = Stream.of(connect.getReturnType().getMethods())
        .collect(Collectors.toMap(Method::getName, method -> method));
    return (AsyncStore) Proxy.newProxyInstance(
        AsyncStore.class.getClassLoader(),
        new Class<?>[] {AsyncStore.class},
        (proxy, method, arguments) -> {
          // The client may look for services on any thread that calls it.
          Thread.currentThread().setContextClassLoader(loader);
          try {
            return methods.getOrDefault(method.getName(), method).invoke(client, arguments);
          } catch (InvocationTargetException e) {
            throw e.getTargetException();
          }
        });
  }

  /** Quorate, through the Java SDK. */
  record Sdk(QuorateClient client) implements AsyncStore {
    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return client.put(Bytes.wrap(key), Bytes.wrap(value));
    }

    @Override
    public CompletableFuture<byte @Nullable []> get(byte[] key) {
      return client.get(Bytes.wrap(key)).thenApply(Sdk::value);
    }

    private static byte @Nullable [] value(Optional<KeyValue> found) {
      return found.map(kv -> kv.value().unsafeArray()).orElse(null);
    }

    @Override
    public CompletableFuture<List<byte[]>> range(byte[] from, byte[] end, int limit) {
      return client
          .range(
              KeyRange.of(Bytes.wrap(from), Bytes.wrap(end)),
              RangeOptions.DEFAULT.withLimit(limit).withoutCount())
          .thenApply(
              found -> found.kvs().stream().map(kv -> kv.value().unsafeArray()).toList());
    }

    @Override
    public CompletableFuture<Boolean> tryModify(
        byte[] key, Function<byte @Nullable [], byte[]> change) {
      Bytes name = Bytes.wrap(key);
      return client
          .get(name)
          .thenCompose(found -> client
              .txn()
              .when(Compare.modRevision(
                  name, Compare.Relation.EQUAL, found.map(KeyValue::modRevision).orElse(0L)))
              .then(TxnOp.put(name, Bytes.wrap(change.apply(value(found)))))
              .commit())
          .thenApply(TxnResult::succeeded);
    }

    @Override
    public CompletableFuture<Boolean> delete(byte[] key) {
      return client.delete(Bytes.wrap(key)).thenApply(done -> done.deleted() > 0);
    }

    @Override
    public CompletableFuture<?> scan(byte[] from, int limit) {
      return client.range(
          KeyRange.of(Bytes.wrap(from), Bytes.EMPTY),
          RangeOptions.DEFAULT.withLimit(limit).withoutCount());
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
