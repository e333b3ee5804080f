package io.quorate.region.merge;

import io.quorate.concurrent.Futures;
import io.quorate.raft.LogException;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.MergeStep;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.membership.PeerChanges;
import io.quorate.region.serve.call.LogFailures;
import io.quorate.region.storage.RegionStore;
import java.util.concurrent.CompletableFuture;

/**
 * Proposes the steps of merges to one region's log. Steps that forbid membership changes are
 * rejected while one is in progress. Runs on the region's mailbox.
 */
public final class MergeProposer {
  private final ReplicatedLog<EntryResult> raft;
  private final RegionStore store;
  private final PeerChanges changes;

  public MergeProposer(ReplicatedLog<EntryResult> raft, RegionStore store, PeerChanges changes) {
    this.raft = raft;
    this.store = store;
    this.changes = changes;
  }

  public void begin(MergeStep step, long term, CompletableFuture<Outcome.Merge> done) {
    if (term == 0) {
      done.completeExceptionally(
          new LogException(LogException.Kind.NOT_LEADER, "this replica is not the leader"));
      return;
    }
    // Check before the proposal, so that an impossible step costs no log entry.
    if (!reportOutcome(step.judge(0, store.descriptor(), store.mergeState()), done, false)) {
      return;
    }
    byte[] entry = ControlCodec.encode(step);
    boolean blocks = step instanceof MergeStep.Prepare || step instanceof MergeStep.Freeze;
    CompletableFuture<EntryResult> proposed =
        blocks ? changes.propose(entry, term) : raft.propose(entry, term);
    Futures.onComplete(proposed, (result, failure) -> {
      if (result == null) {
        done.completeExceptionally(LogFailures.unwrap(failure));
      } else {
        reportOutcome(result.outcomes().get(0), done, true);
      }
    });
  }

  /**
   * Returns whether the step was, or would be, successful. Otherwise fails the future with the
   * reason.
   */
  private static boolean reportOutcome(
      Outcome outcome, CompletableFuture<Outcome.Merge> done, boolean isFinal) {
    if (outcome instanceof Outcome.Merge merge) {
      if (isFinal) {
        done.complete(merge);
      }
      return true;
    }
    String reason = outcome instanceof Outcome.EpochMismatch mismatch
        ? "the region is at epoch " + mismatch.current().epoch()
        : outcome instanceof Outcome.Refused refused ? refused.refusal().message() : "" + outcome;
    done.completeExceptionally(new LogException(LogException.Kind.REFUSED, reason));
    return false;
  }
}
