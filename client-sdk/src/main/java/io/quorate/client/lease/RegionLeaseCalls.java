package io.quorate.client.lease;

import io.quorate.api.Internal;
import io.quorate.client.Authorization;
import io.quorate.client.RequestContext;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.RegionClient;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Sends lease requests to their regions. Owned by the client. Thread-safe.
 *
 * @param regions sends the requests
 * @param timers runs short scheduled tasks
 * @param callbacks runs the user's callbacks
 * @param timeout of a request that sets none
 * @param caller of a gateway, for which the requests are sent
 * @hidden
 */
@Internal
public record RegionLeaseCalls(
    RegionClient regions,
    ScheduledExecutorService timers,
    Executor callbacks,
    Duration timeout,
    RequestContext caller)
    implements LeaseCalls {
  private static final Object UNKNOWN = new Object();

  public RegionLeaseCalls(
      RegionClient regions, ScheduledExecutorService timers, Executor callbacks, Duration timeout) {
    this(regions, timers, callbacks, timeout, RequestContext.INLINE);
  }

  @Override
  public LeaseCalls authorizedBy(Authorization authorization) {
    return new RegionLeaseCalls(
        regions,
        timers,
        callbacks,
        timeout,
        RequestContext.INLINE.withAuthorization(authorization));
  }

  @Override
  public <T> CompletableFuture<T> call(LeaseCall<T> request, Duration timeout) {
    ComposedOperation<T> operation = new ComposedOperation<>(
        request.kind(),
        request.key(),
        request.span(),
        request.writes(),
        /* respectsLocks= */ true,
        request.sizeBytes(),
        request.fill(),
        request.expectedBody(),
        request.result());
    return regions.execute(operation, regions.deadlineNanos(Optional.of(timeout)), caller);
  }

  @Override
  public CompletableFuture<List<KeyRange>> parts(KeyRange range, Duration timeout) {
    return regions
        .plan(range, regions.deadlineNanos(Optional.of(timeout)))
        .thenApply(pieces -> pieces.stream().map(RoutingTable.Piece::range).toList());
  }

  @Override
  public CompletableFuture<Void> pause(Duration time) {
    return regions.cancellableDelays().pause(time.toNanos());
  }

  @Override
  public Object regionOf(Bytes key) {
    Route route = regions.directory().table().find(key);
    return route == null ? UNKNOWN : route.region().id();
  }
}
