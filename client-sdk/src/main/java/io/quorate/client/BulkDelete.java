package io.quorate.client;

import io.quorate.client.call.CallResults;
import io.quorate.concurrent.Futures;
import io.quorate.model.Batcher;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes any number of keys, one batch after the other. A batch has neighbouring keys, so most
 * batches need only one region. Stateless.
 */
final class BulkDelete {
  private static final int BATCH_BYTES = 128 << 10;

  private BulkDelete() {}

  /** Returns the number of keys that existed. */
  static CompletableFuture<Long> run(
      KvClient client, Collection<Bytes> keys, RequestOptions options) {
    List<List<Bytes>> batches = new ArrayList<>();
    Batcher<Bytes> batcher =
        new Batcher<>(Protocol.MAX_TXN_OPERATIONS, BATCH_BYTES, Bytes::length, batches::add);
    new TreeSet<>(keys).forEach(batcher::add);
    batcher.flush();
    CompletableFuture<Long> total = CompletableFuture.completedFuture(0L);
    for (List<Bytes> batch : batches) {
      total = total.thenCompose(before -> Futures.publish(
          delete(client, batch, options).thenApply(deleted -> before + deleted),
          Runnable::run,
          failure -> outcome(Futures.cause(failure), before)));
    }
    return Futures.publish(total, Runnable::run, CallResults::unwrap);
  }

  private static CompletableFuture<Long> delete(
      KvClient client, List<Bytes> batch, RequestOptions options) {
    if (batch.size() == 1) {
      // A transaction would count a long key twice against the size limit.
      return client.execute(deletion(batch.getFirst()), options).thenApply(DeleteResult::deleted);
    }
    List<TxnOp> deletes = batch.stream().<TxnOp>map(BulkDelete::deletion).toList();
    return client
        .execute(new TxnOp.Nested(new Txn(List.of(), deletes, List.of())), options)
        .thenApply(done -> done.results().stream()
            .mapToLong(result -> ((DeleteResult) result).deleted())
            .sum());
  }

  private static TxnOp.Delete deletion(Bytes key) {
    return new TxnOp.Delete(KeyRange.single(key), DeleteOptions.DEFAULT);
  }

  /** The other exceptions say that nothing was written. */
  private static Throwable outcome(Throwable failure, long deletedBefore) {
    return deletedBefore == 0
        ? failure
        : new OutcomeUnknownException(
            "only some keys were deleted; repeat the call: " + failure.getMessage());
  }
}
