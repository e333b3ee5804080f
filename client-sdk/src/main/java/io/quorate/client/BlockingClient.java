package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionStatus;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@link QuorateClient} with blocking methods: the same requests, deadlines and exceptions. Thread-safe, but must not
 * be called on the client's I/O threads. The I/O thread wakes the waiting thread directly.
 */
@Api
public final class BlockingClient {
  private final QuorateClient client;

  BlockingClient(QuorateClient client) {
    this.client = client;
  }

  public PutResult put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  public PutResult put(Bytes key, Bytes value, PutOptions options) {
    return CallResults.await(client.keys().put(key, value, options, /* direct= */ true), true);
  }

  public PutResult put(Bytes key, Bytes value, Duration ttl) {
    return put(key, value, PutOptions.DEFAULT.withTtl(ttl));
  }

  public long putAll(Map<Bytes, Bytes> values) {
    return putAll(values, PutOptions.DEFAULT);
  }

  public long putAll(Map<Bytes, Bytes> values, PutOptions options) {
    return CallResults.await(client.keys().putAll(values, options), true);
  }

  public NumberResult add(Bytes key, long delta) {
    return update(TxnOp.add(key, delta));
  }

  public NumberResult min(Bytes key, long number) {
    return update(TxnOp.min(key, number));
  }

  public NumberResult max(Bytes key, long number) {
    return update(TxnOp.max(key, number));
  }

  private NumberResult update(TxnOp update) {
    return CallResults.await(client.keys().update(update, /* direct= */ true), true);
  }

  public AppendResult append(Bytes prefix, Bytes value) {
    return CallResults.await(
        client.keys().append(TxnOp.append(prefix, value), /* direct= */ true), true);
  }

  public AppendResult append(Bytes prefix, Bytes value, Duration ttl) {
    return CallResults.await(
        client.keys().append(TxnOp.append(prefix, value, ttl), /* direct= */ true), true);
  }

  public Map<Bytes, KeyValue> getAll(Collection<Bytes> keys) {
    return CallResults.await(client.keys().getAll(keys), false);
  }

  public Optional<KeyValue> get(Bytes key) {
    return CallResults.await(client.keys().get(key, Optional.empty(), /* direct= */ true), false);
  }

  public Optional<KeyValue> get(Bytes key, Duration timeout) {
    return CallResults.await(
        client.keys().get(key, Optional.of(timeout), /* direct= */ true), false);
  }

  public DeleteResult delete(Bytes key) {
    return deleteRange(KeyRange.single(key), DeleteOptions.DEFAULT);
  }

  public DeleteResult deleteRange(KeyRange range, DeleteOptions options) {
    return CallResults.await(
        client.delete(range, options, /* direct= */ true, AnswerMemory.UNLIMITED), true);
  }

  public RangeResult range(KeyRange range) {
    return range(range, RangeOptions.DEFAULT);
  }

  public RangeResult range(KeyRange range, RangeOptions options) {
    return CallResults.await(client.rangeDirect(range, options, AnswerMemory.UNLIMITED), false);
  }

  public long count(KeyRange range) {
    return range(range, RangeOptions.DEFAULT.withCountOnly()).count();
  }

  public void compact(long revision) {
    var unused = CallResults.await(client.compactDirect(revision).thenApply(done -> true), true);
  }

  public Snapshot snapshot() {
    return CallResults.await(client.snapshotDirect(), false);
  }

  public BlockingLeases leases() {
    return new BlockingLeases(client.leases());
  }

  /** Starts a watch, and returns when its first revision is fixed: it has every later change. */
  public BlockingWatch watch(KeyRange range, WatchOptions options) {
    BlockingWatch watch = new BlockingWatch(client, range, options);
    try {
      var unused = CallResults.await(client.withinTimeout(watch.started()), false);
      return watch;
    } catch (RuntimeException e) {
      watch.close();
      throw e;
    }
  }

  public TxnBuilder<TxnResult> txn() {
    return new TxnBuilder<>((txn, timeout) -> CallResults.await(
        client.commit(txn, timeout, /* direct= */ true, AnswerMemory.UNLIMITED), txn.writes()));
  }

  /** Same as {@link #transact(Function, Duration)}, with the client's request timeout. */
  public <T> Committed<T> transact(Function<BlockingTransaction, T> body) {
    return transact(body, client.config().requestTimeout());
  }

  /**
   * Runs a transaction on the calling thread. The function reads the state at one revision, and its writes are
   * committed if nothing that it read has changed since. Otherwise the function runs again. If it throws, nothing is
   * written.
   *
   * @param timeout of all attempts together
   */
  public <T> Committed<T> transact(Function<BlockingTransaction, T> body, Duration timeout) {
    return client
        .transactions()
        .transact(body, System.nanoTime() + timeout.toNanos(), CallResults::await);
  }

  /** Returns the outcome of a transaction that failed with {@link OutcomeUnknownException}. */
  public TransactionStatus transactionStatus(TransactionId id) {
    return CallResults.await(client.transactionStatus(id), false);
  }

  /** Iterates over a range in key order at one revision. The next page is fetched while the current one is read. */
  public Iterator<KeyValue> iterate(KeyRange range, RangeOptions options) {
    return new PagedIterator(client.pages(range, options));
  }

  /** Iterates over the keys of pages. Not thread-safe. */
  private static final class PagedIterator implements Iterator<KeyValue> {
    private final PageReader pages;
    private List<KeyValue> page = List.of();
    private int at;
    private @Nullable CompletableFuture<Optional<RangeResult>> ahead;
    private boolean ended;

    PagedIterator(PageReader pages) {
      this.pages = pages;
      this.ahead = pages.nextDirect();
    }

    @Override
    public boolean hasNext() {
      CompletableFuture<Optional<RangeResult>> incoming = ahead;
      while (at == page.size() && !ended && incoming != null) {
        Optional<RangeResult> next = CallResults.await(incoming, false);
        if (next.isEmpty()) {
          ended = true;
          ahead = null;
        } else {
          page = next.get().kvs();
          at = 0;
          incoming = pages.nextDirect();
          ahead = incoming;
        }
      }
      return at < page.size();
    }

    @Override
    public KeyValue next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return page.get(at++);
    }
  }
}
