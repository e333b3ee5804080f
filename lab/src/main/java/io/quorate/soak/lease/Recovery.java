package io.quorate.soak.lease;

import io.quorate.client.QuorateClient;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.load.LoadKeys;
import io.quorate.soak.round.Findings;
import io.quorate.soak.time.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Waits until a cluster has recovered from a fault: no store reports a problem, and all keys can be
 * read. Blocks the caller's thread.
 */
record Recovery(Processes processes, QuorateClient client, LoadKeys keys) {
  /** Waits for the recovery. Records a violation after the timeout. */
  void await(Duration timeout, String after, Findings findings) {
    if (!Waits.untilConfirmed(this::isWhole, timeout)) {
      findings
          .violations()
          .add("the cluster did not recover within " + timeout + " after " + after);
    }
  }

  private boolean isWhole() {
    if (!processes.stores().stream().allMatch(store -> processes.problem(store).isEmpty())) {
      return false;
    }
    List<CompletableFuture<?>> pending = IntStream.range(0, keys.count())
        .<CompletableFuture<?>>mapToObj(key -> client.get(keys.bytes(key)))
        .toList();
    try {
      client.snapshot().join();
      pending.forEach(CompletableFuture::join);
      return true;
    } catch (CompletionException e) {
      return false;
    }
  }
}
