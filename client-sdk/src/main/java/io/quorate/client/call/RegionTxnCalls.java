package io.quorate.client.call;

import io.quorate.auth.TxnSecret;
import io.quorate.client.AnswerMemory;
import io.quorate.client.ClientConfig;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.kv.RangeScan;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.placement.OracleState;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable.Piece;
import io.quorate.client.txn.CommitEvent;
import io.quorate.client.txn.CommitRequests;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.KeyLockedException;
import io.quorate.client.txn.LockRequests;
import io.quorate.client.txn.LockRequests.Wait;
import io.quorate.client.txn.Part;
import io.quorate.client.txn.PrimaryState;
import io.quorate.client.txn.TransactionId;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RequestLimits;
import io.quorate.model.Wire;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.ForgetTxnRequest;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.LockWaitResponse;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Resolution;
import io.quorate.proto.ResolveLocksRequest;
import io.quorate.proto.ResolveLocksResponse;
import io.quorate.proto.Response;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnHeartbeatRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the requests of transactions and lock resolution to regions, and converts their responses. Owned by {@link
 * RegionClient}. Thread-safe.
 */
public final class RegionTxnCalls implements CommitRequests, LockRequests {
  private final RegionClient regions;
  private final OracleClient oracle;
  private final ClientConfig config;
  private final Executor callbacks;
  private final TxnSecret secret = TxnSecret.random();
  private final TxnSender sender;
  private final AtomicLong lastNumber = new AtomicLong();

  RegionTxnCalls(
      RegionClient regions, OracleClient oracle, ClientConfig config, Executor callbacks) {
    this.regions = regions;
    this.oracle = oracle;
    this.config = config;
    this.callbacks = callbacks;
    this.sender = new TxnSender(regions, secret);
  }

  @Override
  public Bytes newId() {
    return secret.id(lastNumber.incrementAndGet());
  }

  @Override
  public CompletableFuture<Long> current(long deadlineNanos) {
    return regions.features().current(deadlineNanos).thenApply(OracleState::revision);
  }

  @Override
  public boolean hasKeyOperations() {
    return regions.features().has(Protocol.KEY_OPERATIONS);
  }

  @Override
  public CompletableFuture<Void> requireLevel(int level, long deadlineNanos) {
    return regions.features().await(level, deadlineNanos);
  }

  @Override
  public CompletableFuture<RequestLimits> limits(RequestLimits needed, long deadlineNanos) {
    return regions.limits().get(needed, deadlineNanos);
  }

  @Override
  public CompletableFuture<Long> next(long deadlineNanos) {
    return regions.bounded(oracle.next(1), deadlineNanos).thenApply(block -> block.first());
  }

  @Override
  public CompletableFuture<RangeResult> range(
      KeyRange range,
      RangeOptions options,
      boolean yields,
      long deadlineNanos,
      AnswerMemory memory) {
    return new RangeScan(
            regions,
            oracle,
            range,
            options,
            deadlineNanos,
            config.scanParallelism(),
            /* respectsLocks= */ !yields,
            memory)
        .run()
        .exceptionallyCompose(
            failure -> CallResults.unwrap(failure) instanceof RefusedException refused
                    && refused.code() == RefusalCode.LOCKED
                ? readAgain(range, options, TxnMessages.locks(refused), deadlineNanos, memory)
                : CompletableFuture.failedFuture(failure));
  }

  /** Resolves the locks of finished transactions and reads again. Fails if a lock belongs to a live transaction. */
  private CompletableFuture<RangeResult> readAgain(
      KeyRange range,
      RangeOptions options,
      List<ForeignLock> locks,
      long deadlineNanos,
      AnswerMemory memory) {
    return regions
        .resolver()
        .settle(locks, deadlineNanos)
        .thenCompose(stay -> stay.isEmpty() && deadlineNanos - System.nanoTime() > 0
            ? range(range, options, /* yields= */ true, deadlineNanos, memory)
            : CompletableFuture.failedFuture(
                new KeyLockedException(stay.isEmpty() ? locks : stay)));
  }

  @Override
  public CompletableFuture<List<Piece>> pieces(KeyRange range, long deadlineNanos) {
    return regions.plan(range, deadlineNanos);
  }

  @Override
  public boolean isClosed() {
    return regions.isClosed();
  }

