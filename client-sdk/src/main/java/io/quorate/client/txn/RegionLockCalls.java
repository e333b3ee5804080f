package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.RefusedException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.LockConflicts;
import io.quorate.client.call.RegionClient;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable.Piece;
import io.quorate.client.txn.LockRequests.Wait;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.model.Wire;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.ForgetTxnRequest;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.LockWaitResponse;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Resolution;
import io.quorate.proto.ResolveLocksRequest;
import io.quorate.proto.ResolveLocksResponse;
import io.quorate.proto.Response;
import io.quorate.proto.RollbackRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the requests that check, await and resolve locks to regions, and converts their responses.
 * Owned by a client. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class RegionLockCalls implements LockRequests, LockConflicts {
  /** Time for which a get waits for PD before it checks its locks again without a revision. */
  private static final long REVISION_WAIT_NANOS = 500_000_000;

  private final RegionClient regions;
  private final OracleClient oracle;
  private final StepSender sender;
  private final LockResolver resolver;

  RegionLockCalls(
      RegionClient regions, OracleClient oracle, StepSender sender, TransactionLimits limits) {
    this.regions = regions;
    this.oracle = oracle;
    this.sender = sender;
    this.resolver = new LockResolver(this, limits);
  }

  public LockResolver resolver() {
    return resolver;
  }

  @Override
  public CompletableFuture<Void> unblockWrite(Refusal refusal, int tries, long deadlineNanos) {
    return resolver.unblockWrite(refusal, tries, deadlineNanos);
  }

  @Override
  public CompletableFuture<List<Bytes>> unblockRead(
      Refusal refusal, long revision, int tries, long deadlineNanos) {
    List<ForeignLock> locks = TxnMessages.locks(refusal);
    // Most transactions are decided when a get first meets them, and that case needs no PD.
    if (revision > 0 || tries == 0) {
      return resolver.unblockRead(locks, revision, tries, deadlineNanos);
    }
    // The get may pass a transaction that commits above every revision that its caller can have.
    return regions
        .bounded(oracle.current(), System.nanoTime() + REVISION_WAIT_NANOS)
        .handle((current, failure) -> current == null ? 0 : current.revision())
        .thenCompose(above -> resolver.unblockRead(locks, above, tries, deadlineNanos));
  }

  @Override
  public CompletableFuture<Void> pause(long nanos) {
    return regions.cancellableDelays().pause(nanos);
  }

  @Override
  public CompletableFuture<PrimaryState> check(
      TransactionId id, long pushAbove, boolean rollBackAbsent, long deadlineNanos) {
    return check(id, TxnMessages.check(id, pushAbove, rollBackAbsent), deadlineNanos);
  }

  private CompletableFuture<PrimaryState> check(
      TransactionId id, CheckTxnRequest body, long deadlineNanos) {
    return sender.atPrimary(
        RequestKind.CHECK_TXN,
        id,
        body.getSerializedSize(),
        request -> request.setCheckTxn(body),
        Response.BodyCase.TXN_STATE,
        response -> TxnMessages.state(response.getTxnState()),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<Void> abort(TransactionId id, long deadlineNanos) {
    RollbackRequest body = TxnMessages.rollback(id);
    return sender
        .atPrimary(
            RequestKind.ROLLBACK,
            id,
            body.getSerializedSize(),
            request -> request.setRollback(body),
            Response.BodyCase.ROLLBACK,
            Response::getRollback,
            deadlineNanos)
        .thenAccept(done -> {});
  }

  @Override
  public CompletableFuture<PrimaryState> checkAt(
      TransactionId id, KeyRange lock, long pushAbove, long deadlineNanos) {
    CheckTxnRequest body = TxnMessages.check(id, pushAbove, /* rollBackAbsent= */ false).toBuilder()
        .setMet(Wire.range(lock))
        .build();
    return check(new TransactionId(id.id(), id.start(), lock.start()), body, deadlineNanos);
  }

  @Override
  public CompletableFuture<Integer> resolveInRegion(
      TransactionId id, PrimaryState state, Bytes key, long deadlineNanos) {
    return regions.plan(KeyRange.single(key), deadlineNanos).thenCompose(pieces -> {
      Route route = pieces.get(0).route();
      return resolve(
          id,
          state,
          List.of(route == null ? KeyRange.single(key) : route.region().range()),
          deadlineNanos);
    });
  }

  @Override
  public CompletableFuture<Waited> reserve(Reserve request, long deadlineNanos) {
    return awaitRelease(request.span(), request.message().toBuilder(), deadlineNanos)
        .thenApply(RegionLockCalls::waited);
  }

  @Override
  public CompletableFuture<Void> forget(TransactionId id, long deadlineNanos) {
    return forget(List.of(id), deadlineNanos);
  }

  /** Deletes the records one by one if a split has divided their primary keys. */
  CompletableFuture<Void> forget(List<TransactionId> ids, long deadlineNanos) {
    ForgetTxnRequest body = TxnMessages.forget(ids);
    List<Bytes> primaries = ids.stream().map(TransactionId::primary).sorted().toList();
    return sender
        .request(
            RequestKind.FORGET_TXN,
            primaries.getFirst(),
            ids.size() == 1
                ? null
                : KeyRange.of(primaries.getFirst(), primaries.getLast().next()),
            /* writes= */ false,
            body.getSerializedSize(),
            request -> request.setForgetTxn(body),
            Response.BodyCase.FORGET_TXN,
            response -> true,
            deadlineNanos)
        .thenAccept(done -> {})
        .exceptionallyCompose(failure -> ids.size() > 1 && isSpanning(failure)
            ? CompletableFuture.allOf(
                ids.stream().map(id -> forget(id, deadlineNanos)).toArray(CompletableFuture[]::new))
            : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletableFuture<Integer> resolve(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    return resolve(TxnMessages.resolution(id, state), ranges, /* all= */ false, deadlineNanos);
  }

  @Override
  public CompletableFuture<Integer> resolveAll(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    return resolve(TxnMessages.resolution(id, state), ranges, /* all= */ true, deadlineNanos);
  }

  /**
   * Resolves the locks in each region of the ranges. Plans again where a region was split or merged
   * meanwhile.
   */
  private CompletableFuture<Integer> resolve(
      Resolution without, List<KeyRange> ranges, boolean all, long deadlineNanos) {
    CompletableFuture<List<Piece>> pieces = CompletableFuture.completedFuture(List.of());
    for (KeyRange range : ranges) {
      pieces = pieces.thenCombine(regions.plan(range, deadlineNanos), (known, more) -> {
        List<Piece> both = new ArrayList<>(known);
        both.addAll(more);
        return both;
      });
    }
    return pieces.thenCompose(planned -> {
      CompletableFuture<Integer> released = CompletableFuture.completedFuture(0);
      for (Piece piece : planned) {
        Resolution one =
            without.toBuilder().addRanges(Wire.range(piece.range())).build();
        released = released.thenCombine(
            resolve(one, piece.range(), all, deadlineNanos)
                .exceptionallyCompose(
                    failure -> isSpanning(failure) && deadlineNanos - System.nanoTime() > 0
                        ? resolve(without, List.of(piece.range()), all, deadlineNanos)
                        : CompletableFuture.failedFuture(failure)),
            Integer::sum);
      }
      return released;
    });
  }

  /**
   * @param all whether to continue until a deleted range has no key left. Each step has the time of
   *     the first one
   */
  CompletableFuture<Integer> resolve(
      Resolution resolution, KeyRange span, boolean all, long deadlineNanos) {
    CompletableFuture<Integer> released = new CompletableFuture<>();
    resolve(resolution, span, all, deadlineNanos - System.nanoTime(), released);
    return released;
  }

  private void resolve(
      Resolution resolution,
      KeyRange span,
      boolean all,
      long stepNanos,
      CompletableFuture<Integer> released) {
    Futures.onComplete(
        resolveOnce(resolution, span, System.nanoTime() + stepNanos), (response, failure) -> {
          if (failure != null) {
            released.completeExceptionally(failure);
          } else if (all && response.getMore()) {
            resolve(resolution, span, all, stepNanos, released);
          } else {
            released.complete(response.getReleased());
          }
        });
  }

  private CompletableFuture<ResolveLocksResponse> resolveOnce(
      Resolution resolution, KeyRange span, long deadlineNanos) {
    ResolveLocksRequest body =
        ResolveLocksRequest.newBuilder().addResolutions(resolution).build();
    return sender.request(
        RequestKind.RESOLVE_LOCKS,
        span.start(),
        span,
        /* writes= */ false,
        body.getSerializedSize(),
        request -> request.setResolveLocks(body),
        Response.BodyCase.RESOLVE_LOCKS,
        Response::getResolveLocks,
        deadlineNanos);
  }

  @Override
  public CompletableFuture<Waited> await(Wait wait, long deadlineNanos) {
    return awaitRelease(
            wait.range(),
            LockWaitRequest.newBuilder()
                .setPatienceMs((int) wait.maxWaitMillis())
                .setSince(wait.since())
                .setTxnId(wait.self().toByteString())
                .setWrites(wait.mode() != LockMode.READ)
                .setShares(wait.mode() == LockMode.SHARED_UPDATE),
            deadlineNanos)
        .thenApply(RegionLockCalls::waited);
  }

  private static Waited waited(LockWaitResponse response) {
    return new Waited(
        response.getFree(),
        response.getLocksList().stream().map(ForeignLock::of).toList());
  }

  @Override
  public CompletableFuture<Void> giveBack(Bytes key, Bytes self, long deadlineNanos) {
    return awaitRelease(
            KeyRange.single(key),
            LockWaitRequest.newBuilder().setTxnId(self.toByteString()).setOver(true),
            deadlineNanos)
        .thenAccept(response -> {});
  }

  private CompletableFuture<LockWaitResponse> awaitRelease(
      KeyRange range, LockWaitRequest.Builder request, long deadlineNanos) {
    LockWaitRequest body = request.setRange(Wire.range(range)).build();
    return sender.request(
        RequestKind.LOCK_WAIT,
        range.start(),
        range,
        /* writes= */ false,
        body.getSerializedSize(),
        message -> message.setLockWait(body),
        Response.BodyCase.LOCK_WAIT,
        Response::getLockWait,
        deadlineNanos);
  }

  private static boolean isSpanning(Throwable failure) {
    return CallResults.unwrap(failure) instanceof RefusedException refused
        && refused.code() == RefusalCode.SPANS_REGIONS;
  }
}
