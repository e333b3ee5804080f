package io.quorate.region.serve;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.TxnOp;
import io.quorate.client.UnavailableException;
import io.quorate.client.call.LockConflicts;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.route.Route;
import io.quorate.client.route.RoutingTable;
import io.quorate.client.txn.CommitEvent;
import io.quorate.client.txn.CommitEvents;
import io.quorate.client.txn.CommitRequests;
import io.quorate.client.txn.CommitRequests.Head;
import io.quorate.client.txn.ForeignLock;
import io.quorate.client.txn.KeyLockedException;
import io.quorate.client.txn.KeyWrite;
import io.quorate.client.txn.LockMode;
import io.quorate.client.txn.LockRequests;
import io.quorate.client.txn.LockRequests.Wait;
import io.quorate.client.txn.LockResolver;
import io.quorate.client.txn.Part;
import io.quorate.client.txn.PrimaryState;
import io.quorate.client.txn.Selecting;
import io.quorate.client.txn.TransactionId;
import io.quorate.client.txn.TransactionLimits;
import io.quorate.client.wire.Messages;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.Wire;
import io.quorate.proto.CheckTxnRequest;
import io.quorate.proto.CommitRequest;
import io.quorate.proto.ForgetTxnRequest;
import io.quorate.proto.LockWaitRequest;
import io.quorate.proto.PrewriteRequest;
import io.quorate.proto.RangeRequest;
import io.quorate.proto.Refusal;
import io.quorate.proto.Request;
import io.quorate.proto.Resolution;
import io.quorate.proto.ResolveLocksRequest;
import io.quorate.proto.Response;
import io.quorate.proto.RollbackRequest;
import io.quorate.proto.TxnDelete;
import io.quorate.proto.TxnHeartbeatRequest;
import io.quorate.proto.TxnMutation;
import io.quorate.proto.TxnPut;
import io.quorate.proto.TxnStateResponse;
import io.quorate.region.oracle.OracleState;
import io.quorate.region.oracle.RevisionBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Sends the requests of a client's coordinator and lock resolver over a {@link SimWire}. Owned by
 * one client of a simulation.
 */
final class SimTxnCalls implements CommitRequests, LockRequests, LockConflicts {
  private final SimWire wire;
  private final SimOracle.Port oracle;
  private final SimTimers timers;
  private final long clientId;
  private final LockResolver resolver;
  private long lastTxn;
  private long newestKnown;
  private CompletableFuture<Void> readsDelivered = CompletableFuture.allOf();

  SimTxnCalls(SimWire wire, SimOracle.Port oracle, long clientId) {
    this.wire = wire;
    this.oracle = oracle;
    this.clientId = clientId;
    this.timers = new SimTimers(wire.process());
    this.resolver = new LockResolver(this, TransactionLimits.defaults());
    wire.lockConflicts = this;
  }

  LockResolver resolver() {
    return resolver;
  }

  @Override
  public Bytes newId() {
    return Bytes.wrap(
        ByteBuffer.allocate(16).putLong(clientId).putLong(++lastTxn).array());
  }

  @Override
  public CompletableFuture<Long> current(long deadlineNanos) {
    return onMessage(oracle.current()).thenApply(OracleState::revision);
  }

  /** Simulates a client whose last response had this revision. */
  void setNewestKnown(long revision) {
    newestKnown = revision;
  }

  @Override
  public long newestKnown() {
    return newestKnown;
  }

  @Override
  public CompletableFuture<Long> next(long deadlineNanos) {
    return onMessage(oracle.next(1)).thenApply(RevisionBatch::first);
  }

  /** Holds back range requests until the future completes. */
  void delayReadsUntil(CompletableFuture<Void> delivered) {
    readsDelivered = delivered;
  }