  @Override
  public CompletableFuture<Void> pause(long nanos) {
    return regions.cancellableDelays().pause(nanos);
  }

  @Override
  public Executor callbacks() {
    return callbacks;
  }

  @Override
  public CompletableFuture<CommitEvent> atOnce(Head head, Part part, long deadlineNanos) {
    PrewriteRequest body = TxnMessages.prewrite(
            head, part, regions.features().has(Protocol.KEPT_LEASES))
        .setAtOnce(true)
        .build();
    return prewrite(part, body, /* writes= */ true, deadlineNanos);
  }

  @Override
  public CompletableFuture<CommitEvent> prewrite(Head head, Part part, long deadlineNanos) {
    PrewriteRequest.Builder body =
        TxnMessages.prewrite(head, part, regions.features().has(Protocol.KEPT_LEASES));
    if (part.writes(head.id().primary())) {
      head.spans().forEach(span -> body.addSpans(Wire.range(span)));
    }
    return prewrite(part, body.build(), /* writes= */ false, deadlineNanos);
  }

  private CompletableFuture<CommitEvent> prewrite(
      Part part, PrewriteRequest body, boolean writes, long deadlineNanos) {
    return events(
        part,
        sender.request(
            OpKind.PREWRITE,
            part.key(),
            part.span(),
            writes,
            body.getSerializedSize(),
            request -> request.setPrewrite(body),
            Response.BodyCase.PREWRITE,
            response -> response.getRevision() > 0 && body.getAtOnce()
                ? new CommitEvent.Committed(part.number(), response.getRevision())
                : new CommitEvent.Prewritten(part.number()),
            deadlineNanos),
        0);
  }

  @Override
  public CompletableFuture<CommitEvent> commitPrimary(
      Head head, Part part, long revision, long deadlineNanos) {
    CommitRequest body = TxnMessages.commit(head, part, revision);
    return events(
        part,
        sender.request(
            OpKind.COMMIT,
            head.id().primary(),
            part.span(),
            /* writes= */ false,
            body.getSerializedSize(),
            request -> request.setCommit(body),
            Response.BodyCase.COMMIT,
            response ->
                new CommitEvent.Committed(part.number(), response.getCommit().getCommitRevision()),
            deadlineNanos),
        revision);
  }

  @Override
  public CompletableFuture<CommitEvent> commit(
      Head head, Part part, long revision, long deadlineNanos) {
    Resolution resolution = Resolution.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setCommitted(revision)
        .addRanges(Wire.range(part.span()))
        .build();
    return events(
        part,
        resolve(resolution, part.span(), /* all= */ true, deadlineNanos)
            .thenApply(released -> new CommitEvent.Committed(part.number(), revision)),
        revision);
  }

  @Override
  public CompletableFuture<CommitEvent> rollBack(Head head, Part part, long deadlineNanos) {
    Bytes key = part.writes(head.id().primary()) ? head.id().primary() : part.key();
    RollbackRequest body = TxnMessages.rollback(head, part, key);
    return events(
        part,
        sender.request(
            OpKind.ROLLBACK,
            key,
            part.span(),
            /* writes= */ false,
            body.getSerializedSize(),
            request -> request.setRollback(body),
            Response.BodyCase.ROLLBACK,
            response -> new CommitEvent.RolledBack(part.number()),
            deadlineNanos),
        0);
  }

