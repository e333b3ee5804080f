package io.quorate.client.kv;

import io.quorate.client.AnswerMemory;
import io.quorate.client.AppendResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.TxnOp;
import io.quorate.client.call.Messages;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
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
public record KeyOperations(RegionClient regions) {
  public CompletableFuture<NumberResult> update(TxnOp operation, boolean direct) {
    TxnOp.Update update = (TxnOp.Update) operation;
    return regions.execute(
        new RegionOperation.Update(update.key(), update.message().getUpdate()),
        regions.deadlineNanos(Optional.empty()),
        direct);
  }

  public CompletableFuture<AppendResult> append(TxnOp operation, boolean direct) {
    TxnOp.Append append = (TxnOp.Append) operation;
    return regions.execute(
        RegionOperation.Append.from(
            SequentialKeys.of(append.prefix(), regions.newestRevision()), Messages.append(append)),
        regions.deadlineNanos(Optional.empty()),
        direct);
  }

  public CompletableFuture<Map<Bytes, KeyValue>> getAll(Collection<Bytes> keys) {
    List<Bytes> wanted = List.copyOf(keys);
    long deadlineNanos = regions.deadlineNanos(Optional.empty());
    // The revision is chosen after the call began, so a compaction meanwhile must not fail the
    // reads.
    return regions.features().current(deadlineNanos).thenCompose(snapshot -> {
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

  public CompletableFuture<Long> putAll(Map<Bytes, Bytes> values, PutOptions options) {
    return new BulkPut(regions, values, options).run();
  }

  public CompletableFuture<PutResult> put(
      Bytes key, Bytes value, PutOptions options, boolean direct) {
    if (key.isEmpty()) {
      return keyMissing();
    }
    return regions.execute(
        new RegionOperation.Put(key, Messages.put(key, value, options)),
        regions.deadlineNanos(options.timeout()),
        direct);
  }

  public CompletableFuture<Optional<KeyValue>> get(
      Bytes key, Optional<Duration> timeout, boolean direct) {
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
