package io.quorate.gateway.kv;

import io.grpc.Status;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.concurrent.Futures;
import io.quorate.gateway.call.CallMemory;
import io.quorate.gateway.call.EtcdErrors;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.large.LargeMessage;
import io.quorate.memory.MemoryExhaustedException;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.proto.etcd.DeleteRangeResponse;
import io.quorate.proto.etcd.PutResponse;
import io.quorate.proto.etcd.TxnResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the responses of writes within the gateway's memory. A response that finds none when it
 * arrives is dropped, and its keys are read again from the history. Owned by a {@link KvService}.
 * Thread-safe.
 */
final class WriteResponses {
  private record Attempt<R>(R result, boolean whole) {}

  private final QuorateClient client;
  private final LargeRange ranges;
  private final ResponseHeaders headers;
  private final Supplier<LargeMessage> messages;

  WriteResponses(
      QuorateClient client,
      LargeRange ranges,
      ResponseHeaders headers,
      Supplier<LargeMessage> messages) {
    this.client = client;
    this.ranges = ranges;
    this.headers = headers;
    this.messages = messages;
  }

  /** Returns whether a request has written nothing, and may succeed with a large response. */
  static boolean isTooLarge(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    return cause instanceof MemoryExhaustedException
        || (cause instanceof RefusedException refused && refused.isTooLarge());
  }

  /**
   * Runs a transaction with its reads, or without them if they are too large. The second way
   * follows the first only if that has certainly written nothing.
   *
   * @param execute runs this transaction, or the one without its reads
   * @param respond builds the response from the result, and receives whether that has the reads
   */
  <R> CompletableFuture<Object> run(
      Txn txn,
      CallMemory memory,
      Function<Txn, CompletableFuture<R>> execute,
      BiFunction<R, Boolean, CompletableFuture<Object>> respond) {
    if (TxnSplit.has(txn, TxnSplit::returnsMany) && !TxnSplit.isPossible(txn)) {
      return withReservedResult(memory, () -> execute.apply(txn))
          .thenCompose(whole -> respond.apply(whole, true));
    }
    return execute
        .apply(txn)
        .thenApply(whole -> new Attempt<>(whole, /* whole= */ true))
        .exceptionallyCompose(failure -> {
          if (!isTooLarge(failure) || !TxnSplit.isPossible(txn)) {
            return CompletableFuture.failedFuture(failure);
          }
          memory.reset();
          return execute
              .apply(TxnSplit.withoutLargeReads(txn))
              .thenApply(small -> new Attempt<>(small, /* whole= */ false));
        })
        .thenCompose(done -> respond.apply(done.result(), done.whole()));
  }

  /**
   * Runs a write whose result cannot be read again: with the memory of one page, and if that is too
   * little, with all that is free.
   */
  private static <R> CompletableFuture<R> withReservedResult(
      CallMemory memory, Supplier<CompletableFuture<R>> execute) {
    return memory
        .awaitPage()
        .thenCompose(reserved -> execute.get())
        .exceptionallyCompose(failure -> {
          if (!isTooLarge(failure)) {
            return CompletableFuture.failedFuture(failure);
          }
          memory.holdAllFree();
          return execute.get();
        })
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
            isTooLarge(failure)
                ? Status.RESOURCE_EXHAUSTED
                    .withDescription(EtcdErrors.text(failure))
                    .asRuntimeException()
                : failure));
  }

  /** @param whole whether the result has its reads */
  CompletableFuture<Object> txn(Txn txn, TxnResult result, boolean whole, CallMemory memory) {
    TxnResponse response = KvResponses.txn(headers.at(result.revision()), result);
    // The memory for reads that cannot be separated was reserved before the write.
    if (whole && (memory.tryHold(response.getSerializedSize()) || !TxnSplit.isPossible(txn))) {
      return CompletableFuture.completedFuture(response);
    }
    TxnResponse small = KvResponses.withoutKeys(response);
    return large(
        memory, result.revision(), KvResponses.writes(result), rest -> rest.complete(txn, small));
  }

  /** @param whole whether the response has the previous keys */
  CompletableFuture<Object> delete(
      KeyRange keys, DeleteRangeResponse response, boolean whole, CallMemory memory) {
    int bytes = response.getSerializedSize();
    if (whole && memory.tryHold(bytes)) {
      return CompletableFuture.completedFuture(response);
    }
    DeleteRangeResponse small = response.toBuilder().clearPrevKvs().build();
    long revision = small.getHeader().getRevision();
    if (whole && keys.isSingle()) {
      return previous(keys, revision, bytes, memory)
          .thenApply(
              kvs -> small.toBuilder().mergeFrom(KvResponses.previousKeys(kvs)).build());
    }
    return large(memory, revision, small.getDeleted() > 0, rest -> rest.complete(keys, small));
  }

  CompletableFuture<PutResponse> put(Bytes key, PutResponse response, CallMemory memory) {
    int bytes = response.getSerializedSize();
    if (!response.hasPrevKv() || memory.tryHold(bytes)) {
      return CompletableFuture.completedFuture(response);
    }
    PutResponse small = response.toBuilder().clearPrevKv().build();
    return previous(KeyRange.single(key), small.getHeader().getRevision(), bytes, memory)
        .thenApply(
            kvs -> small.toBuilder().mergeFrom(KvResponses.previousKey(kvs)).build());
  }

  /** Reads the version that a write has replaced, when its memory is reserved. */
  private CompletableFuture<List<KeyValue>> previous(
      KeyRange key, long revision, int bytes, CallMemory memory) {
    return memory
        .await(bytes)
        .thenCompose(held -> client.execute(
            new TxnOp.Range(key, LargeRange.pinned(RangeOptions.DEFAULT, revision - 1)),
            RequestContext.INLINE.options()))
        .handle((found, failure) -> {
          if (failure != null) {
            throw LargeTxn.committedAt(revision, failure);
          }
          return found.kvs();
        });
  }

  private CompletableFuture<Object> large(
      CallMemory memory,
      long revision,
      boolean wrote,
      Function<LargeTxn, CompletableFuture<Void>> complete) {
    LargeMessage response = messages.get();
    if (wrote) {
      response.markWrite();
    }
    return memory.sendLarge(
        response, () -> complete.apply(new LargeTxn(ranges, response, revision, wrote)));
  }
}