  /** Delays the response while the process is paused. */
  private <T> CompletableFuture<T> onMessage(CompletableFuture<T> response) {
    CompletableFuture<T> received = new CompletableFuture<>();
    Futures.onComplete(
        response,
        (value, failure) -> wire.process().run(() -> {
          if (failure == null) {
            received.complete(value);
          } else {
            received.completeExceptionally(failure);
          }
        }));
    return received;
  }

  /**
   * Reads the complete range at the revision of the options, and then applies the other options
   * here.
   */
  @Override
  public CompletableFuture<RangeResult> range(
      KeyRange range,
      RangeOptions options,
      boolean yields,
      long deadlineNanos,
      RequestContext memory) {
    return readsDelivered
        .thenCompose(sent -> read(new Scan(range, options.revision(), yields)))
        .thenApply(kvs -> Selecting.of(kvs, options, options.revision()));
  }

  /** Range and revision of a read, and whether the read gives way to live locks. */
  private record Scan(KeyRange range, long revision, boolean yields) {
    Scan of(KeyRange piece) {
      return new Scan(piece, revision, yields);
    }
  }

  private CompletableFuture<List<KeyValue>> read(Scan scan) {
    List<CompletableFuture<List<KeyValue>>> all = new ArrayList<>();
    for (KeyRange piece : split(scan.range())) {
      RangeRequest body = RangeRequest.newBuilder()
          .setRange(Wire.range(piece))
          .setRevision(scan.revision())
          .build();
      all.add(wire.execute(new RegionOperation.RangePart(piece, body, !scan.yields()))
          .thenApply(RangeResult::kvs)
          .exceptionallyCompose(failure -> cause(failure) instanceof RefusedException refused
              ? readAgain(scan.of(piece), refused)
              : CompletableFuture.failedFuture(failure)));
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .thenApply(done -> all.stream().flatMap(one -> one.join().stream()).toList());
  }

  private CompletableFuture<List<KeyValue>> readAgain(Scan scan, RefusedException refused) {
    return switch (refused.code()) {
      case SPANS_REGIONS -> read(scan);
      case LOCKED ->
        resolver
            .settle(locks(refused.refusal()), never())
            .thenCompose(stay -> stay.isEmpty()
                ? read(scan)
                : CompletableFuture.failedFuture(new KeyLockedException(stay)));
      default -> CompletableFuture.failedFuture(refused);
    };
  }

  private static List<ForeignLock> locks(Refusal refusal) {
    return refusal.getLocksList().stream().map(ForeignLock::of).toList();
  }

  @Override
  public CompletableFuture<Void> unblockWrite(Refusal refusal, int tries, long deadlineNanos) {
    return resolver.unblockWrite(refusal, tries, never());
  }

  @Override
  public CompletableFuture<List<Bytes>> unblockRead(
      Refusal refusal, long revision, int tries, long deadlineNanos) {
    CompletableFuture<Long> above = revision > 0 || tries == 0
        ? CompletableFuture.completedFuture(revision)
        : current(never()).exceptionally(failure -> 0L);
    return above.thenCompose(known -> resolver.unblockRead(locks(refusal), known, tries, never()));
  }

  /**
   * Returns a deadline far in the future. Deadlines use the real clock, which the simulation
   * ignores.
   */
  static long never() {
    return System.nanoTime() + 3_600_000_000_000L;
  }

  private List<KeyRange> split(KeyRange range) {
    List<KeyRange> pieces = new ArrayList<>();
    Bytes at = range.start();
    while (true) {
      RegionDescriptor owner = wire.owner(at);
      boolean last = KeyRange.compareEnds(range.end(), owner.range().end()) <= 0;
      pieces.add(KeyRange.of(at, last ? range.end() : owner.range().end()));
      if (last) {
        return pieces;
      }
      at = owner.range().end();
    }
  }

  @Override
  public CompletableFuture<List<RoutingTable.Piece>> pieces(KeyRange range, long deadlineNanos) {
    return CompletableFuture.completedFuture(split(range).stream()
        .map(piece -> new RoutingTable.Piece(piece, route(piece.start())))
        .toList());
  }

  private Route route(Bytes key) {
    return Route.of(wire.owner(key), null, 0);
  }

  @Override
  public boolean isClosed() {
    return false;
  }

  @Override
  public CompletableFuture<Void> pause(long nanos) {
    return timers.pause(nanos);
  }

  @Override
  public Executor callbacks() {
    return timers;
  }

  @Override
  public CompletableFuture<CommitEvent> atOnce(Head head, Part part, long deadlineNanos) {
    return event(
        part,
        0,
        wire.request(
            part.key(),
            part.span(),
            false,
            Request.newBuilder().setPrewrite(prewrite(head, part).setAtOnce(true))),
        response -> new CommitEvent.Committed(part.number(), response.getRevision()));
  }

  @Override
  public CompletableFuture<CommitEvent> prewrite(Head head, Part part, long deadlineNanos) {
    PrewriteRequest.Builder body = prewrite(head, part);
    if (part.writes(head.id().primary())) {
      head.spans().forEach(span -> body.addSpans(Wire.range(span)));
    }
    return event(
        part,
        0,
        wire.request(part.key(), part.span(), true, Request.newBuilder().setPrewrite(body)),
        response -> new CommitEvent.Prewritten(part.number()));
  }

  private static PrewriteRequest.Builder prewrite(Head head, Part part) {
    PrewriteRequest.Builder body = PrewriteRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setStartRevision(head.id().start())
        .setPrimary(head.id().primary().toByteString())
        .setTtlMs((int) head.ttlMillis());
    for (KeyWrite write : part.writes()) {
      TxnMutation.Builder mutation = TxnMutation.newBuilder()
          .setKey(write.key().toByteString())
          .setSub(write.sub())
          .setBlind(write.blind())
          .setShared(write.shared());
      if (write.evaluated() instanceof TxnOp.Update update) {
        body.addMutations(mutation.setUpdate(update.change().message()));
        continue;
      }
      Bytes value = write.value();
      body.addMutations(
          value == null
              ? mutation.setDelete(TxnDelete.getDefaultInstance())
              : mutation.setPut(
                  TxnPut.newBuilder().setValue(value.toByteString()).setLease(write.lease())));
    }
    part.reads().forEach(read -> body.addReads(Wire.range(read)));
    return body;
  }

  @Override
  public CompletableFuture<CommitEvent> commitPrimary(
      Head head, Part part, long revision, long deadlineNanos) {
    if (revision == 0) {
      PrewriteRequest.Builder last = prewrite(head, part).setAtOnce(true).setLastAgent(true);
      for (KeyWrite write : part.writes()) {
        if (write.evaluated() instanceof TxnOp.Append append) {
          last.removeMutations(part.writes().indexOf(write));
          last.setAppend(Messages.append(append)).setAppendSub(write.sub());
          last.getAppendBuilder().setFrom(write.key().toByteString());
        }
      }
      head.spans().forEach(span -> last.addSpans(Wire.range(span)));
      return event(
              part,
              0,
              wire.request(part.key(), part.span(), false, Request.newBuilder().setPrewrite(last)),
              response -> new CommitEvent.Committed(part.number(), response.getRevision()))
          .exceptionallyCompose(failure -> cause(failure) instanceof UnavailableException
              ? CompletableFuture.completedFuture(
                  new CommitEvent.Conflicted(part.number(), Bytes.EMPTY, "not executed"))
              : CompletableFuture.failedFuture(failure));
    }
    CommitRequest.Builder body = CommitRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setPrimary(head.id().primary().toByteString())
        .setCommitRevision(revision)
        .addRanges(Wire.range(part.span()));
    for (KeyWrite write : part.writes()) {
      if (write.evaluated() instanceof TxnOp.Append append) {
        body.setAppend(Messages.append(append)).setAppendSub(write.sub());
      }
    }
    return event(
        part,
        revision,
        wire.request(
            head.id().primary(), part.span(), true, Request.newBuilder().setCommit(body)),
        response ->
            new CommitEvent.Committed(part.number(), response.getCommit().getCommitRevision()));
  }

  @Override
  public CompletableFuture<CommitEvent> commit(
      Head head, Part part, long revision, long deadlineNanos) {
    Resolution.Builder resolution = Resolution.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setCommitted(revision)
        .addRanges(Wire.range(part.span()));
    return event(
        part,
        revision,
        wire.request(
            part.span().start(),
            part.span(),
            true,
            Request.newBuilder()
                .setResolveLocks(ResolveLocksRequest.newBuilder().addResolutions(resolution))),
        response -> new CommitEvent.Committed(part.number(), revision));
  }

  @Override
  public CompletableFuture<CommitEvent> rollBack(Head head, Part part, long deadlineNanos) {
    Bytes key = part.writes(head.id().primary()) ? head.id().primary() : part.key();
    RollbackRequest.Builder body = RollbackRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setStartRevision(head.id().start())
        .setKey(key.toByteString())
        .addRanges(Wire.range(part.span()));
    return event(
        part,
        0,
        wire.request(key, part.span(), true, Request.newBuilder().setRollback(body)),
        response -> new CommitEvent.RolledBack(part.number()));
  }

  @Override
  public CompletableFuture<Boolean> sendHeartbeat(Head head, long deadlineNanos) {
    TxnHeartbeatRequest.Builder body = TxnHeartbeatRequest.newBuilder()
        .setTxnId(head.id().id().toByteString())
        .setPrimary(head.id().primary().toByteString())
        .setTtlMs((int) head.ttlMillis());
    return atPrimary(head.id(), Request.newBuilder().setTxnHeartbeat(body))
        .thenApply(response -> !response.getTxnState().hasRolledBack());
  }

  @Override
  public CompletableFuture<PrimaryState> check(
      TransactionId id, long pushAbove, boolean rollBackAbsent, long deadlineNanos) {
    CheckTxnRequest.Builder body = CheckTxnRequest.newBuilder()
        .setTxnId(id.id().toByteString())
        .setStartRevision(id.start())
        .setPrimary(id.primary().toByteString())
        .setPushAbove(pushAbove)
        .setRollBackAbsent(rollBackAbsent);
    return atPrimary(id, Request.newBuilder().setCheckTxn(body))
        .thenApply(response -> state(response.getTxnState()));
  }

  private static PrimaryState state(TxnStateResponse response) {
    List<KeyRange> spans = response.getSpansList().stream().map(Wire::range).toList();
    return switch (response.getStateCase()) {
      case COMMITTED -> new PrimaryState.Committed(response.getCommitted(), spans);
      case ROLLED_BACK -> new PrimaryState.RolledBack(spans);
      case LIVE ->
        new PrimaryState.Live(
            response.getLive().getTtlLeftMs(), response.getLive().getMinCommit(), spans);
      case ABSENT, STATE_NOT_SET -> new PrimaryState.Absent();
    };
  }

  @Override
  public CompletableFuture<Void> forget(TransactionId id, long deadlineNanos) {
    ForgetTxnRequest.Builder body = ForgetTxnRequest.newBuilder()
        .addTxns(ForgetTxnRequest.Decided.newBuilder()
            .setTxnId(id.id().toByteString())
            .setPrimary(id.primary().toByteString()));
    return atPrimary(id, Request.newBuilder().setForgetTxn(body)).thenAccept(done -> {});
  }

  @Override
  public CompletableFuture<Integer> resolve(
      TransactionId id, PrimaryState state, List<KeyRange> ranges, long deadlineNanos) {
    CompletableFuture<Integer> released = CompletableFuture.completedFuture(0);
    for (KeyRange range : ranges) {
      for (KeyRange piece : split(range)) {
        released =
            released.thenCombine(resolvePiece(id, state, piece, deadlineNanos), Integer::sum);
      }
    }
    return released;
  }

  private CompletableFuture<Integer> resolvePiece(
      TransactionId id, PrimaryState state, KeyRange piece, long deadlineNanos) {
    Resolution.Builder resolution =
        Resolution.newBuilder().setTxnId(id.id().toByteString()).addRanges(Wire.range(piece));
    if (state instanceof PrimaryState.Committed committed) {
      resolution.setCommitted(committed.revision());
    } else {
      resolution.setRolledBack(true);
    }
    return wire.request(
            piece.start(),
            piece,
            true,
            Request.newBuilder()
                .setResolveLocks(ResolveLocksRequest.newBuilder().addResolutions(resolution)))
        .thenApply(response -> response.getResolveLocks().getReleased())
        .exceptionallyCompose(failure -> cause(failure) instanceof SimWire.Spanning
            ? resolve(id, state, List.of(piece), deadlineNanos)
            : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletableFuture<Waited> await(Wait wait, long deadlineNanos) {
    LockWaitRequest.Builder body = LockWaitRequest.newBuilder()
        .setRange(Wire.range(wait.range()))
        .setPatienceMs((int) wait.maxWaitMillis())
        .setSince(wait.since())
        .setTxnId(wait.self().toByteString())
        .setWrites(wait.mode() != LockMode.READ)
        .setShares(wait.mode() == LockMode.SHARED_UPDATE);
    return wire.request(
            wait.range().start(), wait.range(), true, Request.newBuilder().setLockWait(body))
        .thenApply(SimTxnCalls::waited);
  }

  private static Waited waited(Response response) {
    return new Waited(
        response.getLockWait().getFree(),
        response.getLockWait().getLocksList().stream().map(ForeignLock::of).toList());
  }

  @Override
  public CompletableFuture<Waited> reserve(Reserve request, long deadlineNanos) {
    return wire.request(
            request.span().start(),
            request.span(),
            true,
            Request.newBuilder().setLockWait(request.message()))
        .thenApply(response -> {
          if (response.hasRefusal()) {
            throw RefusedException.of(response.getRefusal());
          }
          return waited(response);
        });
  }

  @Override
  public CompletableFuture<Void> giveBack(Bytes key, Bytes self, long deadlineNanos) {
    LockWaitRequest.Builder body = LockWaitRequest.newBuilder()
        .setRange(Wire.range(KeyRange.single(key)))
        .setTxnId(self.toByteString())
        .setOver(true);
    return wire.request(key, KeyRange.single(key), true, Request.newBuilder().setLockWait(body))
        .thenAccept(done -> {});
  }

  private CompletableFuture<Response> atPrimary(TransactionId id, Request.Builder request) {
    return wire.request(id.primary(), KeyRange.single(id.primary()), true, request)
        .thenApply(response -> {
          if (response.hasRefusal()) {
            throw new IllegalStateException("refused: " + response.getRefusal());
          }
          return response;
        });
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure : cause;
  }

  private static CompletableFuture<CommitEvent> event(
      Part part,
      long revision,
      CompletableFuture<Response> reply,
      Function<Response, CommitEvent> reading) {
    return reply
        .thenApply(response -> response.hasRefusal()
            ? CommitEvents.of(part.number(), response.getRefusal(), revision)
            : reading.apply(response))
        .exceptionallyCompose(failure -> cause(failure) instanceof SimWire.Spanning
            ? CompletableFuture.completedFuture(new CommitEvent.Moved(part.number(), List.of()))
            : CompletableFuture.failedFuture(failure));
  }

  @Override
  public CompletableFuture<PrimaryState> checkAt(
      TransactionId id, KeyRange lock, long pushAbove, long deadlineNanos) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("not simulated"));
  }

  @Override
  public CompletableFuture<Void> abort(TransactionId id, long deadlineNanos) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("not simulated"));
  }

  @Override
  public CompletableFuture<Integer> resolveInRegion(
      TransactionId id, PrimaryState state, Bytes key, long deadlineNanos) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("not simulated"));
  }
}
