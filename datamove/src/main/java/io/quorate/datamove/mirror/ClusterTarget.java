package io.quorate.datamove.mirror;

import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.UnavailableException;
import io.quorate.client.backup.BackupException;
import io.quorate.client.lease.Session;
import io.quorate.client.recipe.FairLock;
import io.quorate.client.recipe.Held;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Another Quorate cluster as target. Not thread-safe. */
public final class ClusterTarget implements MirrorTarget {
  private static final long SESSION_SECONDS = 20;
  private static final int TRANSACTIONS_AT_ONCE = 8;
  private static final long RETRY_MILLIS = 200;

  /** More keys than waiting mirrors can have. */
  private static final int LOCK_KEYS = 1_000;

  private final QuorateClient client;
  private @Nullable Held lock;

  public ClusterTarget(QuorateClient client) {
    this.client = client;
  }

  @Override
  public void acquire(String name) {
    Session session = client.leases().session(SESSION_SECONDS).join();
    lock = new FairLock(client, OWN_KEYS.concat(Bytes.utf8(name + "/lock")))
        .acquire(session)
        .join();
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
  public void write(Map<Bytes, Optional<Bytes>> keys) throws InterruptedException {
    List<List<Map.Entry<Bytes, Optional<Bytes>>>> left = Chunks.of(keys);
    while (true) {
      left = writeOnce(left);
      if (left.isEmpty()) {
        return;
      }
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    }
  }

  /** Returns the chunks whose transaction the cluster did not confirm. A repeated one has the same result. */
  private List<List<Map.Entry<Bytes, Optional<Bytes>>>> writeOnce(
      List<List<Map.Entry<Bytes, Optional<Bytes>>>> chunks) throws InterruptedException {
    Semaphore free = new Semaphore(TRANSACTIONS_AT_ONCE);
    List<CompletableFuture<TxnResult>> writes = new ArrayList<>();
    for (List<Map.Entry<Bytes, Optional<Bytes>>> chunk : chunks) {
      free.acquire();
      writes.add(commit(chunk).whenComplete((done, failure) -> free.release()));
    }
    List<List<Map.Entry<Bytes, Optional<Bytes>>>> left = new ArrayList<>();
    for (int i = 0; i < writes.size(); i++) {
      try {
        if (!writes.get(i).join().succeeded()) {
          throw new BackupException("the mirror lost its lock in the target: start it again");
        }
      } catch (CompletionException e) {
        Throwable why = Futures.cause(e);
        if (!(why instanceof UnavailableException || why instanceof OutcomeUnknownException)) {
          throw e;
        }
        left.add(chunks.get(i));
      }
    }
    return left;
  }

  private CompletableFuture<TxnResult> commit(List<Map.Entry<Bytes, Optional<Bytes>>> chunk) {
    TxnOp[] writes = chunk.stream()
        .map(each -> each.getValue()
            .map(value -> TxnOp.put(each.getKey(), value))
            .orElseGet(() -> TxnOp.delete(each.getKey())))
        .toArray(TxnOp[]::new);
    return client.txn().when(held().fencingCondition()).then(writes).commit();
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
    Held held = lock;
    if (held != null) {
      held.close();
      held.session().close();
    }
  }
}
