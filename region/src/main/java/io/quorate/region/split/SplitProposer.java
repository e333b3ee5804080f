package io.quorate.region.split;

import io.quorate.concurrent.Futures;
import io.quorate.model.RegionDescriptor;
import io.quorate.raft.LogException;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.LogCommands;
import io.quorate.region.command.Outcome;
import io.quorate.region.command.Split;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.command.codec.LogCodec;
import io.quorate.region.serve.call.LogFailures;
import io.quorate.region.storage.RegionStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proposes splits of one region, one at a time, each for the epoch for which it was planned. Runs
 * on the region's mailbox.
 */
public final class SplitProposer {
  private final ReplicatedLog<EntryResult> raft;
  private final RegionStore store;
  /** The last split, which may still be in progress. */
  private CompletableFuture<?> splitting = CompletableFuture.completedFuture(null);

  public SplitProposer(ReplicatedLog<EntryResult> raft, RegionStore store) {
    this.raft = raft;
    this.store = store;
  }

  public void begin(Split split, long term, CompletableFuture<List<RegionDescriptor>> done) {
    if (!splitting.isDone()) {
      done.completeExceptionally(
          new LogException(LogException.Kind.BUSY, "another split is in progress"));
      return;
    }
    // Check before the proposal, so that an impossible split costs no log entry.
    if (term == 0) {
      done.completeExceptionally(
          new LogException(LogException.Kind.NOT_LEADER, "this replica is not the leader"));
    } else if (parts(store.changes().judge(split), done) != null) {
      splitting = done;
      Futures.onComplete(raft.propose(ControlCodec.encode(split), term), (result, failure) -> {
        if (result == null) {
          done.completeExceptionally(LogFailures.unwrap(failure));
        } else {
          List<RegionDescriptor> parts = parts(result.outcomes().get(0), done);
          if (parts != null) {
            done.complete(parts);
          }
        }
      });
    }
  }

  /**
   * Returns the parts of a successful split. Otherwise fails the future with the reason and returns
   * null.
   */
  private static @Nullable List<RegionDescriptor> parts(
      Outcome outcome, CompletableFuture<?> done) {
    if (outcome instanceof Outcome.Split split) {
      return split.regions();
    }
    String reason = outcome instanceof Outcome.EpochMismatch mismatch
        ? "the region is at epoch " + mismatch.current().epoch()
        : outcome instanceof Outcome.Refused refused ? refused.refusal().message() : "" + outcome;
    done.completeExceptionally(new LogException(LogException.Kind.REFUSED, reason));
    return null;
  }

  /**
   * Proposes an empty entry. With it, the other replicas learn immediately that the split is
   * committed. They start the new regions, whose votes are already requested.
   */
  public void nudge(long term) {
    Futures.ignore(
        raft.propose(LogCodec.encode(LogCommands.of(store.descriptor().epoch(), List.of())), term));
  }
}
