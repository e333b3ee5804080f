package io.quorate.datamove.mirror;

import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.client.recipe.LostException;
import io.quorate.concurrent.Futures;
import io.quorate.datamove.auth.AuthTarget;
import io.quorate.datamove.transfer.KeyBatches;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.RefusalCode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Another Quorate cluster as target. Not thread-safe. */
public final class ClusterTarget implements MirrorTarget {
  private static final long SESSION_SECONDS = 20;
  private static final int TRANSACTIONS_AT_ONCE = 8;

  /** More keys than waiting mirrors can have. */
  private static final int LOCK_KEYS = 1_000;

  private final QuorateClient client;
  private @Nullable Session session;
  private @Nullable Held lock;

  public ClusterTarget(QuorateClient client) {
    this.client = client;
  }

  @Override
  public void acquire(String name) throws IOException, InterruptedException {
    close();
    Session next = client.leases().session(SESSION_SECONDS).join();
    session = next;
    try {
      lock = new FairLock(client, OWN_KEYS.concat(Bytes.utf8(name + "/lock")))
          .acquire(next)
          .get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof LostException) {
        throw new IOException("the session ended while the mirror waited for its lock", e);
      }
      throw new CompletionException(e.getCause());
    }
  }

  @Override
  public long cluster() {
    // The id is known from the first response on.
    client.placement().oracle().current().join();
    return client.placement().keyspaceId().join();
  }

  @Override
  public boolean isAuthEnabled() {
    return new AuthTarget(client).isEnabled();
  }

  @Override
  public Optional<Bytes> get(Bytes key) {
    return client.get(key).join().map(KeyValue::value);
  }

  @Override
  public boolean hasKeys(Bytes prefix) {
    return client
        .range(
            KeyRange.prefix(prefix),
            RangeOptions.DEFAULT.withLimit(LOCK_KEYS).withKeysOnly().withoutCount())
        .join()
        .kvs()
        .stream()
        .anyMatch(kv -> !kv.key().startsWith(OWN_KEYS));
  }

  @Override
  public void write(Map<Bytes, Optional<Value>> keys) throws IOException, InterruptedException {
    List<List<Map.Entry<Bytes, Optional<Value>>>> chunks =
        Chunks.of(keys, client.placement().knownLimits());
    Semaphore free = new Semaphore(TRANSACTIONS_AT_ONCE);
    List<CompletableFuture<TxnResult>> writes = new ArrayList<>();
    AtomicBoolean failed = new AtomicBoolean();
    for (int i = 0; i < chunks.size() && !failed.get(); i++) {
      free.acquire();
      writes.add(commit(chunks.get(i)).whenComplete((done, failure) -> {
        if (failure != null && !isTooLarge(failure)) {
          failed.set(true);
        }
        free.release();
      }));
    }
    for (int i = 0; i < writes.size(); i++) {
      try {
        requireLock(writes.get(i).join());
      } catch (CompletionException e) {
        Map.Entry<Bytes, Optional<Value>> first = chunks.get(i).get(0);
        if (!isTooLarge(e) || chunks.get(i).size() > 1 || first.getValue().isEmpty()) {
          throw e;
        }
        putAlone(first.getKey(), first.getValue().get());
      }
    }
  }

  private static boolean isTooLarge(Throwable failure) {
    return Futures.cause(failure) instanceof RefusedException refused
        && refused.code() == RefusalCode.REQUEST_TOO_LARGE;
  }

  private void putAlone(Bytes key, Value value) throws IOException {
    requireLock(commit(List.of()).join());
    try {
      client.put(key, value.bytes(), options(value)).join();
    } catch (CompletionException e) {
      throw KeyBatches.explained(e, key);
    }
    if (!commit(List.of()).join().succeeded()) {
      throw Chunks.unfenced(key);
    }
  }

  private static void requireLock(TxnResult result) throws IOException {
    if (!result.succeeded()) {
      throw new IOException("the mirror lost its lock in the target");
    }
  }

  private CompletableFuture<TxnResult> commit(List<Map.Entry<Bytes, Optional<Value>>> chunk) {
    TxnOp[] writes = chunk.stream()
        .map(each -> each.getValue()
            .map(value -> TxnOp.put(each.getKey(), value.bytes(), options(value)))
            .orElseGet(() -> TxnOp.delete(each.getKey())))
        .toArray(TxnOp[]::new);
    return client.txn().when(held().fencingCondition()).then(writes).commit();
  }

  private static PutOptions options(Value value) {
    return value.ttlMillis() == 0
        ? PutOptions.DEFAULT
        : PutOptions.DEFAULT.withTtl(Duration.ofMillis(value.ttlMillis()));
  }

  private Held held() {
    Held held = lock;
    if (held == null) {
      throw new IllegalStateException("the target was not acquired");
    }
    return held;
  }

  @Override
  public void close() {
    Session last = session;
    session = null;
    lock = null;
    if (last != null) {
      // If the target is unavailable, the lease expires with the lock.
      last.end().exceptionally(failure -> null).join();
    }
  }
}
