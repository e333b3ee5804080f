package io.quorate.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Api;
import io.quorate.client.retry.RetryPolicy;
import io.quorate.client.store.StoreLimits;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.client.txn.CommitStep;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.watch.WatchLimits;
import io.quorate.model.Protocol;
import io.quorate.trace.RequestTracer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Settings of a client. Start from {@link #of} and change what is needed.
 *
 * @param placement addresses of some or all members of the PD group
 * @param clusterId id that the cluster must have; 0 accepts any cluster
 * @param credentials identity of the client, for permissions; absent: no identity
 * @param requestTimeout deadline of a request that sets none, for all attempts together
 * @param attemptTimeout time without a response after which a read is sent to another replica; doubles with each
 *     attempt
 * @param maxRequestBytes larger requests are refused before they are sent
 * @param limits limits of the connection to each store
 * @param scanParallelism maximum number of regions that one range request reads at the same time
 * @param pageKeys keys per page of a paged or streamed range
 * @param retry policy after a failed attempt
 * @param transport I/O threads and TLS
 * @param callbackThreads number of threads that complete futures, if no executor is given
 * @param callbackExecutor completes futures; absent: a pool owned by the client
 * @param metrics registry for the client's metrics; absent: none are recorded
 * @param watch limits of watches
 * @param retriesWrites whether to retry puts, deletes and single-region transactions whose outcome is unknown; an
 *     idempotency key prevents a second execution
 * @param transactions limits of transactions over several regions
 * @param nearStore id of the store to prefer for reads that any replica may serve; 0: no preference
 * @param commitSteps called before each step of a commit over several regions; false ends the commit there, as if the
 *     process had died, to test recovery
 * @param tracer makes a span of each request to a region
 */
@Api
public record ClientConfig(
    List<Endpoint> placement,
    long clusterId,
    Optional<Credentials> credentials,
    Duration requestTimeout,
    Duration attemptTimeout,
    int maxRequestBytes,
    StoreLimits limits,
    int scanParallelism,
    int pageKeys,
    RetryPolicy retry,
    TransportConfig transport,
    int callbackThreads,
    Optional<Executor> callbackExecutor,
    Optional<MeterRegistry> metrics,
    WatchLimits watch,
    boolean retriesWrites,
    TransactionLimits transactions,
    long nearStore,
    Predicate<CommitStep> commitSteps,
    RequestTracer tracer) {
  public ClientConfig {
    placement = List.copyOf(placement);
    if (placement.isEmpty()) {
      throw new IllegalArgumentException("at least one placement driver address is needed");
    }
    if (requestTimeout.isNegative() || requestTimeout.isZero() || attemptTimeout.isZero()) {
      throw new IllegalArgumentException("timeouts must be above zero");
    }
    if (scanParallelism < 1 || pageKeys < 1 || callbackThreads < 1 || maxRequestBytes < 1) {
      throw new IllegalArgumentException("limits must be 1 or more");
    }
  }

  /** Without traces. */
  public ClientConfig(
      List<Endpoint> placement,
      long clusterId,
      Optional<Credentials> credentials,
      Duration requestTimeout,
      Duration attemptTimeout,
      int maxRequestBytes,
      StoreLimits limits,
      int scanParallelism,
      int pageKeys,
      RetryPolicy retry,
      TransportConfig transport,
      int callbackThreads,
      Optional<Executor> callbackExecutor,
      Optional<MeterRegistry> metrics,
      WatchLimits watch,
      boolean retriesWrites,
      TransactionLimits transactions,
      long nearStore,
      Predicate<CommitStep> commitSteps) {
    this(
        placement,
        clusterId,
        credentials,
        requestTimeout,
        attemptTimeout,
        maxRequestBytes,
        limits,
        scanParallelism,
        pageKeys,
        retry,
        transport,
        callbackThreads,
        callbackExecutor,
        metrics,
        watch,
        retriesWrites,
        transactions,
        nearStore,
        commitSteps,
        RequestTracer.NONE);
  }

  /** Returns the defaults: 10 s per request, 1.5 s per attempt, etcd's request size limit, no metrics. */
  public static ClientConfig of(List<Endpoint> placement) {
    return new ClientConfig(
        placement,
        0,
        Optional.empty(),
        Duration.ofSeconds(10),
        Duration.ofMillis(1500),
        Protocol.MAX_REQUEST_BYTES,
        StoreLimits.defaults(),
        16,
        1000,
        RetryPolicy.defaults(),
        TransportConfig.defaults(),
        Math.max(2, Runtime.getRuntime().availableProcessors()),
        Optional.empty(),
        Optional.empty(),
        WatchLimits.defaults(),
        true,
        TransactionLimits.defaults(),
        0,
        step -> true);
  }

  /** Same as {@link #of(List)}, for addresses in the form {@code host:port,host:port}. */
  public static ClientConfig of(String placementAddresses) {
    return of(Endpoint.parseList(placementAddresses));
  }

  public ClientConfig withClusterId(long id) {
    return with(builder -> builder.clusterId = id);
  }

  /** Sets the identity of the client and its proof. */
  public ClientConfig withCredentials(Credentials proof) {
    return with(builder -> builder.credentials = Optional.of(proof));
  }

  /** Returns the user name for messages. Permissions depend on the token, not on this name. */
  public String user() {
    return credentials
        .filter(Credentials.User.class::isInstance)
        .map(user -> ((Credentials.User) user).name())
        .orElse("");
  }

  public ClientConfig withTimeouts(Duration request, Duration attempt) {
    return with(builder -> {
      builder.requestTimeout = request;
      builder.attemptTimeout = attempt;
    });
  }

  public ClientConfig withMaxRequestBytes(int bytes) {
    return with(builder -> builder.maxRequestBytes = bytes);
  }

  public ClientConfig withLimits(StoreLimits ofStores) {
    return with(builder -> builder.limits = ofStores);
  }

  public ClientConfig withPageKeys(int keys) {
    return with(builder -> builder.pageKeys = keys);
  }

  /** Sets the policy after a failed attempt. */
  public ClientConfig withRetry(RetryPolicy policy) {
    return with(builder -> builder.retry = policy);
  }

  /** Sets the maximum number of regions that one range request reads at the same time. */
  public ClientConfig withScanParallelism(int regions) {
    return with(builder -> builder.scanParallelism = regions);
  }

  /** Sets the number of threads that complete futures, unless an executor is given. */
  public ClientConfig withCallbackThreads(int threads) {
    return with(builder -> builder.callbackThreads = threads);
  }

  public ClientConfig withTransport(TransportConfig config) {
    return with(builder -> builder.transport = config);
  }

  public ClientConfig withCallbackExecutor(Executor executor) {
    return with(builder -> builder.callbackExecutor = Optional.of(executor));
  }

  public ClientConfig withMetrics(MeterRegistry registry) {
    return with(builder -> builder.metrics = Optional.of(registry));
  }

  public ClientConfig withWatch(WatchLimits ofWatches) {
    return with(builder -> builder.watch = ofWatches);
  }

  /**
   * @deprecated use {@link #retriesWrites}
   */
  @Deprecated
  public boolean repeatsWrites() {
    return retriesWrites;
  }

  /**
   * @deprecated use {@link #withRetriedWrites}
   */
  @Deprecated
  public ClientConfig withRepeatedWrites(boolean repeats) {
    return withRetriedWrites(repeats);
  }

  public ClientConfig withRetriedWrites(boolean repeats) {
    return with(builder -> builder.retriesWrites = repeats);
  }

  public ClientConfig withTransactions(TransactionLimits ofTransactions) {
    return with(builder -> builder.transactions = ofTransactions);
  }

  public ClientConfig withNearStore(long id) {
    return with(builder -> builder.nearStore = id);
  }

  /** Traces requests, for example by {@link io.quorate.client.trace.OpenTelemetryTracer}. */
  public ClientConfig withTracer(RequestTracer spans) {
    return with(builder -> builder.tracer = spans);
  }

  /** Sets the hook for tests of interrupted commits, see {@link #commitSteps}. */
  public ClientConfig withCommitSteps(Predicate<CommitStep> stepFilter) {
    return with(builder -> builder.commitSteps = stepFilter);
  }

  private ClientConfig with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.finish();
  }

  /** Mutable copy of the settings. Not thread-safe; used within one call. */
  private final class Builder {
    private long clusterId = ClientConfig.this.clusterId;
    private Optional<Credentials> credentials = ClientConfig.this.credentials;
    private Duration requestTimeout = ClientConfig.this.requestTimeout;
    private Duration attemptTimeout = ClientConfig.this.attemptTimeout;
    private int maxRequestBytes = ClientConfig.this.maxRequestBytes;
    private StoreLimits limits = ClientConfig.this.limits;
    private RetryPolicy retry = ClientConfig.this.retry;
    private int scanParallelism = ClientConfig.this.scanParallelism;
    private int callbackThreads = ClientConfig.this.callbackThreads;
    private int pageKeys = ClientConfig.this.pageKeys;
    private TransportConfig transport = ClientConfig.this.transport;
    private Optional<Executor> callbackExecutor = ClientConfig.this.callbackExecutor;
    private Optional<MeterRegistry> metrics = ClientConfig.this.metrics;
    private WatchLimits watch = ClientConfig.this.watch;
    private boolean retriesWrites = ClientConfig.this.retriesWrites;
    private TransactionLimits transactions = ClientConfig.this.transactions;
    private long nearStore = ClientConfig.this.nearStore;
    private Predicate<CommitStep> commitSteps = ClientConfig.this.commitSteps;
    private RequestTracer tracer = ClientConfig.this.tracer;

    ClientConfig finish() {
      return new ClientConfig(
          placement,
          clusterId,
          credentials,
          requestTimeout,
          attemptTimeout,
          maxRequestBytes,
          limits,
          scanParallelism,
          pageKeys,
          retry,
          transport,
          callbackThreads,
          callbackExecutor,
          metrics,
          watch,
          retriesWrites,
          transactions,
          nearStore,
          commitSteps,
          tracer);
    }
  }
}
