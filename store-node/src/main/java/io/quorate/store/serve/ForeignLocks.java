package io.quorate.store.serve;

import io.quorate.client.placement.OracleClient;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.LockResolver;
import io.quorate.client.txn.PrimaryState;
import io.quorate.client.txn.TransactionId;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.namespace.KeyMapping;
import io.quorate.namespace.MessageMapping;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.LockInfo;
import io.quorate.proto.LockWaitResponse;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.proto.TxnStateResponse;
import io.quorate.region.serve.RegionHost;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Handles the locks that users other than root meet. Such a user learns neither the primary key of
 * a transaction nor its other keys, and cannot decide it. The store queries the primary for the
 * user, with the facts of the lock itself, and applies the decision. Thread-safe, never blocks.
 *
 * @param regions returns a region on this store
 * @param keys of the users' namespace
 * @param resolver sends the store's own requests
 * @param oracle tells which revisions are assigned
 */
public record ForeignLocks(
    Function<RegionId, Optional<RegionHost>> regions,
    KeyMapping keys,
    LockResolver resolver,
    OracleClient oracle) {
  private static final long MAX_TIMEOUT_MILLIS = 5000;

  /** Answers a query about the lock that a user has met. */
  CompletableFuture<Response> check(Request request) {
    CheckTxnRequest check = request.getCheckTxn();
    Response.Builder response = Response.newBuilder().setRequestId(request.getRequestId());
    List<LockInfo> locks = region(request)
        .filter(region -> check.getTxnId().size() == TransactionId.ID_BYTES)
        .map(region -> region
            .txns()
            .locksOf(Bytes.of(check.getTxnId()), stored(region, Wire.range(check.getMet()))))
        .orElse(List.of());
    if (locks.isEmpty()) {
      return CompletableFuture.completedFuture(response
          .setRefusal(Refusal.newBuilder()
              .setCode(RefusalCode.TXN_UNKNOWN)
              .setMessage("quorate: the lock is gone; repeat the request that met it"))
          .build());
    }
    // The store's own request is trusted, so it must not name a revision that PD has not assigned.
    long pushAbove = check.getPushAbove();
    long millis = request.getTimeoutMs() > 0
        ? Math.min(request.getTimeoutMs(), MAX_TIMEOUT_MILLIS)
        : MAX_TIMEOUT_MILLIS;
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    return (pushAbove <= oracle.newestKnown().revision()
            ? CompletableFuture.completedFuture(pushAbove)
            : oracle.current().thenApply(now -> Math.min(pushAbove, now.revision())))
        .thenCompose(assigned -> resolver.checkFor(
            locks.stream()
                .map(new MessageMapping(keys)::visible)
                .map(ForeignLock::of)
                .toList(),
            assigned,
            deadline))
        .thenApply(state -> response.setTxnState(message(state)).build());
  }

  private KeyRange stored(RegionHost region, KeyRange range) {
    return keys.appliesTo(region.descriptor().range()) ? keys.stored(range) : range;
  }

  private Optional<RegionHost> region(Request request) {
    return request.getRegionId() > 0
        ? regions
            .apply(new RegionId(request.getRegionId()))
            .filter(region -> NamespaceKeys.serves(region.descriptor().range(), keys.namespace()))
        : Optional.empty();
  }

  private static TxnStateResponse.Builder message(PrimaryState state) {
    TxnStateResponse.Builder message = TxnStateResponse.newBuilder();
    if (state instanceof PrimaryState.Committed committed) {
      return message.setCommitted(committed.revision());
    }
    if (state instanceof PrimaryState.Live live) {
      return message.setLive(TxnStateResponse.Live.newBuilder()
          .setTtlLeftMs((int) live.leftMillis())
          .setMinCommit(live.minCommit()));
    }
    return state instanceof PrimaryState.RolledBack
        ? message.setRolledBack(TxnStateResponse.RolledBack.getDefaultInstance())
        : message.setAbsent(TxnStateResponse.Absent.getDefaultInstance());
  }

  /**
   * Returns whether a request counts keys that are locked for their deletion. The response of a
   * deletion shows that number, too.
   */
  boolean countsDeletion(Request request, UserRights rights) {
    KeyRange range = Wire.range(request.getRange().getRange());
    return request.getRange().getCountOnly()
        && rights.write(range, /* reads= */ false).isEmpty()
        && region(request)
            .filter(region -> region.txns().isLockedForDeletion(stored(region, range)))
            .isPresent();
  }

  /** Removes the keys of others from the locks and transactions that a response names. */
  static Response conceal(Response response, UserRights rights) {
    if (response.getRefusal().getLocksCount() > 0) {
      Refusal refusal = response.getRefusal();
      return response.toBuilder()
          .setRefusal(
              refusal.toBuilder().clearLocks().addAllLocks(conceal(refusal.getLocksList(), rights)))
          .build();
    }
    if (response.getLockWait().getLocksCount() > 0) {
      LockWaitResponse wait = response.getLockWait();
      return response.toBuilder()
          .setLockWait(
              wait.toBuilder().clearLocks().addAllLocks(conceal(wait.getLocksList(), rights)))
          .build();
    }
    return response.hasTxnState()
        ? response.toBuilder()
            .setTxnState(response.getTxnState().toBuilder().clearSpans())
            .build()
        : response;
  }

  private static List<LockInfo> conceal(List<LockInfo> locks, UserRights rights) {
    return locks.stream()
        .flatMap(lock -> rights
            .firstAccessible(Wire.range(lock.getRange()))
            .map(visible ->
                lock.toBuilder().clearPrimary().setRange(Wire.range(visible)).build())
            .stream())
        .toList();
  }
}
