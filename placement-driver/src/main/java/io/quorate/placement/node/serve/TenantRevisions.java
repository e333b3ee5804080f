package io.quorate.placement.node.serve;

import io.quorate.concurrent.TokenBucket;
import io.quorate.placement.node.group.TenantShares;
import io.quorate.placement.oracle.OracleLimits;
import io.quorate.proto.RevisionRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits what the clients of one tenant take from the oracle: places in its queue, which the stores
 * need for every write, and revisions, which all namespaces draw from one counter. Callers pass the
 * time. Thread-safe.
 */
final class TenantRevisions {
  /** All tenants together may fill one of this many parts of the queue. */
  private static final int QUEUE_PARTS = 8;

  /** A client needs one revision for each transaction over several regions. */
  private static final int REVISIONS_PER_SECOND = 100_000;

  private static final int BUCKETS_MAX = 8192;

  private final TenantShares places;
  private final Map<Integer, TokenBucket> rates = new ConcurrentHashMap<>();

  TenantRevisions(OracleLimits limits) {
    // A client's message has up to two requests, and a share of four places holds them.
    this.places = new TenantShares(Math.max(4, limits.waitingRequestsMax() / QUEUE_PARTS));
  }

  /**
   * Returns whether the requests may enter the queue. If so, each must be {@linkplain #release
   * released}.
   */
  boolean admit(int namespace, List<RevisionRequest> requests, long nowNanos) {
    long revisions = requests.stream()
        .mapToLong(one -> Integer.toUnsignedLong(one.getCount()))
        .sum();
    return revisions <= REVISIONS_PER_SECOND
        && (revisions == 0 || take(namespace, revisions, nowNanos))
        && places.tryAcquire(namespace, requests.size());
  }

  private boolean take(int namespace, long revisions, long nowNanos) {
    if (rates.size() > BUCKETS_MAX) {
      // Most of them belong to dropped namespaces.
      rates.clear();
    }
    TokenBucket rate = rates.computeIfAbsent(
        namespace, id -> new TokenBucket(REVISIONS_PER_SECOND, REVISIONS_PER_SECOND));
    if (rate.delay(nowNanos) > 0) {
      return false;
    }
    rate.take((double) revisions, nowNanos);
    return true;
  }

  void release(int namespace, int requests) {
    places.release(namespace, requests);
  }
}
