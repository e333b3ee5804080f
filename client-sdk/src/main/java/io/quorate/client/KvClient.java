package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallResults;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.Transaction;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchPublisher;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.SequentialKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;

/**
 * Keys that can be read, written and watched: those of a cluster ({@link QuorateClient}), or those
 * with a prefix ({@link io.quorate.client.typed.PrefixClient}). Blocking and typed forms and the
 * recipes work on any implementation. All reads and writes pass {@link #execute(Operation,
 * RequestOptions)}; to observe or change them, extend {@link ForwardingClient}. A test double
 * implements only the two abstract methods. Thread-safe.
 *
 * <p>Futures complete on the client's callback threads, unless a request names an executor. They
 * fail with a {@link QuorateException}, whose subclass says whether a write may have been executed.
 * Every request ends by its deadline. Reads are linearizable unless they name a revision or allow
 * stale data. Revisions and lease ids are those of the whole cluster.
 */
@Api
public interface KvClient {
  /** Executes an operation. Never blocks. */
  <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options);

  /**
   * Same as {@link #watch(KeyRange, WatchOptions, WatchListener)}, with flow control by the caller.
   *
   * @param demand number of updates to deliver before more are requested
   */
  WatchSubscription watch(
      KeyRange range, WatchOptions options, WatchListener listener, long demand);

  /**
   * Returns the client that owns the connections, threads and settings. It reaches all keys.
   *
   * @throws UnsupportedOperationException by default, which suits a test double: only leases,
   *     compaction, imports and copies need it
   */
  default QuorateClient base() {
    throw new UnsupportedOperationException(
        getClass().getName() + " has no cluster behind it; test this call with @WithQuorate");
  }

  /**
   * Returns the prefix that the keys of this client have in {@link #base}; empty for that client
   * itself.
   */
  default Bytes prefix() {
    return Bytes.EMPTY;
  }

  /** Executes an operation with the default options. */
  default <R> CompletableFuture<R> execute(Operation<R> operation) {
    return execute(operation, RequestOptions.DEFAULT);
  }

  /**
   * Returns the lease client. It lists only keys of this client. Keep-alives stop when the client
   * is closed.
   */
  default LeaseClient leases() {
    return base().leases().within(prefix());
  }

  /** Returns this client with blocking methods. */
  default BlockingClient blocking() {
    return new BlockingClient(this);
  }

  /** Puts a key and detaches its current lease. */
  default CompletableFuture<PutResult> put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  /** Puts a key with options. */
  default CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options) {
    return execute(new TxnOp.Put(key, value, options));
  }

  /** Puts a key that is deleted after a time, unless it is written again. */
  default CompletableFuture<PutResult> put(Bytes key, Bytes value, Duration ttl) {
    return put(key, value, PutOptions.DEFAULT.withTtl(ttl));
  }

  /** Same as {@link #putAll(Map, PutOptions)}, with default options. */
  default CompletableFuture<Long> putAll(Map<Bytes, Bytes> values) {
    return putAll(values, PutOptions.DEFAULT);
  }

  /**
   * Puts any number of keys, divided by region, and returns the greatest revision. Not atomic: if
   * only some keys were written, it fails with {@link OutcomeUnknownException}. {@link #transact}
   * writes keys atomically.
   */
  default CompletableFuture<Long> putAll(Map<Bytes, Bytes> values, PutOptions options) {
    return execute(new Operation.PutAll(values, options));
  }

  /**
   * Adds to the decimal number at a key, and returns the sum. A missing key counts as 0. Concurrent
   * calls never conflict. Refused with {@code NOT_A_NUMBER} for any other value, and if the sum
   * needs more than 64 bits.
   */
  default CompletableFuture<NumberResult> add(Bytes key, long delta) {
    return execute(new TxnOp.Update(key, new NumberChange(NumberChange.Kind.ADD, delta)));
  }

  /** Same as {@link #add(Bytes, long)}, with options for the deadline of the key. */
  default CompletableFuture<NumberResult> add(Bytes key, long delta, NumberOptions options) {
    return execute(
        new Operation.TimedUpdate(key, new NumberChange(NumberChange.Kind.ADD, delta), options));
  }

  /**
   * Lowers the number at a key to at most the given one, like {@link #add}. A missing key receives
   * it.
   */
  default CompletableFuture<NumberResult> min(Bytes key, long number) {
    return execute(new TxnOp.Update(key, new NumberChange(NumberChange.Kind.MIN, number)));
  }

  /**
   * Raises the number at a key to at least the given one, like {@link #add}. A missing key receives
   * it.
   */
  default CompletableFuture<NumberResult> max(Bytes key, long number) {
    return execute(new TxnOp.Update(key, new NumberChange(NumberChange.Kind.MAX, number)));
  }

  /**
   * Puts a new key: the prefix followed by the revision of this write, see {@link SequentialKeys}.
   */
  default CompletableFuture<AppendResult> append(Bytes prefix, Bytes value) {
    return execute(new TxnOp.Append(prefix, value, 0));
  }

  /** Same as {@link #append(Bytes, Bytes)}, with a time to live. */
  default CompletableFuture<AppendResult> append(Bytes prefix, Bytes value, Duration ttl) {
    return execute(
        new TxnOp.Append(prefix, value, PutOptions.DEFAULT.withTtl(ttl).ttlMillis()));
  }

  /**
   * Returns the newest version of a key. This is the cheapest read, since it needs no revision from
   * PD.
   */
  default CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return execute(new Operation.Get(key));
  }

  /** Same as {@link #get(Bytes)}, with its own timeout. */
  default CompletableFuture<Optional<KeyValue>> get(Bytes key, Duration timeout) {
    return execute(new Operation.Get(key), RequestOptions.DEFAULT.withTimeout(timeout));
  }

  /**
   * Returns the time until a key may be deleted; empty if it does not exist or has no time to live.
   * For a key under a lease, use {@link LeaseClient#timeToLive}.
   */
  default CompletableFuture<Optional<Duration>> timeToLive(Bytes key) {
    return execute(new Operation.TimeToLive(key));
  }

  /** Reads any number of keys at one revision. Returns those that exist, in the given order. */
  default CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> wanted) {
    return execute(new Operation.GetAll(List.copyOf(wanted)));
  }

  /** Deletes one key. */
  default CompletableFuture<DeleteResult> delete(Bytes key) {
    return deleteRange(KeyRange.single(key), DeleteOptions.DEFAULT);
  }

  /**
   * Deletes any number of keys, and returns how many of them existed. Not atomic: if only some keys
   * were deleted, it fails with {@link OutcomeUnknownException}. {@link #transact} deletes keys
   * atomically.
   */
  default CompletableFuture<Long> deleteAll(Collection<Bytes> keys) {
    return BulkDelete.run(this, keys, RequestOptions.DEFAULT);
  }

  /**
   * Deletes the keys of a range at one revision. The range may have any size, unless the deleted
   * keys are requested.
   */
  default CompletableFuture<DeleteResult> deleteRange(KeyRange range, DeleteOptions options) {
    return execute(new TxnOp.Delete(range, options));
  }

  /** Returns the newest state of a range in key order. */
  default CompletableFuture<RangeResult> range(KeyRange range) {
    return range(range, RangeOptions.DEFAULT);
  }

  /** Returns the keys of a range at one revision, over any number of regions. */
  default CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return execute(new TxnOp.Range(range, options));
  }

  /** Returns the number of keys in a range. */
  default CompletableFuture<Long> count(KeyRange range) {
    return CallResults.map(range(range, RangeOptions.DEFAULT.withCountOnly()), RangeResult::count);
  }

  /** Reads a range page by page, in ascending or descending key order, at one revision. */
  default PageReader pages(KeyRange range, RangeOptions options) {
    return new PageReader(this, range, options);
  }

  /** Publishes the keys of {@link #pages}. Holds one page in memory. */
  default Flow.Publisher<KeyValue> stream(KeyRange range, RangeOptions options) {
    return new PagePublisher(() -> pages(range, options), BaseClient.callbacks(this));
  }

  /**
   * Returns a snapshot of this client at the current revision. It is readable until that revision
   * is compacted.
   */
  default CompletableFuture<Snapshot> snapshot() {
    return CallResults.map(execute(new Operation.Revision()), this::snapshotAt);
  }

  /** Returns a snapshot of this client at the given revision. */
  default Snapshot snapshotAt(long revision) {
    return new Snapshot(this, revision);
  }

  /** Watches all future changes of a key. */
  default Watch watch(Bytes key, WatchListener listener) {
    return watch(KeyRange.single(key), WatchOptions.DEFAULT, listener);
  }

  /**
   * Watches all changes in a range, over any number of regions, in revision order. Each change is
   * delivered exactly once, also during failovers, splits and merges. The watch continues until it
   * is closed. If it ends earlier, the listener receives the reason.
   */
  default Watch watch(KeyRange range, WatchOptions options, WatchListener listener) {
    return watch(range, options, listener, Long.MAX_VALUE).watch();
  }

  /**
   * Same as {@link #watch(KeyRange, WatchOptions, WatchListener)}, as a reactive stream. Each
   * subscriber has its own watch and its own pace.
   */
  default Flow.Publisher<WatchUpdate> watch(KeyRange range, WatchOptions options) {
    return new WatchPublisher((listener, demand) -> watch(range, options, listener, demand));
  }

  /** Starts a transaction of conditions and operations on any keys. */
  default TxnBuilder<CompletableFuture<TxnResult>> txn() {
    return new TxnBuilder<>((txn, timeout) ->
        execute(new TxnOp.Nested(txn), RequestOptions.DEFAULT.withTimeout(timeout)));
  }

  /** Commits a transaction of conditions and operations. */
  default CompletableFuture<TxnResult> commit(Txn txn) {
    return execute(new TxnOp.Nested(txn));
  }

  /** Same as {@link #transact(Function, Duration)}, with the client's request timeout. */
  default <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> body) {
    return execute(new Operation.Transact<>(body));
  }

  /**
   * Runs a function as a transaction. The function reads the state at one revision, and its writes
   * are committed if nothing that it read has changed since: the transaction is atomic and
   * serializable. After a conflict the function runs again. If it fails, nothing is written and the
   * future fails with the same exception.
   *
   * @param body runs on the callback threads, possibly several times; its other side effects must
   *     be repeatable
   * @param timeout of all attempts together
   */
  default <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> body, Duration timeout) {
    return execute(new Operation.Transact<>(body), RequestOptions.DEFAULT.withTimeout(timeout));
  }
}
