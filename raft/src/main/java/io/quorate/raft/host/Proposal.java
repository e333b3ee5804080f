package io.quorate.raft.host;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.quorate.raft.LogException;
import java.util.concurrent.CompletableFuture;

/**
 * A proposal without a result. The apply stage completes it; jraft or the stop of the replica fails
 * it.
 */
final class Proposal<R> implements Closure {
  private final CompletableFuture<R> response = new CompletableFuture<>();
  private final Proposals open;
  private final int bytes;
  private final RaftMetrics metrics;
  private final long createdNanos = System.nanoTime();

  Proposal(Proposals open, int bytes, RaftMetrics metrics) {
    this.open = open;
    this.bytes = bytes;
    this.metrics = metrics;
  }

  CompletableFuture<R> response() {
    return response;
  }

  int bytes() {
    return bytes;
  }

  void applied(R result) {
    if (open.close(this)) {
      metrics.proposed(System.nanoTime() - createdNanos);
      response.complete(result);
    }
  }

  void fail(LogException failure) {
    if (open.close(this)) {
      response.completeExceptionally(failure);
    }
  }

  /** Called by jraft only for failures. The apply stage completes successful proposals. */
  @Override
  public void run(Status status) {
    fail(JraftStatusMapper.ofProposal(status));
  }
}
