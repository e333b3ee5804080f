package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.client.txn.BlockingTransaction;
import io.quorate.client.txn.CallerThreadTransaction;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionStatus;
import io.quorate.client.watch.WatchOptions;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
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
 * A {@link KvClient} with blocking methods: the same requests, deadlines and exceptions.
 * Thread-safe, but must not be called on the client's I/O threads. The I/O thread wakes the waiting
 * thread directly.
 */
@Api
public final class BlockingClient {
  private final KvClient client;

  BlockingClient(KvClient client) {
    this.client = client;
  }

  /**
   * Executes any operation. The function of a transaction runs on the client's callback threads.
   */
  public <R> R execute(Operation<R> operation) {
    return execute(
        operation,
        operation.kind() == OperationKind.TRANSACT
            ? RequestOptions.DEFAULT
            : RequestOptions.INLINE);
  }

  private <R> R execute(Operation<R> operation, RequestOptions options) {
    return CallResults.await(client.execute(operation, options), operation.writes());
  }

  public PutResult put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  public PutResult put(Bytes key, Bytes value, PutOptions options) {
    return execute(new TxnOp.Put(key, value, options));
  }

  public PutResult put(Bytes key, Bytes value, Duration ttl) {
    return put(key, value, PutOptions.DEFAULT.withTtl(ttl));
  }

  public long putAll(Map<Bytes, Bytes> values) {
    return putAll(values, PutOptions.DEFAULT);
  }

  public long putAll(Map<Bytes, Bytes> values, PutOptions options) {
    return execute(new Operation.PutAll(values, options));
  }

  public NumberResult add(Bytes key, long delta) {
    return execute((TxnOp.Update) TxnOp.add(key, delta));
  }

  public NumberResult add(Bytes key, long delta, NumberOptions options) {
    return execute(
        new Operation.TimedUpdate(key, new NumberChange(NumberChange.Kind.ADD, delta), options));
  }

  public NumberResult min(Bytes key, long number) {
    return execute((TxnOp.Update) TxnOp.min(key, number));
  }

  public NumberResult max(Bytes key, long number) {
    return execute((TxnOp.Update) TxnOp.max(key, number));
  }

  public AppendResult append(Bytes prefix, Bytes value) {
    return execute((TxnOp.Append) TxnOp.append(prefix, value));
  }

  public AppendResult append(Bytes prefix, Bytes value, Duration ttl) {
    return execute((TxnOp.Append) TxnOp.append(prefix, value, ttl));
  }

  public Map<Bytes, KeyValue> getAll(Collection<Bytes> keys) {
    return execute(new Operation.GetAll(List.copyOf(keys)));
  }

  public Optional<KeyValue> get(Bytes key) {
    return execute(new Operation.Get(key));
  }

  public Optional<KeyValue> get(Bytes key, Duration timeout) {
    return execute(new Operation.Get(key), RequestOptions.INLINE.withTimeout(timeout));
  }

  public Optional<Duration> timeToLive(Bytes key) {
    return execute(new Operation.TimeToLive(key));
  }

  public DeleteResult delete(Bytes key) {
    return deleteRange(KeyRange.single(key), DeleteOptions.DEFAULT);
  }

  public long deleteAll(Collection<Bytes> keys) {
    return CallResults.await(BulkDelete.run(client, keys, RequestOptions.INLINE), true);
  }

  public DeleteResult deleteRange(KeyRange range, DeleteOptions options) {
    return execute(new TxnOp.Delete(range, options));
  }

  public RangeResult range(KeyRange range) {
    return range(range, RangeOptions.DEFAULT);
  }

  public RangeResult range(KeyRange range, RangeOptions options) {
    return execute(new TxnOp.Range(range, options));
  }

  public long count(KeyRange range) {
    return range(range, RangeOptions.DEFAULT.withCountOnly()).count();
  }

  /** Compacts the history of the whole cluster, see {@link QuorateClient#compact}. */
  public void compact(long revision) {
    CallResults.await(client.base().compactDirect(revision).thenApply(done -> true), true);
  }

  public Snapshot snapshot() {
    return client.snapshotAt(execute(new Operation.Revision()));
  }

  public BlockingLeases leases() {
    return new BlockingLeases(client.leases());
  }

  /** Starts a watch, and returns when its first revision is fixed: it has every later change. */
  public BlockingWatch watch(KeyRange range, WatchOptions options) {
    BlockingWatch watch = new BlockingWatch(client, range, options);
    try {
      BaseClient.awaitStart(client, watch.started());
      return watch;
    } catch (RuntimeException e) {
      watch.close();
      throw e;
    }
  }

  public TxnBuilder<TxnResult> txn() {
    return new TxnBuilder<>((txn, timeout) ->
        execute(new TxnOp.Nested(txn), RequestOptions.INLINE.withTimeout(timeout)));
  }

  /** Same as {@link #transact(Function, Duration)}, with the client's request timeout. */
  public <T> Committed<T> transact(Function<BlockingTransaction, T> body) {
    return transact(body, RequestOptions.DEFAULT);
  }

  /**
   * Runs a transaction on the calling thread. The function reads the state at one revision, and its
   * writes are committed if nothing that it read has changed since. Otherwise the function runs
   * again. If it throws, nothing is written.
   *
   * @param timeout of all attempts together
   */
  public <T> Committed<T> transact(Function<BlockingTransaction, T> body, Duration timeout) {
    return transact(body, RequestOptions.DEFAULT.withTimeout(timeout));
  }

  private <T> Committed<T> transact(Function<BlockingTransaction, T> body, RequestOptions options) {
    return CallerThreadTransaction.run(
        body,
        CallResults::await,
        (function, caller) ->
            client.execute(new Operation.Transact<>(function), options.withExecutor(caller)));
  }

  /** Returns the outcome of a transaction that failed with {@link OutcomeUnknownException}. */
  public TransactionStatus transactionStatus(TransactionId id) {
    return CallResults.await(client.base().transactionStatus(id), false);
  }

  /**
   * Iterates over a range in ascending or descending key order at one revision. The next page is
   * fetched while the current one is read.
   */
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
