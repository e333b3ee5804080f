package io.quorate.store.serve;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.quorate.client.Authorization;
import io.quorate.client.QuorateClient;
import io.quorate.client.ReadMemory;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.RequestOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.UnavailableException;
import io.quorate.concurrent.Futures;
import io.quorate.memory.MemoryPool;
import io.quorate.model.RegionError;
import io.quorate.model.Wire;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Coordinates the transactions that clients delegate, after their permissions were checked.
 * Thread-safe, never blocks.
 *
 * @param client has all permissions
 * @param memory holds what the transactions read
 */
record TxnDelegate(QuorateClient client, MemoryPool memory) {
  /** Bounds the reads of one transaction, so that its response fits into a message. */
  private static final long MAX_READ_BYTES = 16 << 20;

  private static final int BUSY_RETRY_MILLIS = 20;

  /** Commits the transaction of a request. The future never fails. */
  CompletableFuture<Response> commit(Request request) {
    Response.Builder response = Response.newBuilder().setRequestId(request.getRequestId());
    Txn txn;
    try {
      txn = DelegatedMessages.txn(request.getTxn());
    } catch (IllegalArgumentException e) {
      return CompletableFuture.completedFuture(failed(
          response,
          new RefusedException(RefusalCode.INVALID_ARGUMENT, "quorate: " + e.getMessage())));
    }
    Reads reads = new Reads();
    RequestOptions options = RequestContext.INLINE
        .withMemory(reads)
        .withAuthorization(
            request.hasAuthRevision()
                ? new Admitted(request.getAuthRevision())
                : Authorization.NONE)
        .options();
    if (request.getTimeoutMs() > 0) {
      options = options.withTimeout(Duration.ofMillis(request.getTimeoutMs()));
    }
    return client
        .execute(new TxnOp.Nested(txn), options)
        .whenComplete((result, failure) -> reads.release())
        .thenApply(result -> response
            .setRevision(result.revision())
            .setTxn(DelegatedMessages.response(txn, result))
            .build())
        .exceptionally(failure -> failed(response, Futures.cause(failure)));
  }

  /** Only a refusal keeps its message: the others may name keys of other users. */
  private static Response failed(Response.Builder response, Throwable cause) {
    if (cause instanceof RefusedException refused) {
      return response.setRefusal(refused.refusal()).build();
    }
    RegionError error = cause instanceof UnavailableException
        ? new RegionError.ServerBusy(
            BUSY_RETRY_MILLIS, "the store could not commit the transaction; retry")
        : new RegionError.Indeterminate("the store did not learn the outcome of the transaction");
    return response.setRegionError(Wire.error(error)).build();
  }

  /** After a change of users or roles the client sends the transaction again, for a new check. */
  private record Admitted(long revision) implements Authorization {
    @Override
    public CompletableFuture<Void> recheck(long outdated) {
      return CompletableFuture.failedFuture(
          new UnavailableException("users or roles have changed"));
    }
  }

  /** The memory of one transaction. Reads may still arrive after it has failed. Thread-safe. */
  private final class Reads implements ReadMemory {
    @GuardedBy("this")
    private long reserved;

    @GuardedBy("this")
    private boolean released;

    @Override
    public synchronized void add(long bytes) {
      long limit = Math.min(MAX_READ_BYTES, memory.limit());
      if (reserved + bytes > limit) {
        throw new RefusedException(
            RefusalCode.INVALID_ARGUMENT,
            "quorate: without the read permission for all its keys, a transaction over several regions"
                + " may read at most " + limit + " bytes; divide it");
      }
      if (released || !memory.tryGrow(bytes)) {
        throw new UnavailableException("the store has no memory for the reads of the transaction");
      }
      reserved += bytes;
    }

    void release() {
      long bytes;
      synchronized (this) {
        released = true;
        bytes = reserved;
      }
      memory.release(bytes);
    }
  }
}