  @Override
  public CompletableFuture<Boolean> beat(Head head, long deadlineNanos) {
    TxnHeartbeatRequest body = TxnMessages.heartbeat(head);
    return sender.atPrimary(
        head.id(),
        body.getSerializedSize(),
        request -> request.setTxnHeartbeat(body),
        Response.BodyCase.TXN_STATE,
        response -> !response.getTxnState().hasRolledBack(),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<PrimaryState> check(
      TransactionId id, long pushAbove, boolean rollBackAbsent, long deadlineNanos) {
    CheckTxnRequest body = TxnMessages.check(id, pushAbove, rollBackAbsent);
    return sender.atPrimary(
        id,
        body.getSerializedSize(),
        request -> request.setCheckTxn(body),
        Response.BodyCase.TXN_STATE,
        response -> TxnMessages.state(response.getTxnState()),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<PrimaryState> checkAt(
      TransactionId id, KeyRange lock, long pushAbove, long deadlineNanos) {
    CheckTxnRequest body = TxnMessages.check(id, pushAbove, /* rollBackAbsent= */ false).toBuilder()
        .setMet(Wire.range(lock))
        .build();
    return sender.atPrimary(
        new TransactionId(id.id(), id.start(), lock.start()),
        body.getSerializedSize(),
        request -> request.setCheckTxn(body),
        Response.BodyCase.TXN_STATE,
        response -> TxnMessages.state(response.getTxnState()),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<Integer> resolveInRegion(
      TransactionId id, PrimaryState state, Bytes key, long deadlineNanos) {
    return pieces(KeyRange.single(key), deadlineNanos).thenCompose(pieces -> {
      Route route = pieces.get(0).route();
      return resolve(
          id,
          state,
          List.of(route == null ? KeyRange.single(key) : route.region().range()),
          deadlineNanos);
    });
  }

  @Override
  public CompletableFuture<Boolean> reserve(Reserve request, long deadlineNanos) {
    return turn(request.span(), request.message().toBuilder(), deadlineNanos)
        .thenApply(LockWaitResponse::getFree);
  }

  @Override
  public CompletableFuture<Void> forget(TransactionId id, long deadlineNanos) {
    ForgetTxnRequest body = TxnMessages.forget(id);
    return sender
        .atPrimary(
            id,
            body.getSerializedSize(),
            request -> request.setForgetTxn(body),
            Response.BodyCase.FORGET_TXN,
            response -> true,
            deadlineNanos)
        .thenAccept(done -> {});
  }

  @Override
  public CompletableFuture<Integer> resolve(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    return resolve(resolution(id, state), ranges, /* all= */ false, deadlineNanos);
  }

  @Override
  public CompletableFuture<Integer> resolveAll(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    return resolve(resolution(id, state), ranges, /* all= */ true, deadlineNanos);
  }

  private static Resolution resolution(TransactionId id, PrimaryState state) {
    Resolution.Builder resolution = Resolution.newBuilder().setTxnId(id.id().toByteString());
    if (state instanceof PrimaryState.Committed committed) {
      resolution.setCommitted(committed.revision());
    } else {
      resolution.setRolledBack(true);
    }
    return resolution.build();
  }

  /** Resolves the locks in each region of the ranges. Plans again where a region was split or merged meanwhile. */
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

  /** @param all whether to continue until a deleted range has no key left. Each step has the time of the first one */
  private CompletableFuture<Integer> resolve(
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
    var unused = resolveOnce(resolution, span, System.nanoTime() + stepNanos)
        .whenComplete((response, failure) -> {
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
        OpKind.LOCKS,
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
    return turn(
            wait.range(),
            LockWaitRequest.newBuilder()
                .setPatienceMs((int) wait.patienceMillis())
                .setSince(wait.since())
                .setTxnId(wait.self().toByteString())
                .setWrites(wait.writes()),
            deadlineNanos)
        .thenApply(response -> new Waited(
            response.getFree(),
            response.getLocksList().stream().map(ForeignLock::of).toList()));
  }

  @Override
  public CompletableFuture<Void> giveBack(Bytes key, Bytes self, long deadlineNanos) {
    return turn(
            KeyRange.single(key),
            LockWaitRequest.newBuilder().setTxnId(self.toByteString()).setOver(true),
            deadlineNanos)
        .thenAccept(response -> {});
  }

  private CompletableFuture<LockWaitResponse> turn(
      KeyRange range, LockWaitRequest.Builder request, long deadlineNanos) {
    LockWaitRequest body = request.setRange(Wire.range(range)).build();
    return sender.request(
        OpKind.LOCKS,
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

  /**
   * Converts a refusal by the region to an event.
   *
   * @param revision commit revision of the request; 0 if it was not a commit
   */
  private static CompletableFuture<CommitEvent> events(
      Part part, CompletableFuture<CommitEvent> response, long revision) {
    return response.exceptionallyCompose(failure -> {
      if (!(CallResults.unwrap(failure) instanceof RefusedException refused)) {
        return CompletableFuture.failedFuture(failure);
      }
      return CompletableFuture.completedFuture(TxnMessages.event(part.number(), refused, revision));
    });
  }
}
