package io.quorate.bench.ycsb;

import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URLClassLoader;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The system under an asynchronous load. Thread-safe, never blocks. */
public interface AsyncStore extends AutoCloseable {
  CompletableFuture<?> put(byte[] key, byte[] value);

  /** Completes with null if the key does not exist. */
  CompletableFuture<?> get(byte[] key);

  CompletableFuture<?> scan(byte[] from, int limit);

  /** Puts a key. Completes when a watch of all keys returns the event. */
  default CompletableFuture<?> putAndAwaitEvent(byte[] key, byte[] value) {
    throw new UnsupportedOperationException("use 'quorate bench watch' for the SDK's watches");
  }

  @Override
  void close();

  /**
   * Connects by the binding of another system. The binding needs a public method {@code connect()},
   * whose result type has the methods of this interface. Its libraries conflict with those of
   * Quorate, so it has its own class loader until the process ends.
   */
  static AsyncStore of(YcsbBinding binding) throws IOException, ReflectiveOperationException {
    ClassLoader loader =
        new URLClassLoader(binding.classPathUrls(), ClassLoader.getPlatformClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
    Class<?> type = loader.loadClass(binding.type());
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
        (proxy, method, arguments) ->
            methods.getOrDefault(method.getName(), method).invoke(client, arguments));
  }

  /** Quorate, through the Java SDK. */
  record Sdk(QuorateClient client) implements AsyncStore {
    @Override
    public CompletableFuture<?> put(byte[] key, byte[] value) {
      return client.put(Bytes.wrap(key), Bytes.wrap(value));
    }

    @Override
    public CompletableFuture<?> get(byte[] key) {
      return client.get(Bytes.wrap(key)).thenApply(found -> found.orElse(null));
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
