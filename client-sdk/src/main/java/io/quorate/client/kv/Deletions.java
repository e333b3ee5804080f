package io.quorate.client.kv;

import io.quorate.client.AnswerMemory;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallbackPool;
import io.quorate.client.call.Messages;
import io.quorate.client.call.OneRegionFirst;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.txn.TransactionClient;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Chooses how a range is deleted: by one log entry, by a transaction that locks each key, or by locks on ranges if it is too large
 * for both. Owned by {@link QuorateClient}. Thread-safe.
 */
public record Deletions(
    RegionClient regions, TransactionClient transactions, CallbackPool callbacks) {
  /** No key is empty. */
  private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY.next(), Bytes.EMPTY);

  /** Deletes a range. With {@code direct}, the future may complete on an I/O thread. */
  public CompletableFuture<DeleteResult> delete(
      KeyRange range, DeleteOptions options, boolean direct, AnswerMemory memory) {
    long deadline = regions.deadlineNanos(options.timeout());
    TxnOp.Delete delete = new TxnOp.Delete(range, options);
    Supplier<CompletableFuture<DeleteResult>> overRegions = () -> published(
        transactions
            .commit(new Txn(List.of(), List.of(delete), List.of()), deadline, memory)
            .thenApply(result -> (DeleteResult) result.results().get(0)),
        direct);
    CompletableFuture<DeleteResult> byKeys = OneRegionFirst.orElse(
        regions.execute(
            new RegionOperation.Delete(range, Messages.delete(range, options)), deadline, direct),
        overRegions);
    return range.isSingle() || !range.overlaps(ALL_KEYS) || options.previous()
        ? byKeys
        : OneRegionFirst.orElse(
            byKeys,
            // A lock for each key needs the permission to read the keys, and locks on ranges do
            // not.
            refused -> refused.isTooLarge() || refused.code() == RefusalCode.PERMISSION_DENIED,
            first -> published(byRanges(delete, deadline, first), direct));
  }

  /** Fails with the first refusal if the cluster cannot lock ranges. */
  private CompletableFuture<DeleteResult> byRanges(
      TxnOp.Delete delete, long deadlineNanos, RefusedException first) {
    return regions
        .features()
        .current(deadlineNanos)
        .thenCompose(state -> state.featureLevel() < Protocol.WHOLE_RANGES
            ? CompletableFuture.failedFuture(first)
            : transactions.deleteAll(delete.range().intersect(ALL_KEYS), deadlineNanos));
  }

  private <T> CompletableFuture<T> published(CompletableFuture<T> result, boolean direct) {
    return direct ? result : callbacks.publish(result);
  }
}
