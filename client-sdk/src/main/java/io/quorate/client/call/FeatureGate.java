package io.quorate.client.call;

import io.quorate.client.QuorateException;
import io.quorate.client.RefusedException;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.placement.OracleState;
import io.quorate.model.Protocol;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Holds back requests until the cluster has the feature level that they need. An older store would
 * ignore their new fields. Owned by {@link RegionClient}. Thread-safe.
 */
public final class FeatureGate {
  /** Maximum wait. A new or upgraded cluster raises its level within this time. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final RegionClient regions;
  private final OracleClient oracle;

  /** The level never falls. */
  private final AtomicLong level = new AtomicLong(Protocol.FEATURE_LEVEL);

  FeatureGate(RegionClient regions, OracleClient oracle) {
    this.regions = regions;
    this.oracle = oracle;
  }

  /** Returns whether the cluster is known to have a level. */
  public boolean has(int needed) {
    return level.get() >= needed;
  }

  /** Requests PD's current state, and notes its level. */
  public CompletableFuture<OracleState> current(long deadlineNanos) {
    return regions.bounded(oracle.current(), deadlineNanos).thenApply(state -> {
      level.accumulateAndGet(state.featureLevel(), Math::max);
      return state;
    });
  }

  /**
   * Returns a future that completes when the cluster has the level, and otherwise fails with a
   * {@link QuorateException}.
   */
  public CompletableFuture<Void> await(int needed, long deadlineNanos) {
    long now = System.nanoTime();
    return level.get() >= needed
        ? CompletableFuture.allOf()
        : poll(needed, now + Math.min(WAIT_NANOS, (deadlineNanos - now) / 2), deadlineNanos);
  }

  private CompletableFuture<Void> poll(int needed, long untilNanos, long deadlineNanos) {
    return current(deadlineNanos).thenCompose(state -> {
      if (level.get() >= needed) {
        return CompletableFuture.allOf();
      }
      if (System.nanoTime() - untilNanos >= 0) {
        throw new RefusedException(
            RefusalCode.INVALID_ARGUMENT,
            "quorate: the request needs feature level " + needed
                + ", the cluster has " + state.featureLevel()
                + ": upgrade all stores and placement drivers");
      }
      return regions
          .cancellableDelays()
          .pause(POLL_NANOS)
          .thenCompose(done -> poll(needed, untilNanos, deadlineNanos));
    });
  }
}
