package io.quorate.client.placement;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Request of one caller. A {@code count} of 0 requests the current state. */
final class OracleWaiter {
  final int count;
  final long deadlineNanos;
  /** W3C traceparents of the traced requests that wait. */
  final List<String> traces;

  final CompletableFuture<RevisionBlock> block = new CompletableFuture<>();
  final CompletableFuture<OracleState> state = new CompletableFuture<>();

  OracleWaiter(int count, long deadlineNanos, List<String> traces) {
    this.count = count;
    this.deadlineNanos = deadlineNanos;
    this.traces = traces;
  }

  void complete(long first, OracleState response) {
    if (count == 0) {
      state.complete(response);
    } else {
      block.complete(new RevisionBlock(first, first + count - 1, response));
    }
  }

  void fail(PlacementException failure) {
    state.completeExceptionally(failure);
    block.completeExceptionally(failure);
  }
}
