package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.call.CallbackPool;
import io.quorate.client.call.ClientMetrics;
import io.quorate.client.call.RegionClient;
import io.quorate.client.kv.LockScan;
import io.quorate.client.kv.OperationDispatcher;
import io.quorate.client.kv.RemovalWait;
import io.quorate.client.kv.Restoring;
import io.quorate.client.lease.LeaseCalls;
import io.quorate.client.lease.LeaseClient;
import io.quorate.client.lease.LeasePeers;
import io.quorate.client.lease.RegionLeaseCalls;
import io.quorate.client.placement.AuthClient;
import io.quorate.client.placement.HistoryClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.client.placement.PlacementClientConfig;
import io.quorate.client.placement.PlacementException;
import io.quorate.client.placement.SystemTokens;
import io.quorate.client.placement.UserTokens;
import io.quorate.client.route.UnreachableLeaders;
import io.quorate.client.transport.CallTokens;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.LockResolver;
import io.quorate.client.txn.RegionLockCalls;
import io.quorate.client.txn.RegionTxnCalls;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionStatus;
import io.quorate.client.txn.UpdateQueue;
import io.quorate.client.watch.WatchClient;
import io.quorate.client.watch.WatchClient.WatchSubscription;
import io.quorate.client.watch.WatchListener;
import io.quorate.client.watch.WatchOptions;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.namespace.InboundCopies;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.RefusalCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Client of a Quorate cluster. It presents one keyspace and routes each request to the regions that
 * hold the keys. One instance serves a whole process. Thread-safe. Its threads are daemons and end
 * with {@link #close}.
 *
 * <p>The client retries reads until the deadline. It retries a write only if the write was
 * certainly not executed, or with an idempotency key.
 */
@Api
public final class QuorateClient implements KvClient, AutoCloseable {
  private static final Duration PLACEMENT_ATTEMPT_MIN = Duration.ofSeconds(1);

  private final ClientConfig config;
  private final ChannelFactory channels;
  private final PlacementClient placement;
  private final RegionClient regions;
  private final RegionTxnCalls txnCalls;
  private final WatchClient watches;
  private final LeaseCalls leaseCalls;
  private final LeaseClient leases;
  private final TransactionClient transactions;
  private final OperationDispatcher operations;
  private final UpdateQueue updates;
  private final CallbackPool callbacks;
  private final AtomicBoolean closed = new AtomicBoolean();

  /** The client whose threads this one uses; null if it has its own. */
  private final @Nullable QuorateClient parent;

  private final Set<QuorateClient> children = ConcurrentHashMap.newKeySet();
  private final int namespace;
  private final long run;
  private volatile boolean ownsParent;

  private QuorateClient(
      ClientConfig config,
      @Nullable QuorateClient parent,
      int namespace,
      boolean cleaner,
      long run) {
    this.parent = parent;
    this.namespace = namespace;
    this.run = run;
    this.config = config;
    long clientId = new SecureRandom().nextLong();
    // Validate the configuration before anything is opened that would have to be closed on failure.
    PlacementClientConfig placementConfig = placementConfig(config, clientId);
    this.callbacks = parent == null ? CallbackPool.of(config) : parent.callbacks;
    this.channels = parent == null
        ? new ChannelFactory(config.transport(), "quorate-client-io")
            .withRun(run)
            .withRelays()
        : new ChannelFactory(parent.channels, namespace, cleaner).withRun(run);
    this.placement = PlacementClient.connect(placementConfig, channels);
    if (parent == null) {
      config
          .credentials()
          .ifPresent(proof -> channels.authenticate(tokens(proof, placement.auth())));
    }
    this.regions = new RegionClient(
        config,
        placement,
        channels,
        callbacks,
        new ClientMetrics(config.metrics()),
        clientId,
        this::lockCalls);
    this.txnCalls = new RegionTxnCalls(regions, placement.oracle(), config, callbacks);
    this.leaseCalls =
        new RegionLeaseCalls(regions, channels.loop(), callbacks, config.requestTimeout());
    this.leases = new LeaseClient(leaseCalls);
    this.transactions = new TransactionClient(
        txnCalls,
        txnCalls.locks().resolver(),
        config.transactions(),
        config.requestTimeout(),
        config.commitSteps());
    this.operations = new OperationDispatcher(
        regions, txnCalls, transactions, placement.oracle(), callbacks, config);
    this.updates = new UpdateQueue(config.requestTimeout(), txnCalls::pause, callbacks);
    WatchClient.Dependencies ofWatches = new WatchClient.Dependencies(
        placement,
        channels,
        regions.directory(),
        config.retry(),
        config.watch(),
        clientId,
        config.user(),
        callbacks);
    this.watches = parent == null
        ? new WatchClient(ofWatches, regions.leaderSearch())
        : new WatchClient(ofWatches, regions.leaderSearch(), parent.watches);
  }

  /**
   * The PD client gets a shorter timeout than a request, so that a request can still report why it
   * failed.
   */
  private static PlacementClientConfig placementConfig(ClientConfig config, long clientId) {
    Duration request = config.requestTimeout().multipliedBy(9).dividedBy(10);
    Duration attempt = config.attemptTimeout().compareTo(PLACEMENT_ATTEMPT_MIN) < 0
        ? PLACEMENT_ATTEMPT_MIN
        : config.attemptTimeout();
    return PlacementClientConfig.defaults(config.placement(), clientId)
        .withClusterId(config.clusterId())
        .withTimeouts(request, attempt)
        .withTracer(config.tracer());
  }

  private static CallTokens tokens(Credentials proof, AuthClient auth) {
    if (proof instanceof Credentials.User user) {
      return new UserTokens(auth, user.name(), user.password(), System::nanoTime);
    }
    return new SystemTokens(((Credentials.Member) proof).key());
  }

  /**
   * Creates a client with default settings. Does not wait for a connection: if no placement driver
   * is reachable, the first request fails.
   *
   * @param placementAddresses {@code host:port,host:port} of some or all placement drivers
   */
  public static QuorateClient connect(String placementAddresses) {
    return open(ClientConfig.of(placementAddresses));
  }

  /** Creates a client with the given settings. */
  public static QuorateClient open(ClientConfig config) {
    return openForRun(config, InboundCopies.NO_RUN);
  }

  static QuorateClient openForRun(ClientConfig config, long run) {
    LibraryVersions.require();
    return new QuorateClient(config, null, NamespaceKeys.DEFAULT, false, run).connecting();
  }

  /**
   * Creates a client of a namespace. Blocks like {@link #namespace}.
   *
   * @param namespace empty: that of the user, without blocking
   */
  public static QuorateClient open(ClientConfig config, String namespace) {
    QuorateClient parent = open(config);
    if (namespace.isEmpty()) {
      return parent;
    }
    try {
      QuorateClient client = parent.namespace(namespace);
      client.ownsParent = true;
      return client;
    } catch (RuntimeException e) {
      parent.close();
      throw e;
    }
  }

  /** Connects to the placement drivers before the first request needs them. */
  private QuorateClient connecting() {
    Futures.ignore(placement.members());
    return this;
  }

  /**
   * Opens a client of a namespace, with the credentials and the threads of this one. It is closed
   * with this one at the latest. Blocks until the placement driver has found the namespace. The
   * user must be root of {@code default}, or a user of the namespace, named {@code NAMESPACE/USER}.
   *
   * @throws io.quorate.client.placement.PlacementException if the user has no such namespace
   */
  public QuorateClient namespace(String name) {
    try {
      return inNamespace(namespaces().show(name).join().getInfo().getId(), /* cleaner= */ false)
          .connecting();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns the administration of namespaces. */
  public Namespaces namespaces() {
    return parent == null ? new Namespaces(this, callbacks) : parent.namespaces();
  }

  /** Returns whether another client has opened this one, as {@link #namespace} does. */
  boolean isChild() {
    return parent != null;
  }

  /** Returns the channels that reach {@code default}, or the namespace of the user. */
  ChannelFactory rootChannels() {
    return parent == null ? channels : parent.rootChannels();
  }

  /** Opens a client of a namespace without blocking. */
  QuorateClient inNamespace(int id, boolean cleaner) {
    return child(id, cleaner, run);
  }

  /** Opens a client of the same namespace for the run of a restore or migration. */
  QuorateClient forRun(long other) {
    return child(namespace, /* cleaner= */ false, other).connecting();
  }

  private QuorateClient child(int id, boolean cleaner, long childRun) {
    synchronized (children) {
      if (isClosed()) {
        throw RegionClient.closedNow();
      }
      QuorateClient child = new QuorateClient(config, this, id, cleaner, childRun);
      children.add(child);
      return child;
    }
  }

  /** Returns the client of the placement driver. It is closed with this client. */
  public PlacementClient placement() {
    return placement;
  }

  public ClientConfig config() {
    return config;
  }

  /**
   * Returns the executor of callbacks. It uses the context class loader of the thread that created
   * this client, and rejects no task.
   */
  public Executor callbackExecutor() {
    return callbacks;
  }

  /**
   * Returns whether {@link #close} was called. Every later request fails with
   * {@link ClientClosedException}.
   */
  public boolean isClosed() {
    return closed.get();
  }

  @Override
  public LeaseClient leases() {
    return leases;
  }

  /** Returns the lease requests that stores send to each other. */
  public LeasePeers leasePeers() {
    return new LeasePeers(leaseCalls, leases, transactions);
  }

  /**
   * Compacts the history. When the future completes, every store refuses reads and watches below
   * the revision. Versions that only such reads could return are removed later. The version of each
   * key at the revision is kept.
   *
   * @param revision above the compacted one, otherwise {@code COMPACTED}; not above the newest one,
   *     otherwise {@code FUTURE_REVISION}
   */
  public CompletableFuture<Void> compact(long revision) {
    return callbacks.publish(compactDirect(revision));
  }

  /**
   * Same as {@link #compact(long)}, but also waits until the versions are removed on all stores
   * that are up, or until {@code timeout} has passed.
   */
  public CompletableFuture<Void> compactAndRemove(long revision, Duration timeout) {
    return callbacks.publish(compactDirect(revision)
        .thenCompose(done -> regions
            .cancellableDelays()
            .untilClosed(new RemovalWait(placement, revision, timeout).run())));
  }

  /**
   * Restores keys from a backup with their original revisions and versions. Their revisions must be
   * below every revision that PD will assign, and the keys must be new or already restored with the
   * same content. Safe to retry.
   *
   * @param kvs in key order
   */
  public CompletableFuture<Void> restore(List<KeyValue> kvs) {
    return callbacks.publish(new Restoring(regions).restore(kvs).thenAccept(done -> {}));
  }

  /**
   * Copies changes of another cluster with their original revisions and versions. Of each key, the
   * version with the greatest mod revision remains the newest, so changes and pages of current keys
   * may arrive in any order; the changes of one key must be in their order. Creates no watch
   * events. Safe to retry. All revisions must be below every revision that PD will assign, and the
   * GC safe point must be below them. Once a migration has begun, only its own client may call
   * this.
   */
  public CompletableFuture<Void> copyChanges(List<CopiedChange> changes) {
    return callbacks.publish(new Restoring(regions).copy(changes).thenAccept(done -> {}));
  }

  @Override
  public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
    return operations.execute(operation, options);
  }

  @Override
  public WatchSubscription watch(
      KeyRange range, WatchOptions options, WatchListener listener, long demand) {
    return watches.open(range, options, listener, demand);
  }

  @Override
  public QuorateClient base() {
    return this;
  }

  @Override
  public Bytes prefix() {
    return Bytes.EMPTY;
  }

  /**
   * Returns the current locks of transactions over several regions, ordered by region.
   *
   * @param limit maximum number of locks
   */
  public CompletableFuture<List<ForeignLock>> locks(KeyRange range, int limit) {
    return callbacks.publish(
        new LockScan(regions, regions.deadlineNanos(Optional.empty())).scan(range, limit));
  }

  /** Returns the resolver for locks that other clients left behind. */
  public LockResolver lockResolver() {
    return txnCalls.locks().resolver();
  }

  /**
   * Returns the outcome of a transaction that failed with {@link OutcomeUnknownException}. This
   * rolls back a transaction that is not committed and whose locks have expired.
   */
  public CompletableFuture<TransactionStatus> transactionStatus(TransactionId id) {
    return callbacks.publish(transactions.status(id, regions.deadlineNanos(Optional.empty())));
  }

  /**
   * Closes all connections and ends all threads. Pending requests fail with
   * {@link ClientClosedException}, and writes that were already sent with
   * {@link OutcomeUnknownException}.
   */
  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    List<QuorateClient> open;
    synchronized (children) {
      open = List.copyOf(children);
    }
    open.forEach(QuorateClient::close);
    watches.close();
    leases.close();
    regions.close();
    placement.close();
    channels.close();
    if (parent == null) {
      callbacks.close();
    } else if (ownsParent) {
      parent.close();
    } else {
      parent.children.remove(this);
    }
  }

  /** Returns the result of the future, or fails after the request timeout. */
  <T> CompletableFuture<T> withinTimeout(CompletableFuture<T> future) {
    return regions
        .bounded(future.handle((value, failure) -> true), regions.deadlineNanos(Optional.empty()))
        .thenCompose(done -> future);
  }

  UnreachableLeaders unreachableLeaders() {
    return new UnreachableLeaders(placement, channels);
  }

  RegionClient regions() {
    return regions;
  }

  private RegionLockCalls lockCalls() {
    return txnCalls.locks();
  }

  UpdateQueue updates() {
    return updates;
  }

  CompletableFuture<Void> compactDirect(long revision) {
    if (regions.isClosed()) {
      return CompletableFuture.failedFuture(RegionClient.closedNow());
    }
    HistoryClient history = placement.history();
    CompletableFuture<Void> done = history.compact(revision).thenAccept(compacted -> {});
    return done.exceptionallyCompose(failure -> {
      Throwable cause = Futures.cause(failure);
      if (!(cause instanceof PlacementException refused)) {
        return CompletableFuture.failedFuture(failure);
      }
      String message = String.valueOf(refused.getMessage());
      return switch (refused.code()) {
        case COMPACTED ->
          history
              .show()
              .thenCompose(shown -> CompletableFuture.failedFuture(
                  new RefusedException(RefusalCode.COMPACTED, message, shown.getCompacted())));
        // PD may have compacted although its response was lost. To report "not done" would be
        // wrong.
        case UNAVAILABLE ->
          CompletableFuture.failedFuture(
              new OutcomeUnknownException("the outcome of the compaction is unknown: " + message));
        default -> CompletableFuture.failedFuture(QuorateException.of(refused));
      };
    });
  }
}
