package io.quorate.region.consistency;

import io.quorate.raft.ReplicatedLog;
import io.quorate.region.command.ComputeChecksum;
import io.quorate.region.command.EntryResult;
import io.quorate.region.command.codec.ControlCodec;
import io.quorate.region.serve.call.LogFailures;
import io.quorate.region.storage.RegionChecksum;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Proposes that all replicas of one region compare their checksums. Runs on the region's mailbox.
 */
public final class ChecksumProposer {
  private final ReplicatedLog<EntryResult> raft;
  private final ConsistencyChecker checker;
  private @Nullable Comparison comparing;

  /** A comparison of all replicas, proposed by the leader in this term. */
  private record Comparison(long revision, long term, CompletableFuture<RegionChecksum.Sum> sum) {
    /** PD raises the revision of a repeated request whenever the history is compacted. */
    boolean isInProgress(long requested, long now) {
      return revision <= requested && term == now && !sum.isDone();
    }
  }

  public ChecksumProposer(ReplicatedLog<EntryResult> raft, ConsistencyChecker checker) {

    this.raft = raft;
    this.checker = checker;
  }

  /**
   * Starts a comparison, or joins the one in progress. A replica keeps only its newest checksum, so
   * a second comparison would invalidate the first one.
   */
  public void check(long revision, long term, CompletableFuture<RegionChecksum.Sum> done) {
    Comparison now = comparing;
    if (now == null || !now.isInProgress(revision, term)) {
      now = new Comparison(revision, term, compare(revision, term));
      comparing = now;
    }
    LogFailures.pass(now.sum(), done);
  }

  private CompletableFuture<RegionChecksum.Sum> compare(long revision, long term) {
    return raft.propose(ControlCodec.encode(new ComputeChecksum(revision, /* full= */ true)), term)
        .thenCompose(result -> checker.at(result.index()))
        .thenCompose(
            sum -> raft.propose(ControlCodec.encode(ConsistencyChecker.toVerify(sum)), term)
                .thenApply(verified -> sum));
  }
}
