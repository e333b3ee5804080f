package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.auth.TxnSecret;
import io.quorate.client.Authorization;
import io.quorate.client.ClientConfig;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.UnavailableException;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.RangeScan;
import io.quorate.client.call.RegionClient;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.placement.OracleState;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable.Piece;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.model.RequestLimits;
import io.quorate.model.Wire;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Resolution;
import io.quorate.proto.Response;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnHeartbeatRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends the requests of transactions to regions, and converts their responses. Owned by a client.
 * Thread-safe.
 *
 * @hidden
 */
@Internal
public final class RegionTxnCalls implements CommitRequests {
  private final RegionClient regions;
  private final OracleClient oracle;
  private final ClientConfig config;
  private final Executor callbacks;
  private final StepSender sender;
  private final RegionLockCalls locks;
  private final AtomicLong lastNumber;
  private final RecordDeletions records;

  public RegionTxnCalls(
      RegionClient regions, OracleClient oracle, ClientConfig config, Executor callbacks) {
    this.regions = regions;
    this.oracle = oracle;
    this.config = config;
    this.callbacks = callbacks;
    this.lastNumber = new AtomicLong();
    this.sender = new StepSender(regions, TxnSecret.random(), RequestContext.INLINE);
    this.locks = new RegionLockCalls(regions, oracle, sender, config.transactions());
    this.records = new RecordDeletions(
        ids -> Futures.ignore(locks.forget(ids, regions.deadlineNanos(Optional.empty()))),
        regions.cancellableDelays()::pause);
  }

  private RegionTxnCalls(RegionTxnCalls shared, Authorization authorization) {
    this.regions = shared.regions;
    this.oracle = shared.oracle;
    this.config = shared.config;
    this.callbacks = shared.callbacks;
    this.sender = new StepSender(
        regions, shared.sender.secret(), RequestContext.INLINE.withAuthorization(authorization));
    this.locks = shared.locks;
    this.lastNumber = shared.lastNumber;
    this.records = shared.records;
  }

  /** Returns the requests about the locks of other transactions. */
  public RegionLockCalls locks() {
    return locks;
  }

  @Override
  public Bytes newId() {
    return sender.secret().id(lastNumber.incrementAndGet());
  }

  @Override
  public CompletableFuture<Long> current(long deadlineNanos) {
    return regions.bounded(oracle.current(), deadlineNanos).thenApply(OracleState::revision);
  }

  @Override
  public long newestKnown() {
    return Math.max(regions.newestRevision(), oracle.newestKnown().revision());
  }

  @Override
  public CommitRequests with(Authorization authorization) {
    return authorization.equals(Authorization.NONE)
        ? this
        : new RegionTxnCalls(this, authorization);
  }

  @Override
  public long authRevision() {
    return sender.caller().authorization().equals(Authorization.NONE)
        ? oracle.newestKnown().authRevision()
        : 0;
  }

  @Override
  public CompletableFuture<Void> confirmAuthorization() {
    return sender.caller().authorization().confirm(oracle.newestKnown().authRevision());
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
      RequestContext context) {
    return new RangeScan(
            regions,
            oracle,
            range,
            options,
            deadlineNanos,
            config.scanParallelism(),
            /* respectsLocks= */ !yields,
            context)
        .run()
        .exceptionallyCompose(
            failure -> CallResults.unwrap(failure) instanceof RefusedException refused
                    && refused.code() == RefusalCode.LOCKED
                ? readAgain(
                    range, options, TxnMessages.locks(refused.refusal()), deadlineNanos, context)
                : CompletableFuture.failedFuture(failure));
  }

  /**
   * Resolves the locks of finished transactions and reads again. Fails if a lock belongs to a live
   * transaction.
   */
  private CompletableFuture<RangeResult> readAgain(
      KeyRange range,
      RangeOptions options,
      List<ForeignLock> locks,
      long deadlineNanos,
      RequestContext context) {
    return locks()
        .resolver()
        .settle(locks, deadlineNanos)
        .thenCompose(stay -> stay.isEmpty() && deadlineNanos - System.nanoTime() > 0
            ? range(range, options, /* yields= */ true, deadlineNanos, context)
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
    PrewriteRequest body = TxnMessages.prewrite(head, part).setAtOnce(true).build();
    return prewrite(part, body, /* writes= */ true, deadlineNanos);
  }

  @Override
  public CompletableFuture<CommitEvent> prewrite(Head head, Part part, long deadlineNanos) {
    PrewriteRequest.Builder body = TxnMessages.prewrite(head, part);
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
            RequestKind.PREWRITE,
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
    if (revision == 0) {
      return commitLastAgent(head, part, deadlineNanos);
    }
    CommitRequest body = TxnMessages.commit(head, part, revision);
    return events(
        part,
        sender.request(
            RequestKind.COMMIT,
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

  private CompletableFuture<CommitEvent> commitLastAgent(Head head, Part part, long deadlineNanos) {
    PrewriteRequest body = TxnMessages.lastAgent(head, part);
    return prewrite(part, body, /* writes= */ true, deadlineNanos)
        .exceptionallyCompose(
            failure -> CallResults.unwrap(failure) instanceof UnavailableException notDone
                ? CompletableFuture.completedFuture(new CommitEvent.Conflicted(
                    part.number(), Bytes.EMPTY, String.valueOf(notDone.getMessage())))
                : CompletableFuture.failedFuture(failure));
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
        locks
            .resolve(resolution, part.span(), /* all= */ true, deadlineNanos)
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
            RequestKind.ROLLBACK,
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
  public CompletableFuture<Boolean> sendHeartbeat(Head head, long deadlineNanos) {
    TxnHeartbeatRequest body = TxnMessages.heartbeat(head);
    return sender.atPrimary(
        RequestKind.TXN_HEARTBEAT,
        head.id(),
        body.getSerializedSize(),
        request -> request.setTxnHeartbeat(body),
        Response.BodyCase.TXN_STATE,
        response -> !response.getTxnState().hasRolledBack(),
        deadlineNanos);
  }

  @Override
  public CompletableFuture<Void> forget(TransactionId id, long deadlineNanos) {
    return pieces(KeyRange.single(id.primary()), deadlineNanos).thenCompose(pieces -> {
      Route route = pieces.getFirst().route();
      if (route == null) {
        return locks.forget(id, deadlineNanos);
      }
      records.add(route.region().id(), id);
      return CompletableFuture.allOf();
    });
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
