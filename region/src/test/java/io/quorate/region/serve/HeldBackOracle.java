package io.quorate.region.serve;

import io.quorate.region.oracle.Oracle;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.oracle.RevisionBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** An oracle that can delay its responses until the test releases them. Not thread-safe. */
final class HeldBackOracle implements Oracle {
  private final Oracle inner = new CountingOracle();
  private final List<Runnable> pendingRequests = new ArrayList<>();
  private boolean silent;
  private long copyRun;

  /** Sets the run of the restore or migration that fills the namespace. */
  void setCopyRun(long run) {
    copyRun = run;
  }

  @Override
  public boolean isFilledBy(long run) {
    return run == copyRun;
  }

  /** Sets whether responses to later requests are delayed. */
  void beSilent(boolean now) {
    silent = now;
  }

  /** Sends all delayed responses. */
  void respondToAll() {
    List<Runnable> due = List.copyOf(pendingRequests);
    pendingRequests.clear();
    due.forEach(Runnable::run);
  }

  private <T> CompletableFuture<T> held(Supplier<CompletableFuture<T>> response) {
    if (!silent) {
      return response.get();
    }
    CompletableFuture<T> later = new CompletableFuture<>();
    pendingRequests.add(() -> later.complete(response.get().join()));
    return later;
  }

  @Override
  public CompletableFuture<RevisionBatch> next(int count) {
    return held(() -> inner.next(count));
  }

  @Override
  public CompletableFuture<OracleState> current() {
    return held(inner::current);
  }

  @Override
  public OracleState newestKnown() {
    return inner.newestKnown();
  }
}
