package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.client.transport.Endpoint;
import io.quorate.trace.RequestTracer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Addresses, timeouts and limits of a placement client.
 *
 * @param endpoints some or all members of the PD group; the others are discovered
 * @param clusterId id that the cluster must have; 0 accepts any cluster
 * @param clientId random id of the process
 * @param requestTimeout maximum time of one request, for all attempts together
 * @param attemptTimeout time without a response after which another member is tried; up to four
 *     times that after failures
 * @param backoffMin shortest delay between attempts
 * @param backoffMax longest delay between attempts
 * @param maxPendingRevisionRequests maximum number of pending revision requests; further ones are
 *     refused
 * @param maxOracleBatches maximum number of revision batches in flight; the next one fills
 *     meanwhile
 * @param tracer names the span that a request belongs to; the placement driver makes one below it
 * @hidden
 */
@Internal
public record PlacementClientConfig(
    List<Endpoint> endpoints,
    long clusterId,
    long clientId,
    Duration requestTimeout,
    Duration attemptTimeout,
    Duration backoffMin,
    Duration backoffMax,
    int maxPendingRevisionRequests,
    int maxOracleBatches,
    RequestTracer tracer) {
  private static final int ATTEMPT_FACTOR_MAX = 4;

  public PlacementClientConfig {
    endpoints = List.copyOf(endpoints);
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("at least one placement driver address is needed");
    }
    if (maxPendingRevisionRequests < 1 || maxOracleBatches < 1) {
      throw new IllegalArgumentException("maxPendingAsks and maxOracleBatches must be 1 or more");
    }
  }

  /** Without traces. */
  public PlacementClientConfig(
      List<Endpoint> endpoints,
      long clusterId,
      long clientId,
      Duration requestTimeout,
      Duration attemptTimeout,
      Duration backoffMin,
      Duration backoffMax,
      int maxPendingRequests,
      int maxOracleBatches) {
    this(
        endpoints,
        clusterId,
        clientId,
        requestTimeout,
        attemptTimeout,
        backoffMin,
        backoffMax,
        maxPendingRequests,
        maxOracleBatches,
        RequestTracer.NONE);
  }

  /**
   * Returns the defaults: 10 s per request, 1 s per attempt, delays of 10 to 300 ms, 2 revision
   * batches in flight.
   */
  public static PlacementClientConfig defaults(List<Endpoint> endpoints, long clientId) {
    return new PlacementClientConfig(
        endpoints,
        0,
        clientId,
        Duration.ofSeconds(10),
        Duration.ofSeconds(1),
        Duration.ofMillis(10),
        Duration.ofMillis(300),
        65_536,
        2);
  }

  /**
   * Returns the timeout of the next attempt. It grows with each failure, since all members may just
   * be slow.
   */
  long timeoutNanos(int failures) {
    return attemptTimeout.toNanos() * Math.min(1 + failures, ATTEMPT_FACTOR_MAX);
  }

  public PlacementClientConfig withClusterId(long id) {
    return with(builder -> builder.clusterId = id);
  }

  public PlacementClientConfig withTimeouts(Duration request, Duration attempt) {
    return with(builder -> {
      builder.requestTimeout = request;
      builder.attemptTimeout = attempt;
    });
  }

  public PlacementClientConfig withTracer(RequestTracer spans) {
    return with(builder -> builder.tracer = spans);
  }

  private PlacementClientConfig with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.build();
  }

  /** Mutable copy of the configuration. Not thread-safe; used within one call. */
  private final class Builder {
    private List<Endpoint> endpoints = PlacementClientConfig.this.endpoints;
    private long clusterId = PlacementClientConfig.this.clusterId;
    private long clientId = PlacementClientConfig.this.clientId;
    private Duration requestTimeout = PlacementClientConfig.this.requestTimeout;
    private Duration attemptTimeout = PlacementClientConfig.this.attemptTimeout;
    private Duration backoffMin = PlacementClientConfig.this.backoffMin;
    private Duration backoffMax = PlacementClientConfig.this.backoffMax;
    private int maxPendingRevisionRequests = PlacementClientConfig.this.maxPendingRevisionRequests;
    private int maxOracleBatches = PlacementClientConfig.this.maxOracleBatches;
    private RequestTracer tracer = PlacementClientConfig.this.tracer;

    PlacementClientConfig build() {
      return new PlacementClientConfig(
          endpoints,
          clusterId,
          clientId,
          requestTimeout,
          attemptTimeout,
          backoffMin,
          backoffMax,
          maxPendingRevisionRequests,
          maxOracleBatches,
          tracer);
    }
  }
}
