package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.Authorization;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RequestContext;
import io.quorate.client.route.RoutingTable;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Sends the requests of transactions to regions and PD. Implemented by the client that owns the
 * classes of this package. Thread-safe, never blocks.
 *
 * @hidden
 */
@Internal
public interface CommitRequests {
  /**
   * The common part of all requests of a transaction.
   *
   * @param ttlMillis time without a heartbeat after which others may roll the transaction back
   * @param spans all ranges in which the transaction has locks
   */
  record Head(TransactionId id, long ttlMillis, List<KeyRange> spans) {
    public Head {
      spans = List.copyOf(spans);
    }
  }

  /** Returns the requests of a transaction whose commit needs this authorization. */
  default CommitRequests with(Authorization authorization) {
    return this;
  }

  /** Completes when the commit is permitted by the users and roles of PD's last response. */
  default CompletableFuture<Void> confirmAuthorization() {
    return CompletableFuture.allOf();
  }

  /**
   * Returns the revision of the users and roles in PD's last response; 0 if the stores do not check
   * this transaction.
   */
  default long authRevision() {
    return 0;
  }

  /** Returns a unique transaction id of 16 bytes. */
  Bytes newId();

  /** Returns PD's newest revision, requested after this call. */
  CompletableFuture<Long> current(long deadlineNanos);

  /** Returns the newest revision of any response so far, or 0. Sends no request. */
  default long newestKnown() {
    return 0;
  }

  /** Returns the cluster's limits. They are current if they do not cover the needed ones. */
  default CompletableFuture<RequestLimits> limits(RequestLimits needed, long deadlineNanos) {
    return CompletableFuture.completedFuture(RequestLimits.DEFAULT);
  }

  /** Returns a new revision from PD. */
  CompletableFuture<Long> next(long deadlineNanos);

  /**
   * Reads a range over any number of regions.
   *
   * @param yields whether to fail with {@link KeyLockedException} on locks of live transactions;
   *     otherwise the read pushes their commit revisions and continues
   * @param context receives the size of each part
   */
  default CompletableFuture<RangeResult> range(
      KeyRange range,
      RangeOptions options,
      boolean yields,
      long deadlineNanos,
      RequestContext context) {
    return range(range, options, yields, deadlineNanos);
  }

  /** Same, without a memory limit. An implementation overrides one of the two methods. */
  default CompletableFuture<RangeResult> range(
      KeyRange range, RangeOptions options, boolean yields, long deadlineNanos) {
    return range(range, options, yields, deadlineNanos, RequestContext.INLINE);
  }

  /**
   * Commits a transaction in one region in one step, if nothing that it has read has changed.
   * Retried with an idempotency key if there is no response. Fails if the outcome is still unknown
   * at the end.
   */
  CompletableFuture<CommitEvent> atOnce(Head head, Part part, long deadlineNanos);

  /** Splits a range into one piece per region, by the current routes. */
  CompletableFuture<List<RoutingTable.Piece>> pieces(KeyRange range, long deadlineNanos);

  /** Locks a part. This and the next four requests fail if there is no response. */
  CompletableFuture<CommitEvent> prewrite(Head head, Part part, long deadlineNanos);

  /**
   * Commits the part with the primary key.
   *
   * @param revision 0 for a last agent: its part is not locked, and is sent as by {@link #atOnce}
   */
  CompletableFuture<CommitEvent> commitPrimary(
      Head head, Part part, long revision, long deadlineNanos);

  /** Commits another part. */
  CompletableFuture<CommitEvent> commit(Head head, Part part, long revision, long deadlineNanos);

  /** Rolls a part back. */
  CompletableFuture<CommitEvent> rollBack(Head head, Part part, long deadlineNanos);

  /**
   * Sends a heartbeat to the primary's region. Returns false if the transaction was rolled back.
   */
  CompletableFuture<Boolean> sendHeartbeat(Head head, long deadlineNanos);

  /** Deletes the transaction record at the primary. A failure does no harm. */
  CompletableFuture<Void> forget(TransactionId id, long deadlineNanos);

  /** Returns whether the client was closed. It then sends no requests. */
  boolean isClosed();

  /**
   * Returns a future that completes after the delay, and fails when the client is closed. It may be
   * cancelled.
   */
  CompletableFuture<Void> pause(long nanos);

  /** Returns the executor for the user's callbacks. */
  Executor callbacks();
}
