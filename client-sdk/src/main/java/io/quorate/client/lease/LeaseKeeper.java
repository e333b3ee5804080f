package io.quorate.client.lease;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.UnavailableException;
import io.quorate.client.transport.StatusRule;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.RepeatedFailureLog;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.proto.LeaseKeepAliveRequest;
import io.quorate.proto.LeaseKeepAliveResponse;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Sends the keep-alives of a client's leases, with one message per region. The future of each lease
 * completes with the reason when its keep-alives end, possibly on an I/O thread. Owned by the
 * client's {@link LeaseClient}. Thread-safe.
 */
final class LeaseKeeper {
  private static final long TICK_MILLIS = 50;
  /** Maximum number of leases in one message. */
  private static final int MAX_IDS = 1000;
  /** Maximum number of leases per timer tick. */
  private static final int MAX_DUE = 20_000;

  private static final Duration MIN_TIMEOUT = Duration.ofMillis(300);
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(3);

  private final RepeatedFailureLog losses = new RepeatedFailureLog(
      "lease is lost and no longer kept alive", LoggerFactory.getLogger(LeaseKeeper.class)::warn);

  private final LeaseCalls calls;
  private final KeepAliveTracker keepAlives = new KeepAliveTracker();
  private final Map<Grant, CompletableFuture<LeaseLoss>> reported = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private @Nullable ScheduledFuture<?> ticks;

  @GuardedBy("this")
  private boolean closed;

  LeaseKeeper(LeaseCalls calls) {
    this.calls = calls;
  }

  /** Keeps a lease alive whose grant or last keep-alive was sent at the given time. */
  synchronized CompletableFuture<LeaseLoss> keep(Grant grant, long ttlSeconds, long sentAt) {
    if (closed) {
      return CompletableFuture.completedFuture(LeaseLoss.CLOSED);
    }
    CompletableFuture<LeaseLoss> known = reported.get(grant);
    if (known != null) {
      return known;
    }
    CompletableFuture<LeaseLoss> lost = new CompletableFuture<>();
    reported.put(grant, lost);
    keepAlives.add(grant, ttlSeconds, sentAt);
    if (ticks == null) {
      ticks = TaskScheduler.every(
          calls.timers(), Duration.ofMillis(TICK_MILLIS), "keep-alive of leases", this::tick);
    }
    return lost;
  }

  /** Stops the keep-alives of a lease. */
  void stop(Grant grant, LeaseLoss why) {
    synchronized (this) {
      keepAlives.remove(grant);
    }
    notifyListeners(grant, why);
  }

  /**
   * Returns the nanoseconds for which the lease is still known to live; 0 if it is not kept alive
   * or may have expired.
   */
  synchronized long provenNanos(Grant grant) {
    Long until = keepAlives.provenUntil(grant);
    return until == null ? 0 : Math.max(0, until - System.nanoTime());
  }

  private void onLost(Grant grant, LeaseLoss why) {
    losses.failed("lease=" + Long.toHexString(grant.id()) + " cause=" + why);
    notifyListeners(grant, why);
  }

  private void notifyListeners(Grant grant, LeaseLoss why) {
    CompletableFuture<LeaseLoss> lost = reported.remove(grant);
    if (lost != null) {
      lost.complete(why);
    }
  }

  private void tick() {
    KeepAliveTracker.Due due;
    synchronized (this) {
      due = keepAlives.due(System.nanoTime(), MAX_DUE);
    }
    due.unproven().forEach(grant -> onLost(grant, LeaseLoss.UNPROVEN));
    Map<Object, List<Grant>> byRegion = new HashMap<>();
    for (Grant grant : due.due()) {
      byRegion
          .computeIfAbsent(calls.regionOf(LeaseKeys.of(grant.id())), region -> new ArrayList<>())
          .add(grant);
    }
    for (List<Grant> grants : byRegion.values()) {
      grants.sort(Comparator.comparing(Grant::id, Long::compareUnsigned));
      for (int from = 0; from < grants.size(); from += MAX_IDS) {
        send(grants.subList(from, Math.min(grants.size(), from + MAX_IDS)));
      }
    }
  }

