package io.quorate.region.serve;

import io.quorate.concurrent.Futures;
import io.quorate.raft.ReplicatedLog;
import io.quorate.region.serve.call.RegionContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the requests that reach a follower while its group replaces a failed leader. They continue
 * when the new leader is known, so their clients neither poll nor back off. Runs on the region's
 * mailbox.
 */
final class ElectionWait {
  private final RegionContext context;
  private final ReplicatedLog<?> raft;
  private final int limit;
  private List<Runnable> waiting = new ArrayList<>();

  ElectionWait(RegionContext context, ReplicatedLog<?> raft, int limit) {
    this.context = context;
    this.raft = raft;
    this.limit = limit;
  }

  /** Runs the task after the election; immediately if there is none or too many tasks wait. */
  void afterElection(Runnable task) {
    CompletableFuture<Void> election = raft.awaitElection();
    if (election.isDone() || waiting.size() >= limit) {
      task.run();
      return;
    }
    waiting.add(task);
    if (waiting.size() == 1) {
      Futures.ignore(election.thenRun(() -> context.post(this::release)));
    }
  }

  private void release() {
    List<Runnable> tasks = waiting;
    waiting = new ArrayList<>();
    tasks.forEach(Runnable::run);
  }
}
