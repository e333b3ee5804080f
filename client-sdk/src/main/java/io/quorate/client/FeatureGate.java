package io.quorate.client;

import io.quorate.client.placement.OracleClient;
import io.quorate.client.placement.OracleState;
import io.quorate.model.Protocol;
import io.quorate.proto.RefusalCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Holds back requests until the cluster has feature level {@link Protocol#KEY_OPERATIONS}. An older store would ignore
 * their new fields. Owned by {@link RegionClient}. Thread-safe.
 */
final class FeatureGate {
  /** Maximum wait. A new or upgraded cluster raises its level within this time. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final RegionClient regions;
  private final OracleClient oracle;

  /** The level never falls. */
  private volatile boolean open;

  FeatureGate(RegionClient regions, OracleClient oracle) {
    this.regions = regions;
    this.oracle = oracle;
  }

  /** Returns whether the cluster is known to have the level. */
  boolean isOpen() {
    return open;
  }

  /** Requests PD's current state, and notes its level. */
  CompletableFuture<OracleState> current(long deadlineNanos) {
    return regions.bounded(oracle.current(), deadlineNanos).thenApply(state -> {
      if (state.featureLevel() >= Protocol.KEY_OPERATIONS) {
        open = true;
      }
      return state;
    });
  }

  /** Returns a future that completes when the cluster has the level, and otherwise fails with a {@link QuorateException}. */
  CompletableFuture<Void> await(long deadlineNanos) {
    long now = System.nanoTime();
    return open
        ? CompletableFuture.allOf()
        : poll(now + Math.min(WAIT_NANOS, (deadlineNanos - now) / 2), deadlineNanos);
  }

  private CompletableFuture<Void> poll(long untilNanos, long deadlineNanos) {
    return current(deadlineNanos).thenCompose(state -> {
      if (open) {
        return CompletableFuture.allOf();
      }
      if (System.nanoTime() - untilNanos >= 0) {
        throw new RefusedException(
            RefusalCode.INVALID_ARGUMENT,
            "quorate: the request needs feature level " + Protocol.KEY_OPERATIONS
                + ", the cluster has " + state.featureLevel()
                + ": upgrade all stores and placement drivers");
      }
      return regions
          .cancellableDelays()
          .pause(POLL_NANOS)
          .thenCompose(done -> poll(untilNanos, deadlineNanos));
    });
  }
}
