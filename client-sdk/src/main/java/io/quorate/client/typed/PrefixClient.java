package io.quorate.client.typed;

import io.quorate.client.KvClient;
import io.quorate.client.Operation;
import io.quorate.client.QuorateClient;
import io.quorate.client.RequestOptions;
import io.quorate.client.call.CallResults;
import io.quorate.client.kv.KeyPrefix;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.concurrent.CompletableFuture;

/**
 * The keys with one prefix, which they lack in requests and results. It protects against mistakes;
 * roles protect against other users. Holds no resources. Thread-safe.
 */
public final class PrefixClient implements KvClient {
  private final KvClient whole;
  private final KeyPrefix keys;

  private PrefixClient(KvClient whole, Bytes prefix) {
    this.whole = whole;
    this.keys = new KeyPrefix(prefix);
  }

  /** Returns the view of a prefix such as {@code tenant-7/}. */
  public static PrefixClient of(KvClient whole, Bytes prefix) {
    return new PrefixClient(whole, prefix);
  }

  /** Same as {@link #of(KvClient, Bytes)}. */
  public static PrefixClient of(QuorateClient client, Bytes prefix) {
    return new PrefixClient(client, prefix);
  }

  /**
   * Returns a typed view of the keys with a further prefix. Its stored keys include both prefixes.
   */
  public <K, V> TypedView<K, V> view(Bytes prefix, Codec<K> keyCodec, Codec<V> valueCodec) {
    return TypedView.of(whole, keys.prefix().concat(prefix), keyCodec, valueCodec);
  }

  @Override
  public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
    return CallResults.map(
        whole.execute(keys.add(operation), options), result -> keys.remove(operation, result));
  }

  @Override
  public WatchSubscription watch(
      KeyRange range, WatchOptions options, WatchListener listener, long demand) {
    return whole.watch(
        keys.add(range),
        options,
        new WatchListener() {
          @Override
          public void onUpdate(WatchUpdate update) {
            listener.onUpdate(keys.remove(update));
          }

          @Override
          public void onEnd(Throwable cause) {
            listener.onEnd(cause);
          }
        },
        demand);
  }

  @Override
  public QuorateClient base() {
    return whole.base();
  }

  @Override
  public Bytes prefix() {
    return whole.prefix().concat(keys.prefix());
  }
}