  private void send(List<Grant> grants) {
    long sentAt = System.nanoTime();
    long timeout = MAX_TIMEOUT.toNanos();
    synchronized (this) {
      for (Grant grant : grants) {
        Long until = keepAlives.provenUntil(grant);
        timeout = until == null ? timeout : Math.min(timeout, (until - sentAt) / 2);
      }
    }
    Futures.onComplete(
        calls.call(
            keepAliveRequest(grants, 0),
            Duration.ofNanos(Math.max(MIN_TIMEOUT.toNanos(), timeout))),
        (response, failure) -> {
          if (failure != null && isPermanent(Futures.cause(failure))) {
            giveUp(grants, Futures.cause(failure));
          } else {
            onResponse(grants, response == null ? null : response.getTtlsList(), sentAt);
          }
        });
  }

  /** Returns whether no later keep-alive of this client can succeed. */
  private static boolean isPermanent(Throwable cause) {
    return (cause instanceof UnavailableException unavailable && unavailable.isClusterReplaced())
        || StatusRule.refusesIdentity(cause.getMessage());
  }

  private void giveUp(List<Grant> grants, Throwable cause) {
    losses.failed("lease=" + Long.toHexString(grants.get(0).id()) + " cause=" + cause);
    grants.forEach(grant -> stop(grant, LeaseLoss.UNPROVEN));
  }

  /**
   * Builds a keep-alive request.
   *
   * @param remaining seconds to hold the leases, or until leases that are held expire; 0 renews the
   *     leases
   */
  static LeaseCalls.LeaseCall<LeaseKeepAliveResponse> keepAliveRequest(
      List<Grant> grants, long remaining) {
    LeaseKeepAliveRequest body = LeaseKeepAliveRequest.newBuilder()
        .addAllIds(grants.stream().map(Grant::id).toList())
        .addAllGrantRevisions(grants.stream().map(Grant::revision).toList())
        .setRemaining(remaining)
        .build();
    Bytes first = LeaseKeys.of(grants.get(0).id());
    Bytes last = LeaseKeys.of(grants.get(grants.size() - 1).id());
    return new LeaseCalls.LeaseCall<>(
        RequestKind.LEASE_KEEP_ALIVE,
        first,
        KeyRange.of(first, last.next()),
        false,
        body.getSerializedSize(),
        request -> request.setLeaseKeepAlive(body),
        Response.BodyCase.LEASE_KEEP_ALIVE,
        Response::getLeaseKeepAlive);
  }

  private void onResponse(List<Grant> grants, @Nullable List<Long> ttls, long sentAt) {
    List<Grant> removed = new ArrayList<>(0);
    synchronized (this) {
      long now = System.nanoTime();
      for (int i = 0; i < grants.size(); i++) {
        long ttl = ttls == null || ttls.size() != grants.size() ? -1 : ttls.get(i);
        if (ttl > 0) {
          keepAlives.renewed(grants.get(i), ttl, sentAt);
        } else if (ttl < 0) {
          keepAlives.onNoResponse(grants.get(i), now);
        } else if (keepAlives.remove(grants.get(i))) {
          removed.add(grants.get(i));
        }
      }
    }
    removed.forEach(grant -> onLost(grant, LeaseLoss.GONE));
  }

  /** Stops all keep-alives and completes their futures. */
  void close() {
    List<Grant> all;
    synchronized (this) {
      closed = true;
      all = keepAlives.all();
      all.forEach(keepAlives::remove);
      if (ticks != null) {
        ticks.cancel(false);
      }
    }
    all.forEach(grant -> notifyListeners(grant, LeaseLoss.CLOSED));
  }
}
