package io.quorate.gateway.kv;

import io.quorate.client.AnswerMemory;
import io.quorate.client.InlineClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.SortOrder;
import io.quorate.client.SortTarget;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.concurrent.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ranges that a transaction will return before it runs. A region builds the complete response at once and
 * cannot stop halfway, so its size must be known before anything is written. Reads of single keys are not checked.
 * Stateless.
 */
final class TxnRanges {
  private TxnRanges() {}

  /**
   * Measures the responses of both branches together.
   *
   * @param memory receives the sizes and can end the call
   */
  static CompletableFuture<Void> measure(
      Txn txn, InlineClient client, Optional<Duration> time, AnswerMemory memory) {
    CompletableFuture<Void> measured = CompletableFuture.completedFuture(null);
    // Read the ranges one after the other, so that each result is dropped before the next read.
    for (TxnOp op : TxnSplit.flatten(List.of(TxnOp.txn(txn)))) {
      if (TxnSplit.returnsMany(op)) {
        RangeOptions request =
            op instanceof TxnOp.Range read ? read.options() : RangeOptions.DEFAULT;
        // Key order lets regions return the range in parts. Only the size matters here.
        RangeOptions options = request.withoutCount().sortedBy(SortTarget.KEY, SortOrder.ASCENDING);
        measured = measured.thenCompose(before -> client
            .range(TxnSplit.range(op), time.map(options::withTimeout).orElse(options), memory)
            .handle((read, failure) -> rethrowUnlessInvalid(failure, options)));
      }
    }
    return measured;
  }

  /** The transaction itself validates the revision of a read, since the other branch may run. */
  private static @Nullable Void rethrowUnlessInvalid(
      @Nullable Throwable failure, RangeOptions options) {
    if (failure == null
        || (options.revision() != 0 && Futures.cause(failure) instanceof RefusedException)) {
      return null;
    }
    throw new CompletionException(Futures.cause(failure));
  }
}
