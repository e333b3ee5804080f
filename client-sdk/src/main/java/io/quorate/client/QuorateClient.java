package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallbackPool;
import io.quorate.client.call.ClientMetrics;
import io.quorate.client.call.OneRegionFirst;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionLeaseCalls;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.kv.Compaction;
import io.quorate.client.kv.Deletions;
import io.quorate.client.kv.KeyOperations;
import io.quorate.client.kv.LockScan;
import io.quorate.client.kv.PagePublisher;
import io.quorate.client.kv.RangeScan;
import io.quorate.client.kv.RemovalWait;
import io.quorate.client.kv.Restoring;
import io.quorate.client.lease.LeaseCalls;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeasePeers;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.setup.ClientParts;
import io.quorate.client.setup.LibraryVersions;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.LockResolver;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionStatus;
import io.quorate.client.watch.Watch;
import io.quorate.client.watch.WatchClient;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.client.watch.WatchPublisher;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Client of a Quorate cluster. It presents one keyspace and routes each request to the regions that hold the keys. One
 * instance serves a whole process. Thread-safe. Its threads are daemons and end with {@link #close}.
 * <p>Futures complete on the callback threads, never on I/O threads. They fail with a {@link QuorateException}, whose
 * subclass says whether a write may have been executed. Every request ends by its deadline. Reads are linearizable
 * unless they name a revision or allow stale data. The client retries reads until the deadline. It retries a write only
 * if the write was certainly not executed, or with an idempotency key.
 */
@Api
public final class QuorateClient implements AutoCloseable {

  private final ClientConfig config;
  private final ChannelFactory channels;
  private final PlacementClient placement;
  private final RegionClient regions;
  private final WatchClient watches;
  private final LeaseCalls leaseCalls;
  private final LeaseClient leases;
  private final TransactionClient transactions;
  private final KeyOperations keys;
  private final CallbackPool callbacks;
  private final AtomicBoolean closed = new AtomicBoolean();

  private QuorateClient(ClientConfig config) {
    this.config = config;
    long clientId = new SecureRandom().nextLong();
    // Validate the configuration before anything is opened that would have to be closed on failure.
    PlacementClientConfig placementConfig = ClientParts.placementConfig(config, clientId);
    this.callbacks = CallbackPool.of(config);
    this.channels = new ChannelFactory(config.transport(), "quorate-client-io");
    this.placement = PlacementClient.connect(placementConfig, channels);
    config
        .credentials()
        .ifPresent(proof -> channels.authenticate(ClientParts.tokens(proof, placement.auth())));
    this.regions = new RegionClient(
        config, placement, channels, callbacks, new ClientMetrics(config.metrics()), clientId);
    this.keys = new KeyOperations(regions);
    this.leaseCalls =
        new RegionLeaseCalls(regions, channels.loop(), callbacks, config.requestTimeout());
    this.leases = new LeaseClient(leaseCalls);
    this.transactions = new TransactionClient(
        regions.transactions(),
        regions.resolver(),
        config.transactions(),
        config.requestTimeout(),
        config.commitSteps());
    this.regions.directory().startPush();
    this.watches = new WatchClient(new WatchClient.Surroundings(
        placement,
        channels,
        regions.directory(),
        config.retry(),
        config.watch(),
        clientId,
        config.user(),
        callbacks));
  }

  /**
   * Creates a client with default settings. Does not wait for a connection: if no placement driver is reachable, the
   * first request fails.
   *
   * @param placementAddresses {@code host:port,host:port} of some or all placement drivers
   */
  public static QuorateClient connect(String placementAddresses) {
    return open(ClientConfig.of(placementAddresses));
  }

  /** Creates a client with the given settings. */
  public static QuorateClient open(ClientConfig config) {
    LibraryVersions.require();
    return new QuorateClient(config);
  }

  /** Returns this client with blocking methods. */
  public BlockingClient blocking() {
    return new BlockingClient(this);
  }

  /** Returns the client of the placement driver. It is closed with this client. */
  public PlacementClient placement() {
    return placement;
  }

  public ClientConfig config() {
    return config;
  }

  /**
   * Returns the executor of callbacks. It uses the context class loader of the thread that created this client, and
   * rejects no task.
   */
  public Executor callbackExecutor() {
    return callbacks;
  }

  /** Returns whether {@link #close} was called. Every later request fails with {@link ClientClosedException}. */
  public boolean isClosed() {
    return closed.get();
  }

  /** Returns the lease client. Keep-alives stop when this client is closed. */
  public LeaseClient leases() {
    return leases;
  }

  /** Returns the lease requests that stores send to each other. */
  public LeasePeers leasePeers() {
    return new LeasePeers(leaseCalls, leases, transactions);
  }

  /** Puts a key and detaches its current lease. */
  public CompletableFuture<PutResult> put(Bytes key, Bytes value) {
    return put(key, value, PutOptions.DEFAULT);
  }

  /** Puts a key with options. */
  public CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options) {
    return keys.put(key, value, options, /* direct= */ false);
  }

  /** Puts a key that is deleted after a time, unless it is written again. */
  public CompletableFuture<PutResult> put(Bytes key, Bytes value, Duration ttl) {
    return put(key, value, PutOptions.DEFAULT.withTtl(ttl));
  }

  /** Same as {@link #putAll(Map, PutOptions)}, with default options. */
  public CompletableFuture<Long> putAll(Map<Bytes, Bytes> values) {
    return putAll(values, PutOptions.DEFAULT);
  }

  /**
   * Puts any number of keys, divided by region, and returns the greatest revision. Not atomic: if only some keys were
   * written, it fails with {@link OutcomeUnknownException}. {@link #transact} writes keys atomically.
   */
  public CompletableFuture<Long> putAll(Map<Bytes, Bytes> values, PutOptions options) {
    return callbacks.publish(keys.putAll(values, options));
  }

  /**
   * Adds to the decimal number at a key, and returns the sum. A missing key counts as 0. Concurrent calls never
   * conflict. Refused with {@code NOT_A_NUMBER} for any other value, and if the sum needs more than 64 bits.
   */
  public CompletableFuture<NumberResult> add(Bytes key, long delta) {
    return keys.update(TxnOp.add(key, delta), /* direct= */ false);
  }

  /** Lowers the number at a key to at most the given one, like {@link #add}. A missing key receives it. */
  public CompletableFuture<NumberResult> min(Bytes key, long number) {
    return keys.update(TxnOp.min(key, number), /* direct= */ false);
  }

  /** Raises the number at a key to at least the given one, like {@link #add}. A missing key receives it. */
  public CompletableFuture<NumberResult> max(Bytes key, long number) {
    return keys.update(TxnOp.max(key, number), /* direct= */ false);
  }

  /** Puts a new key: the prefix followed by the revision of this write, see {@link SequentialKeys}. */
  public CompletableFuture<AppendResult> append(Bytes prefix, Bytes value) {
    return keys.append(TxnOp.append(prefix, value), /* direct= */ false);
  }

  /** Same as {@link #append(Bytes, Bytes)}, with a time to live. */
  public CompletableFuture<AppendResult> append(Bytes prefix, Bytes value, Duration ttl) {
    return keys.append(TxnOp.append(prefix, value, ttl), /* direct= */ false);
  }

  /** Reads any number of keys at one revision. Returns those that exist, in the given order. */
  public CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> wanted) {
    return callbacks.publish(keys.getAll(wanted));
  }

  /** Returns the newest version of a key. This is the cheapest read, since it needs no revision from PD. */
  public CompletableFuture<Optional<KeyValue>> get(Bytes key) {
    return keys.get(key, Optional.empty(), /* direct= */ false);
  }

  /** Same as {@link #get(Bytes)}, with its own timeout. */
  public CompletableFuture<Optional<KeyValue>> get(Bytes key, Duration timeout) {
    return keys.get(key, Optional.of(timeout), /* direct= */ false);
  }

  /** Deletes one key. */
  public CompletableFuture<DeleteResult> delete(Bytes key) {
    return delete(
        KeyRange.single(key), DeleteOptions.DEFAULT, /* direct= */ false, AnswerMemory.UNLIMITED);
  }

  /**
   * Deletes the keys of a range at one revision. A range over several regions is deleted in a transaction, within the
   * limits of transactions.
   */
  public CompletableFuture<DeleteResult> deleteRange(KeyRange range, DeleteOptions options) {
    return delete(range, options, /* direct= */ false, AnswerMemory.UNLIMITED);
  }

  /** Returns the newest state of a range in key order. */
  public CompletableFuture<RangeResult> range(KeyRange range) {
    return range(range, RangeOptions.DEFAULT);
  }

  /** Returns the keys of a range at one revision, over any number of regions. */
  public CompletableFuture<RangeResult> range(KeyRange range, RangeOptions options) {
    return callbacks.publish(rangeDirect(range, options, AnswerMemory.UNLIMITED));
  }

  /** Returns the number of keys in a range. */
  public CompletableFuture<Long> count(KeyRange range) {
    return range(range, RangeOptions.DEFAULT.withCountOnly()).thenApply(RangeResult::count);
  }

  /** Reads a range page by page, in key order, at one revision. */
  public PageReader pages(KeyRange range, RangeOptions options) {
    return new PageReader(
        regions, placement.oracle(), callbacks::publish, range, options, config.pageKeys());
  }

  /** Publishes the keys of a range in key order at one revision. Holds one page in memory. */
  public Flow.Publisher<KeyValue> stream(KeyRange range, RangeOptions options) {
    return new PagePublisher(() -> pages(range, options)::nextDirect, callbacks);
  }

  /**
   * Returns a snapshot of the whole keyspace at the current revision. It is readable until that revision is compacted.
   */
  public CompletableFuture<Snapshot> snapshot() {
    return callbacks.publish(snapshotDirect());
  }

  /** Returns a snapshot of the whole keyspace at the given revision. */
  public Snapshot snapshotAt(long revision) {
    return new Snapshot(this, revision);
  }

  /**
   * Compacts the history. When the future completes, every store refuses reads and watches below the revision. Versions
   * that only such reads could return are removed later. The version of each key at the revision is kept.
   *
   * @param revision above the compacted one, otherwise {@code COMPACTED}; not above the newest one, otherwise {@code
   *     FUTURE_REVISION}
   */
  public CompletableFuture<Void> compact(long revision) {
    return callbacks.publish(compactDirect(revision));
  }

  /**
   * Same as {@link #compact(long)}, but also waits until the versions are removed on all stores that are up, or until
   * {@code timeout} has passed.
   */
  public CompletableFuture<Void> compactAndRemove(long revision, Duration timeout) {
    return callbacks.publish(compactDirect(revision)
        .thenCompose(done -> regions
            .cancellableDelays()
            .untilClosed(new RemovalWait(placement, revision, timeout).run())));
  }

  /**
   * Restores keys from a backup with their original revisions and versions. Their revisions must be below every
   * revision that PD will assign, and the keys must be new or already restored with the same content. Safe to retry.
   *
   * @param kvs in key order
   */
  public CompletableFuture<Void> restore(List<KeyValue> kvs) {
    return callbacks.publish(new Restoring(regions).restore(kvs).thenAccept(done -> {}));
  }

  /**
   * Copies changes of another cluster with their original revisions and versions. Of each key, the version with the
   * greatest mod revision remains the newest, so changes and pages of current keys may arrive in any order; the changes
   * of one key must be in their order. Creates no watch events. Safe to retry. Needs feature level 3. All revisions must
   * be below every revision that PD will assign, and the GC safe point must be below them.
   */
  public CompletableFuture<Void> copyChanges(List<CopiedChange> changes) {
    return callbacks.publish(new Restoring(regions).copy(changes).thenAccept(done -> {}));
  }

  /** Watches all future changes of a key. */
  public Watch watch(Bytes key, WatchListener listener) {
    return watch(KeyRange.single(key), WatchOptions.DEFAULT, listener);
  }

  /**
   * Watches all changes in a range, over any number of regions, in revision order. Each change is delivered exactly
   * once, also during failovers, splits and merges. The watch continues until it is closed. If it ends earlier, the
   * listener receives the reason.
   */
  public Watch watch(KeyRange range, WatchOptions options, WatchListener listener) {
    return watches.open(range, options, listener, Long.MAX_VALUE).watch();
  }

  /**
   * Same as {@link #watch(KeyRange, WatchOptions, WatchListener)}, with flow control by the caller.
   *
   * @param demand number of updates to deliver before more are requested
   */
  public WatchSubscription watch(
      KeyRange range, WatchOptions options, WatchListener listener, long demand) {
    return watches.open(range, options, listener, demand);
  }

  /**
   * Same as {@link #watch(KeyRange, WatchOptions, WatchListener)}, as a reactive stream. Each subscriber has its own
   * watch and its own pace.
   */
  public Flow.Publisher<WatchUpdate> watch(KeyRange range, WatchOptions options) {
    return new WatchPublisher((listener, demand) -> watches.open(range, options, listener, demand));
  }

  /**
   * Returns the current locks of transactions over several regions, ordered by region.
   *
   * @param limit maximum number of locks
   */
  public CompletableFuture<List<ForeignLock>> locks(KeyRange range, int limit) {
    return callbacks.publish(
        new LockScan(regions, limit, regions.deadlineNanos(Optional.empty())).run(range));
  }

  /** Returns the resolver for locks that other clients left behind. */
  public LockResolver lockResolver() {
    return regions.resolver();
  }

  /** Starts a transaction of conditions and operations on any keys. */
  public TxnBuilder<CompletableFuture<TxnResult>> txn() {
    return new TxnBuilder<>(
        (txn, timeout) -> commit(txn, timeout, /* direct= */ false, AnswerMemory.UNLIMITED));
  }

  /** Same as {@link #transact(Function, Duration)}, with the client's request timeout. */
  public <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> body) {
    return transact(body, config.requestTimeout());
  }

  /**
   * Runs a function as a transaction. The function reads the state at one revision, and its writes are committed if
   * nothing that it read has changed since: the transaction is atomic and serializable. After a conflict the function
   * runs again. If it fails, nothing is written and the future fails with the same exception.
   *
   * @param body runs on the callback threads, possibly several times; its other side effects must be repeatable
   * @param timeout of all attempts together
   */
  public <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> body, Duration timeout) {
    return callbacks.publish(transactions.transact(
        transaction -> regions.cancellableDelays().untilClosed(body.apply(transaction)),
        System.nanoTime() + timeout.toNanos()));
  }

  /**
   * Returns the outcome of a transaction that failed with {@link OutcomeUnknownException}. This rolls back a
   * transaction that is not committed and whose locks have expired.
   */
  public CompletableFuture<TransactionStatus> transactionStatus(TransactionId id) {
    return callbacks.publish(transactions.status(id, regions.deadlineNanos(Optional.empty())));
  }

  /**
   * Closes all connections and ends all threads. Pending requests fail with {@link ClientClosedException}, and writes
   * that were already sent with {@link OutcomeUnknownException}.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    watches.close();
    leases.close();
    regions.close();
    placement.close();
    channels.close();
    callbacks.close();
  }

  CompletableFuture<DeleteResult> delete(
      KeyRange range, DeleteOptions options, boolean direct, AnswerMemory memory) {
    return new Deletions(regions, transactions, callbacks).delete(range, options, direct, memory);
  }

  CompletableFuture<TxnResult> commit(
      Txn txn, Optional<Duration> timeout, boolean direct, AnswerMemory memory) {
    long deadline = regions.deadlineNanos(timeout);
    Supplier<CompletableFuture<TxnResult>> overRegions = () -> {
      CompletableFuture<TxnResult> committed = transactions.commit(txn, deadline, memory);
      return direct ? committed : callbacks.publish(committed);
    };
    if (txn.anyMatch(TxnOp.Append.class::isInstance)) {
      return overRegions.get();
    }
    return OneRegionFirst.orElse(
        regions.execute(RegionOperation.Commit.of(txn), deadline, direct), overRegions);
  }

  /** Returns the result of the future, or fails after the request timeout. */
  <T> CompletableFuture<T> withinTimeout(CompletableFuture<T> future) {
    return regions
        .bounded(future.handle((value, failure) -> true), regions.deadlineNanos(Optional.empty()))
        .thenCompose(done -> future);
  }

  RegionClient regions() {
    return regions;
  }

  KeyOperations keys() {
    return keys;
  }

  TransactionClient transactions() {
    return transactions;
  }

  CompletableFuture<RangeResult> rangeDirect(
      KeyRange range, RangeOptions options, AnswerMemory memory) {
    return new RangeScan(
            regions,
            placement.oracle(),
            range,
            options,
            regions.deadlineNanos(options.timeout()),
            config.scanParallelism(),
            /* respectsLocks= */ true,
            memory)
        .run();
  }

  CompletableFuture<Void> compactDirect(long revision) {
    return regions.isClosed()
        ? CompletableFuture.failedFuture(RegionClient.closedNow())
        : new Compaction(placement.history()).compact(revision);
  }

  CompletableFuture<Snapshot> snapshotDirect() {
    return regions
        .bounded(placement.oracle().current(), regions.deadlineNanos(Optional.empty()))
        .thenApply(state -> new Snapshot(this, state.revision()));
  }
}
