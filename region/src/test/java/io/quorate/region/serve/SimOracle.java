package io.quorate.region.serve;

import io.quorate.model.Protocol;
import io.quorate.raft.sim.SimScheduler;
import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleException;
import io.quorate.region.oracle.OracleMemory;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.oracle.RevisionBatch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The placement driver's revision counter in simulated time, with one port per store. Its leader
 * changes, with a new term and a gap in the revisions. Requests and responses are lost or late.
 */
final class SimOracle {
  private final SimScheduler scheduler;
  private final long maxDelayNanos;
  private long revision = 1;
  private long term = 1;
  private long delayedRevision;

  /** Fraction of the requests and responses that are lost. */
  double lost;

  /** Fraction of the messages that take up to twenty times as long as the others. */
  double slow = 0.05;

  /** Revision of the users and roles. */
  long authRevision;

  /** What a PD member in the process of a store reports. */
  Supplier<Optional<OracleState>> unconfirmed = Optional::empty;

  SimOracle(SimScheduler scheduler, double lost, long maxDelayNanos) {
    this.scheduler = scheduler;
    this.lost = lost;
    this.maxDelayNanos = maxDelayNanos;
  }

  /** Changes the leader. The new one starts above all assigned revisions. */
  void failOver() {
    term++;
    revision += scheduler.pick(0, 40);
  }

  long revision() {
    return revision;
  }

  OracleState state() {
    return new OracleState(revision, 0, authRevision, term);
  }

  /**
   * Makes the next request for the current revision arrive late. Returns a revision that is
   * assigned by then.
   */
  long delayNextCurrent() {
    delayedRevision = revision + 1_000;
    return delayedRevision;
  }

  Port port(long highestSeen) {
    return new Port(highestSeen);
  }

  private long delay() {
    return scheduler.chance(slow)
        ? scheduler.pick(0, 20 * maxDelayNanos)
        : scheduler.pick(0, maxDelayNanos);
  }

  /** Connection of one store. What it has seen lasts as long as the store's process. */
  final class Port implements Oracle {
    private final OracleMemory memory;

    private Port(long highestSeen) {
      memory = new OracleMemory(highestSeen);
    }

    @Override
    public CompletableFuture<RevisionBatch> next(int count) {
      CompletableFuture<RevisionBatch> future = new CompletableFuture<>();
      long seen = memory.newest().revision();
      scheduler.after(delay(), () -> {
        if (scheduler.chance(lost)) {
          fail(future);
          return;
        }
        long first = revision + 1;
        revision += count;
        RevisionBatch revisionBatch = new RevisionBatch(first, revision, state());
        scheduler.after(delay(), () -> {
          Optional<String> stale = memory.acceptNext(revisionBatch, seen);
          if (stale.isPresent() || scheduler.chance(lost)) {
            fail(future);
          } else {
            future.complete(revisionBatch);
          }
        });
      });
      return future;
    }

    @Override
    public CompletableFuture<OracleState> current() {
      CompletableFuture<OracleState> future = new CompletableFuture<>();
      long seen = memory.newest().revision();
      long least = delayedRevision;
      delayedRevision = 0;
      scheduler.after(least == 0 ? delay() : 10 * maxDelayNanos, () -> {
        revision = Math.max(revision, least);
        if (scheduler.chance(lost)) {
          fail(future);
          return;
        }
        OracleState state = state();
        scheduler.after(delay(), () -> {
          if (memory.acceptCurrent(state, seen).isPresent()) {
            fail(future);
          } else {
            future.complete(state);
          }
        });
      });
      return future;
    }

    @Override
    public Optional<OracleState> unconfirmed() {
      return unconfirmed.get();
    }

    private void fail(CompletableFuture<?> future) {
      // Sometimes there is no response for longer than the region's timeout.
      long silence = scheduler.chance(0.2) ? 5_000_000_000L : delay();
      scheduler.after(silence, () -> future.completeExceptionally(new OracleException("lost")));
    }

    @Override
    public OracleState newestKnown() {
      return memory.newest();
    }

    @Override
    public long featureLevel() {
      return Protocol.FEATURE_LEVEL_MAX;
    }

    @Override
    public long lastingRetriesFrom() {
      return memory.lastingRetriesFrom();
    }
  }
}
