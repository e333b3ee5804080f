package io.quorate.client.call;

import io.quorate.api.Internal;
import io.quorate.client.RefusedException;
import io.quorate.client.UnavailableException;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.Protocol;
import io.quorate.model.RequestKind;
import io.quorate.model.RequestLimits;
import io.quorate.proto.RefusalCode;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The client's view of the cluster's request limits. Each lookup of a region updates it. A request
 * is refused only by limits that were requested after it began, so a raised limit needs no new
 * client. Owned by {@link RegionClient}. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class ClusterLimits {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final RegionClient regions;
  private final PlacementClient placement;
  private final int clientBytes;

  /** @param clientBytes the client's own limit for a request */
  ClusterLimits(RegionClient regions, PlacementClient placement, int clientBytes) {
    this.regions = regions;
    this.placement = placement;
    this.clientBytes = clientBytes;
  }

  public RequestLimits known() {
    return placement.knownLimits();
  }

  /**
   * Returns the known limits if they cover the needed ones, and otherwise the current limits, which
   * may not.
   */
  public CompletableFuture<RequestLimits> get(RequestLimits needed, long deadlineNanos) {
    RequestLimits known = known();
    return known.covers(needed) ? CompletableFuture.completedFuture(known) : current(deadlineNanos);
  }

  private CompletableFuture<RequestLimits> current(long deadlineNanos) {
    CompletableFuture<Optional<RequestLimits>> reported = placement
        .currentLimits()
        .exceptionallyCompose(failure -> CallFailures.isPermanent(failure)
            ? CompletableFuture.failedFuture(failure)
            : CompletableFuture.completedFuture(Optional.empty()));
    return regions.bounded(reported, deadlineNanos).thenCompose(limits -> {
      if (limits.isPresent()) {
        return CompletableFuture.completedFuture(limits.get());
      }
      if (deadlineNanos - System.nanoTime() < POLL_NANOS) {
        throw new UnavailableException(
            "the placement driver did not report the limits of the stores before the deadline");
      }
      return regions
          .cancellableDelays()
          .pause(POLL_NANOS)
          .thenCompose(done -> current(deadlineNanos));
    });
  }

  /** Returns whether the cluster is known to accept the size of the operation. */
  boolean admits(RegionOperation<?> operation) {
    return operation.sizeBytes() <= clientBytes
        && countedBytes(operation) <= known().bytes();
  }

  /** Returns a future that fails unless the cluster accepts the size of the operation. */
  CompletableFuture<Void> admit(RegionOperation<?> operation, long deadlineNanos) {
    if (operation.sizeBytes() > clientBytes) {
      return tooLarge(operation, clientBytes);
    }
    RequestLimits needed = RequestLimits.forBytes(countedBytes(operation));
    return get(needed, deadlineNanos)
        .thenCompose(limits -> limits.covers(needed)
            ? CompletableFuture.allOf()
            : tooLarge(operation, limits.bytes()));
  }

  private static int countedBytes(RegionOperation<?> operation) {
    if (operation instanceof RegionOperation.Delete delete) {
      return Protocol.countedBytes(delete.body());
    }
    return operation.kind().path() == RequestKind.Path.READ
            || operation.kind() == RequestKind.KEY_TIME_TO_LIVE
        ? 0
        : operation.sizeBytes();
  }

  private static CompletableFuture<Void> tooLarge(RegionOperation<?> operation, int limit) {
    return CompletableFuture.failedFuture(new RefusedException(
        RefusalCode.REQUEST_TOO_LARGE,
        "the request has " + operation.sizeBytes() + " bytes, the limit is " + limit));
  }
}
