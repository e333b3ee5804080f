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
import io.quorate.model.RequestLimits;
import io.quorate.trace.RequestTracer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/**
 * Settings of a client. Start from {@link #builder}, or from {@link #of} for the defaults.
 *
 * @param placement addresses of some or all members of the PD group
 * @param clusterId id that the cluster must have; 0 accepts any cluster
 * @param credentials identity of the client, for permissions; absent: no identity
 * @param requestTimeout deadline of a request that sets none, for all attempts together
 * @param attemptTimeout time without a response after which a read is sent to another replica;
 *     doubles with each attempt
 * @param maxRequestBytes larger requests are refused before they are sent, as are those above the
 *     cluster's limit
 * @param limits limits of the connection to each store
 * @param scanParallelism maximum number of regions that one range request reads at the same time
 * @param pageKeys keys per page of a paged or streamed range
 * @param retry policy after a failed attempt
 * @param transport I/O threads and TLS
 * @param callbackThreads number of threads that complete futures, if no executor is given
 * @param callbackExecutor completes futures; absent: a pool owned by the client. Spare threads of
 *     the client run the callbacks that it rejects, would run on the calling thread, or delays by a
 *     tenth of the request timeout
 * @param metrics registry for the client's metrics; absent: none are recorded
 * @param watch limits of watches
 * @param retriesWrites whether to retry puts, deletes and single-region transactions whose outcome
 *     is unknown; an idempotency key prevents a second execution
 * @param transactions limits of transactions over several regions
 * @param nearStore id of the store to prefer for reads that any replica may serve; 0: no preference
 * @param commitSteps called before each step of a commit over several regions; false ends the
 *     commit there, as if the process had died, to test recovery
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
    if (requestTimeout.compareTo(Duration.ZERO) <= 0
        || attemptTimeout.compareTo(Duration.ZERO) <= 0) {
      throw new IllegalArgumentException("timeouts must be above zero");
    }
    requestTimeout = Timeouts.limited(requestTimeout);
    attemptTimeout = Timeouts.limited(attemptTimeout);
    if (scanParallelism < 1 || pageKeys < 1 || callbackThreads < 1 || maxRequestBytes < 1) {
      throw new IllegalArgumentException("limits must be 1 or more");
    }
  }

  /** Returns a builder with the defaults: 10 s per request, 1.5 s per attempt, no metrics. */
  public static Builder builder(List<Endpoint> placement) {
    return new Builder(placement);
  }

  /** Same as {@link #builder(List)}, for addresses in the form {@code host:port,host:port}. */
  public static Builder builder(String placementAddresses) {
    return builder(Endpoint.parseList(placementAddresses));
  }

  /** Returns a builder with these settings. */
  public Builder toBuilder() {
    return new Builder(this);
  }

  /** Returns the defaults of {@link #builder(List)}. */
  public static ClientConfig of(List<Endpoint> placement) {
    return builder(placement).build();
  }

  /** Same as {@link #of(List)}, for addresses in the form {@code host:port,host:port}. */
  public static ClientConfig of(String placementAddresses) {
    return of(Endpoint.parseList(placementAddresses));
  }

  public ClientConfig withClusterId(long id) {
    return toBuilder().clusterId(id).build();
  }

  /** Sets the identity of the client and its proof. */
  public ClientConfig withCredentials(Credentials proof) {
    return toBuilder().credentials(proof).build();
  }

  /** Returns the user name for messages. Permissions depend on the token, not on this name. */
  public String user() {
    return credentials
        .filter(Credentials.User.class::isInstance)
        .map(user -> ((Credentials.User) user).name())
        .orElse("");
  }

  public ClientConfig withTimeouts(Duration request, Duration attempt) {
    return toBuilder().requestTimeout(request).attemptTimeout(attempt).build();
  }

  public ClientConfig withMaxRequestBytes(int bytes) {
    return toBuilder().maxRequestBytes(bytes).build();
  }

  public ClientConfig withLimits(StoreLimits ofStores) {
    return toBuilder().limits(ofStores).build();
  }

  public ClientConfig withPageKeys(int keys) {
    return toBuilder().pageKeys(keys).build();
  }

  /** Sets the policy after a failed attempt. */
  public ClientConfig withRetry(RetryPolicy policy) {
    return toBuilder().retry(policy).build();
  }

  /** Sets the maximum number of regions that one range request reads at the same time. */
  public ClientConfig withScanParallelism(int regions) {
    return toBuilder().scanParallelism(regions).build();
  }

  /** Sets the number of threads that complete futures, unless an executor is given. */
  public ClientConfig withCallbackThreads(int threads) {
    return toBuilder().callbackThreads(threads).build();
  }

  public ClientConfig withTransport(TransportConfig config) {
    return toBuilder().transport(config).build();
  }

  public ClientConfig withCallbackExecutor(Executor executor) {
    return toBuilder().callbackExecutor(executor).build();
  }

  public ClientConfig withMetrics(MeterRegistry registry) {
    return toBuilder().metrics(registry).build();
  }

  public ClientConfig withWatch(WatchLimits ofWatches) {
    return toBuilder().watch(ofWatches).build();
  }

  public ClientConfig withRetriedWrites(boolean repeats) {
    return toBuilder().retriesWrites(repeats).build();
  }

  public ClientConfig withTransactions(TransactionLimits ofTransactions) {
    return toBuilder().transactions(ofTransactions).build();
  }

  public ClientConfig withNearStore(long id) {
    return toBuilder().nearStore(id).build();
  }

  /** Traces requests, for example by {@link io.quorate.client.trace.OpenTelemetryTracer}. */
  public ClientConfig withTracer(RequestTracer spans) {
    return toBuilder().tracer(spans).build();
  }

  /** Sets the hook for tests of interrupted commits, see {@link #commitSteps}. */
  public ClientConfig withCommitSteps(Predicate<CommitStep> stepFilter) {
    return toBuilder().commitSteps(stepFilter).build();
  }

  /**
   * Collects the settings of a client. {@link ClientConfig} describes each of them. Not
   * thread-safe.
   */
  public static final class Builder {
    private List<Endpoint> placement;
    private long clusterId;
    private Optional<Credentials> credentials = Optional.empty();
    private Duration requestTimeout = Duration.ofSeconds(10);
    private Duration attemptTimeout = Duration.ofMillis(1500);
    private int maxRequestBytes = RequestLimits.HIGHEST.bytes();
    private StoreLimits limits = StoreLimits.defaults();
    private int scanParallelism = 16;
    private int pageKeys = 1000;
    private RetryPolicy retry = RetryPolicy.defaults();
    private TransportConfig transport = TransportConfig.defaults();
    private int callbackThreads = Math.max(2, Runtime.getRuntime().availableProcessors());
    private Optional<Executor> callbackExecutor = Optional.empty();
    private Optional<MeterRegistry> metrics = Optional.empty();
    private WatchLimits watch = WatchLimits.defaults();
    private boolean retriesWrites = true;
    private TransactionLimits transactions = TransactionLimits.defaults();
    private long nearStore;
    private Predicate<CommitStep> commitSteps = step -> true;
    private RequestTracer tracer = RequestTracer.NONE;

    private Builder(List<Endpoint> placement) {
      this.placement = placement;
    }

    private Builder(ClientConfig from) {
      placement = from.placement;
      clusterId = from.clusterId;
      credentials = from.credentials;
      requestTimeout = from.requestTimeout;
      attemptTimeout = from.attemptTimeout;
      maxRequestBytes = from.maxRequestBytes;
      limits = from.limits;
      scanParallelism = from.scanParallelism;
      pageKeys = from.pageKeys;
      retry = from.retry;
      transport = from.transport;
      callbackThreads = from.callbackThreads;
      callbackExecutor = from.callbackExecutor;
      metrics = from.metrics;
      watch = from.watch;
      retriesWrites = from.retriesWrites;
      transactions = from.transactions;
      nearStore = from.nearStore;
      commitSteps = from.commitSteps;
      tracer = from.tracer;
    }

    public Builder placement(List<Endpoint> placement) {
      this.placement = placement;
      return this;
    }

    public Builder clusterId(long clusterId) {
      this.clusterId = clusterId;
      return this;
    }

    public Builder credentials(Credentials credentials) {
      this.credentials = Optional.of(credentials);
      return this;
    }

    public Builder requestTimeout(Duration requestTimeout) {
      this.requestTimeout = requestTimeout;
      return this;
    }

    public Builder attemptTimeout(Duration attemptTimeout) {
      this.attemptTimeout = attemptTimeout;
      return this;
    }

    public Builder maxRequestBytes(int maxRequestBytes) {
      this.maxRequestBytes = maxRequestBytes;
      return this;
    }

    public Builder limits(StoreLimits limits) {
      this.limits = limits;
      return this;
    }

    public Builder scanParallelism(int scanParallelism) {
      this.scanParallelism = scanParallelism;
      return this;
    }

    public Builder pageKeys(int pageKeys) {
      this.pageKeys = pageKeys;
      return this;
    }

    public Builder retry(RetryPolicy retry) {
      this.retry = retry;
      return this;
    }

    public Builder transport(TransportConfig transport) {
      this.transport = transport;
      return this;
    }

    public Builder callbackThreads(int callbackThreads) {
      this.callbackThreads = callbackThreads;
      return this;
    }

    public Builder callbackExecutor(Executor callbackExecutor) {
      this.callbackExecutor = Optional.of(callbackExecutor);
      return this;
    }

    public Builder metrics(MeterRegistry metrics) {
      this.metrics = Optional.of(metrics);
      return this;
    }

    public Builder watch(WatchLimits watch) {
      this.watch = watch;
      return this;
    }

    public Builder retriesWrites(boolean retriesWrites) {
      this.retriesWrites = retriesWrites;
      return this;
    }

    public Builder transactions(TransactionLimits transactions) {
      this.transactions = transactions;
      return this;
    }

    public Builder nearStore(long nearStore) {
      this.nearStore = nearStore;
      return this;
    }

    public Builder commitSteps(Predicate<CommitStep> commitSteps) {
      this.commitSteps = commitSteps;
      return this;
    }

    public Builder tracer(RequestTracer tracer) {
      this.tracer = tracer;
      return this;
    }

    /**
     * Returns the settings.
     *
     * @throws IllegalArgumentException if there is no address, or a timeout or limit is not
     *     positive
     */
    public ClientConfig build() {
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
