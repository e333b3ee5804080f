package io.quorate.client.typed;

import io.quorate.client.AppendResult;
import io.quorate.client.Compare;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.Transaction;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A client that reaches only the keys with one prefix. Its methods are those of {@link QuorateClient}, with keys that
 * lack the prefix in requests and results. It protects against mistakes; roles protect against other users. Holds no
 * resources. Thread-safe.
 */
public final class PrefixClient {
  private final QuorateClient client;
  private final KeyPrefix keys;

  private PrefixClient(QuorateClient client, Bytes prefix) {
    this.client = client;
    this.keys = new KeyPrefix(prefix);
  }

  /** Returns the client for a prefix such as {@code tenant-7/}. */
  public static PrefixClient of(QuorateClient client, Bytes prefix) {
    return new PrefixClient(client, prefix);
  }

  /** Returns a typed view of the keys with a further prefix. */
  public <K, V> TypedView<K, V> view(Bytes prefix, Codec<K> keyCodec, Codec<V> valueCodec) {
    return TypedView.of(client, keys.prefix().concat(prefix), keyCodec, valueCodec);
  }

  public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  public CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options) {
    return client.put(keys.add(key), value, options).thenApply(keys::remove);
  }

  public CompletableFuture<Long> putAll(Map<Bytes, Bytes> values) {
    Map<Bytes, Bytes> prefixed = new HashMap<>();
    values.forEach((key, value) -> prefixed.put(keys.add(key), value));
    return client.putAll(prefixed);
  }

  public CompletableFuture<NumberResult> add(Bytes key, long delta) {
    return client.add(keys.add(key), delta);
  }

  public CompletableFuture<NumberResult> min(Bytes key, long number) {
    return client.min(keys.add(key), number);
  }

  public CompletableFuture<NumberResult> max(Bytes key, long number) {
    return client.max(keys.add(key), number);
  }

  public CompletableFuture<AppendResult> append(Bytes prefix, Bytes value) {
    return client.append(keys.prefix().concat(prefix), value).thenApply(keys::remove);
  }

  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return client.get(keys.add(key)).thenApply(found -> found.map(keys::remove));
  }

  public CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> wanted) {
    return client.getAll(wanted.stream().map(keys::add).toList()).thenApply(found -> {
      Map<Bytes, KeyValue> own = new LinkedHashMap<>();
      found.values().stream().map(keys::remove).forEach(kv -> own.put(kv.key(), kv));
      return Collections.unmodifiableMap(own);
    });
  }

  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return client.range(keys.add(range), options).thenApply(keys::remove);
  }

  public CompletableFuture<DeleteResult> delete(Bytes key) {
    return deleteRange(KeyRange.single(key), DeleteOptions.DEFAULT);
  }

  public CompletableFuture<DeleteResult> deleteRange(KeyRange range, DeleteOptions options) {
    return client.deleteRange(keys.add(range), options).thenApply(keys::remove);
  }

  /** Commits a transaction of conditions and operations. */
  public CompletableFuture<TxnResult> commit(Txn txn) {
    Txn prefixed = keys.add(txn);
    return client
        .txn()
        .when(prefixed.compares().toArray(Compare[]::new))
        .then(prefixed.success().toArray(TxnOp[]::new))
        .otherwise(prefixed.failure().toArray(TxnOp[]::new))
        .commit()
        .thenApply(keys::remove);
  }

  public <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> body) {
    return client.transact(transaction -> body.apply(new PrefixTransaction(transaction, keys)));
  }

  public Watch watch(KeyRange range, WatchOptions options, WatchListener listener) {
    return client.watch(keys.add(range), options, new WatchListener() {
      @Override
      public void onUpdate(WatchUpdate update) {
        listener.onUpdate(keys.remove(update));
      }

      @Override
      public void onEnd(Throwable cause) {
        listener.onEnd(cause);
      }
    });
  }

  private record PrefixTransaction(Transaction whole, KeyPrefix keys) implements Transaction {
    @Override
    public long start() {
      return whole.start();
    }

    @Override
    public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
      return whole.get(keys.add(key)).thenApply(found -> found.map(keys::remove));
    }

    @Override
    public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
      return whole.range(keys.add(range), options).thenApply(keys::remove);
    }

    @Override
    public void put(Bytes key, Bytes value, long lease) {
      whole.put(keys.add(key), value, lease);
    }

    @Override
    public void write(TxnOp operation) {
      whole.write(keys.add(operation));
    }

    @Override
    public void delete(Bytes key) {
      whole.delete(keys.add(key));
    }

    @Override
    public CompletableFuture<Long> delete(KeyRange range) {
      return whole.delete(keys.add(range));
    }
  }
}
