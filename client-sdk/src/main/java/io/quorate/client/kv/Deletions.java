package io.quorate.client.kv;

import io.quorate.client.AnswerMemory;
import io.quorate.client.DeleteOptions;
import io.quorate.client.DeleteResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.call.CallbackPool;
import io.quorate.client.call.OneRegionFirst;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.wire.Messages;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Chooses how a range is deleted: by one log entry, by a transaction that locks each key, or by
 * locks on ranges if it is too large for both. Owned by the client. Thread-safe.
 */
public record Deletions(
    RegionClient regions, TransactionClient transactions, CallbackPool callbacks) {
  /** No key is empty. */
  private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY.next(), Bytes.EMPTY);

  /** One log entry with more keys would hold up its region for too long. */
  private static final int MAX_KEYS_AT_ONCE = 4096;

  /** Deletes a range. With {@code direct}, the future may complete on an I/O thread. */
  public CompletableFuture<DeleteResult> delete(
      KeyRange range, DeleteOptions options, boolean direct, AnswerMemory memory) {
    long deadline = regions.deadlineNanos(options.timeout());
    TxnOp.Delete delete = new TxnOp.Delete(range, options);
    if (range.isSingle() || !range.overlaps(ALL_KEYS) || options.previous()) {
      return byKeys(delete, 0, deadline, direct, memory);
    }
    return OneRegionFirst.orElse(
        byKeys(delete, MAX_KEYS_AT_ONCE, deadline, direct, memory),
        // A lock for each key needs the permission to read the keys, and locks on ranges do not.
        refused -> refused.isTooLarge() || refused.code() == RefusalCode.PERMISSION_DENIED,
        refused -> published(byRanges(delete, deadline, memory), direct));
  }

  /** @param maxKeys limit for one log entry; 0 for none */
  private CompletableFuture<DeleteResult> byKeys(
      TxnOp.Delete delete, int maxKeys, long deadline, boolean direct, AnswerMemory memory) {
    Supplier<CompletableFuture<DeleteResult>> overRegions = () -> published(
        transactions
            .commit(new Txn(List.of(), List.of(delete), List.of()), deadline, memory)
            .thenApply(result -> (DeleteResult) result.results().get(0)),
        direct);
    DeleteRangeRequest request = Messages.delete(delete.range(), delete.options()).toBuilder()
        .setMaxKeys(maxKeys)
        .build();
    return OneRegionFirst.orElse(
        regions.execute(
            new RegionOperation.Delete(delete.range(), request, memory.maxResultBytes()),
            deadline,
            direct),
        overRegions);
  }

  /** Falls back to the keys, without a limit, if the cluster cannot lock ranges. */
  private CompletableFuture<DeleteResult> byRanges(
      TxnOp.Delete delete, long deadline, AnswerMemory memory) {
    return regions
        .features()
        .current(deadline)
        .thenCompose(state -> state.featureLevel() < Protocol.WHOLE_RANGES
            ? byKeys(delete, 0, deadline, /* direct= */ true, memory)
            : transactions.deleteAll(delete.range().intersect(ALL_KEYS), deadline));
  }

  private <T> CompletableFuture<T> published(CompletableFuture<T> result, boolean direct) {
    return direct ? result : callbacks.publish(result);
  }
}
