package io.quorate.client;

import io.quorate.client.txn.ParallelReads;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.RefusalCode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the requests for single keys and for lists of keys. Owned by {@link QuorateClient}. Thread-safe.
 * With {@code direct}, an I/O thread may complete the future.
 */
record KeyOperations(QuorateClient client, RegionClient regions) {
  CompletableFuture<NumberResult> update(TxnOp operation, boolean direct) {
    TxnOp.Update update = (TxnOp.Update) operation;
    return regions.execute(
        new RegionOperation.Update(update.key(), update.message().getUpdate()),
        regions.deadlineNanos(Optional.empty()),
        direct);
  }

  CompletableFuture<AppendResult> append(TxnOp operation, boolean direct) {
    TxnOp.Append append = (TxnOp.Append) operation;
    return regions.execute(
        RegionOperation.Append.from(
            SequentialKeys.of(append.prefix(), regions.newestRevision()), append.request()),
        regions.deadlineNanos(Optional.empty()),
        direct);
  }

  CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> keys) {
    List<Bytes> wanted = List.copyOf(keys);
    long deadlineNanos = regions.deadlineNanos(Optional.empty());
    // The revision is chosen after the call began, so a compaction meanwhile must not fail the
    // reads.
    return client.snapshotDirect().thenCompose(snapshot -> {
      RangeOptions options =
          RangeOptions.DEFAULT.at(snapshot.revision()).withBelowCompacted().withoutCount();
      return ParallelReads.of(
          wanted,
          key -> regions
              .transactions()
              .range(
                  KeyRange.single(key),
                  options,
                  /* yields= */ false,
                  deadlineNanos,
                  AnswerMemory.UNLIMITED)
              .thenApply(found -> found.kvs().stream().findFirst()));
    });
  }

  CompletableFuture<Long> putAll(Map<Bytes, Bytes> values, PutOptions options) {
    return new BulkPut(regions, values, options).run();
  }

  CompletableFuture<PutResult> put(Bytes key, Bytes value, PutOptions options, boolean direct) {
    if (key.isEmpty()) {
      return keyMissing();
    }
    return regions.execute(
        new RegionOperation.Put(key, TxnOp.Put.request(key, value, options)),
        regions.deadlineNanos(options.timeout()),
        direct);
  }

  CompletableFuture<Optional<KeyValue>> get(Bytes key, Optional<Duration> timeout, boolean direct) {
    if (key.isEmpty()) {
      return keyMissing();
    }
    return regions.execute(RegionOperation.Get.of(key), regions.deadlineNanos(timeout), direct);
  }

  private static <T> CompletableFuture<T> keyMissing() {
    return CompletableFuture.failedFuture(
        new RefusedException(RefusalCode.KEY_NOT_PROVIDED, "key is not provided"));
  }
}
