package io.quorate.region.serve.write;

import io.quorate.concurrent.Futures;
import io.quorate.raft.LogException;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.EntryResult;
import io.quorate.region.serve.call.LogFailures;
import io.quorate.region.serve.call.RegionContext;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Transfers a region's leadership without leaving writes with an unknown outcome. Delays new
 * writes, waits for those in flight, then lets the target campaign. Runs on the region's mailbox.
 */
public final class Handover {
  private final RegionContext context;
  private final ReplicatedLog<EntryResult> raft;
  private final long pauseNanos;

  private @Nullable ReplicaId to;
  private CompletableFuture<Void> transferred = new CompletableFuture<>();
  private boolean requested;
  private long since;

  /**
   * @param pauseNanos time after which delayed writes continue if no other replica has become
   *     leader
   */
  public Handover(RegionContext context, ReplicatedLog<EntryResult> raft, long pauseNanos) {
    this.context = context;
    this.raft = raft;
    this.pauseNanos = pauseNanos;
  }

  /** Returns whether new writes are delayed. */
  public boolean isUnderWay() {
    return to != null;
  }

  public void begin(ReplicaId target, CompletableFuture<Void> done) {
    if (to != null) {
      done.completeExceptionally(
          new LogException(LogException.Kind.BUSY, "a leadership transfer is already in progress"));
      return;
    }
    to = target;
    transferred = done;
    requested = false;
    since = context.now();
  }

  /**
   * Continues the transfer if possible. Writes never settle on a leader that cannot reach PD. After
   * half of the pause the transfer therefore starts if all writes still wait for revisions: clients
   * can retry them at the next leader. At the end of the pause it starts in any case, since a
   * starved leader may never finish its writes.
   *
   * @param writes write path of the region
   */
  public void step(WriteLoop writes) {
    ReplicaId target = to;
    if (target == null) {
      return;
    }
    boolean late = context.now() - since > pauseNanos;
    if (requested && late) {
      to = null;
      transferred.completeExceptionally(
          new LogException(LogException.Kind.BUSY, "no other replica became the leader in time"));
    } else if (!requested && (late || isReady(writes))) {
      since = late ? context.now() : since;
      requested = true;
      CompletableFuture<Void> done = transferred;
      Futures.onComplete(raft.transferLeadership(target), (ok, failure) -> {
        if (failure == null) {
          done.complete(null);
        } else {
          done.completeExceptionally(LogFailures.unwrap(failure));
          context.post(() -> end(done));
        }
      });
    }
  }

  private boolean isReady(WriteLoop writes) {
    return writes.isSettled()
        || (context.now() - since > pauseNanos / 2 && writes.waitsForOracleOnly());
  }

  @SuppressWarnings("ReferenceEquality") // Identity is meant.
  private void end(CompletableFuture<Void> done) {
    if (transferred == done) {
      to = null;
    }
  }

  public void onLeadershipLost() {
    if (to != null && !requested) {
      transferred.completeExceptionally(
          new LogException(LogException.Kind.NOT_LEADER, "this replica lost leadership"));
    }
    to = null;
  }
}
