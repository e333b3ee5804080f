package io.quorate.peers;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.storage.KVEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Adapts RheaKV's client to the load generator. Thread-safe. */
record RheaClient(DefaultRheaKVStore store) implements KeyValueClient {
  @Override
  public CompletableFuture<?> put(byte[] key, byte[] value) {
    return store.put(key, value).thenApply(accepted -> {
      if (!accepted) {
        throw new IllegalStateException("put was refused");
      }
      return accepted;
    });
  }

  @Override
  public CompletableFuture<byte[]> get(byte[] key) {
    boolean readOnlySafe = true;
    return store.get(key, readOnlySafe);
  }

  @Override
  public CompletableFuture<List<byte[]>> scan(byte[] from, int limit) {
    boolean readOnlySafe = true;
    boolean returnValue = true;
    // This method of the client has no asynchronous form.
    return CompletableFuture.completedFuture(
        store.singleRegionScan(from, null, limit, readOnlySafe, returnValue).stream()
            .map(KVEntry::getValue)
            .toList());
  }

  @Override
  public CompletableFuture<Boolean> tryModify(byte[] key, Function<byte[], byte[]> change) {
    return get(key).thenCompose(value -> store.compareAndPut(key, value, change.apply(value)));
  }

  @Override
  public void close() {
    store.shutdown();
  }
}
