package io.quorate.client.txn;

import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.txn.CommitStep.Conflict;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Plans conditional writes at a revision that may be outdated (docs/protocols/round-trips.md). Only
 * a prewrite can prove such reads current, so there is a plan only if the transaction succeeds and
 * writes. Owned by a {@link TransactionClient}. Thread-safe.
 */
final class Speculation {
  /**
   * Compares are assumed to hold after so many transactions in a row for which they did. A wrong
   * assumption costs a rollback.
   */
  private static final int MIN_SUCCESSES = 2;

  /**
   * @param confirmed completes when the compares are known to choose the plan's path, or fails with
   *     a {@link ConflictException}
   */
  record Guess(AttemptPlan plan, CompletableFuture<Void> confirmed) {}

  private final AtomicInteger successes = new AtomicInteger();

  /** Compares of whole ranges do not count: they are too expensive to read twice. */
  static boolean isConditionalWrite(Txn txn) {
    return !txn.compares().isEmpty()
        && txn.compares().stream().allMatch(compare -> compare.range().isSingle())
        && txn.success().stream().anyMatch(TxnOp::writes);
  }

  /** Never fails, since an error may be outdated too. */
  CompletableFuture<Optional<Guess>> guess(Txn txn, StartReads reads) {
    TxnPath assumed = TxnPath.of(txn, compare -> true);
    boolean assumes = successes.get() >= MIN_SUCCESSES;
    CompletableFuture<TxnPath> actual = AttemptPlan.choosePath(txn, reads, new StartState())
        .whenComplete((path, failure) -> successes.updateAndGet(
            count -> assumed.equals(path) ? Math.min(MIN_SUCCESSES, count + 1) : 0));
    return (assumes ? CompletableFuture.completedFuture(assumed) : actual)
        .thenCompose(path -> path.succeeded()
            ? AttemptPlan.of(path, reads, new StartState()).thenApply(Optional::of)
            : CompletableFuture.completedFuture(Optional.<AttemptPlan>empty()))
        .thenApply(found -> found
            .filter(plan -> !plan.writes().isEmpty())
            .map(plan -> new Guess(plan, confirm(plan.path(), actual))))
        .exceptionally(failure -> Optional.empty());
  }

  private static CompletableFuture<Void> confirm(
      TxnPath planned, CompletableFuture<TxnPath> actual) {
    return actual.handle((path, failure) -> planned.equals(path)).thenAccept(same -> {
      if (!same) {
        throw new ConflictException(new Conflict("its compares were not confirmed", List.of()));
      }
    });
  }
}
