package io.quorate.region.serve.call;

import com.google.protobuf.ByteString;
import io.quorate.concurrent.Futures;
import io.quorate.model.KeyRange;
import io.quorate.model.RegionError;
import io.quorate.namespace.InboundCopies;
import io.quorate.proto.Request;
import io.quorate.proto.Response;
import io.quorate.region.command.Command;
import io.quorate.region.command.IdempotencyKey;
import io.quorate.region.command.LoggedCommand;
import io.quorate.region.command.Refusal;
import io.quorate.region.command.Result;
import io.quorate.region.mvcc.RangeQuery;
import io.quorate.region.order.Footprint;
import io.quorate.region.transaction.TxnId;
import io.quorate.region.wire.LeaseMessages;
import io.quorate.region.wire.Responses;
import io.quorate.region.wire.RetryRefusals;
import io.quorate.region.wire.TxnMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One request from admission to response. Owned by the region's mailbox. A range read is owned by
 * its reader thread after it was passed there.
 */
public final class Call {
  /**
   * Size up to which a response needs no reservation, so that large responses do not delay small
   * ones.
   */
  private static final int SMALL_RESPONSE_BYTES = 4 << 10;

  private final RegionRequest request;
  private final Consumer<Response> sink;
  private final long deadline;
  private final Footprint footprint;
  private final @Nullable Command command;
  private final @Nullable RangeQuery query;
  private final IdempotencyKey idempotencyKey;
  private boolean responded;
  private int revisionRetries;
  private @Nullable OutcomeHandler outcomeHandler;

  private Call(
      RegionRequest request,
      Consumer<Response> sink,
      long deadline,
      Footprint footprint,
      @Nullable Command command,
      @Nullable RangeQuery query) {
    this.request = request;
    this.sink = sink;
    this.deadline = deadline;
    this.footprint = footprint;
    this.command = command;
    this.query = query;
    this.idempotencyKey = command == null ? IdempotencyKey.NONE : request.idempotencyKey();
  }

  /** Creates the call of a request that may write. */
  public static Call of(
      RegionRequest request, Consumer<Response> sink, long deadline, Command command) {
    return of(request, sink, deadline, command, KeyRange.ALL);
  }

  /** Creates the call of a write to the region with this range. */
  public static Call of(
      RegionRequest request,
      Consumer<Response> sink,
      long deadline,
      Command command,
      KeyRange region) {
    return new Call(request, sink, deadline, Footprint.in(region, command), command, null);
  }

  /** Creates the call of a range read. */
  public static Call of(
      RegionRequest request, Consumer<Response> sink, long deadline, RangeQuery query) {
    return new Call(request, sink, deadline, Footprint.of(query.range()), null, query);
  }

  /** Creates the call of a get, or of a query about leases or transactions. */
  public static Call of(
      RegionRequest request, Consumer<Response> sink, long deadline, Footprint footprint) {
    return new Call(request, sink, deadline, footprint, null, null);
  }

  /** Responds with an error to a request that was never admitted. */
  public static void reject(RegionRequest request, Consumer<Response> sink, RegionError error) {
    of(request, sink, 0, Footprint.NOTHING).fail(error);
  }

  /** Responds with a refusal to a request that is invalid in every state of the data. */
  public static void reject(RegionRequest request, Consumer<Response> sink, Refusal refusal) {
    of(request, sink, 0, Footprint.NOTHING).refuse(refusal);
  }

  /**
   * Creates a call for a command that goes through the log. Its response becomes the response of
   * this call.
   *
   * @param finish completes the response before it is sent
   */
  public Call as(Command instead, Consumer<Response.Builder> finish) {
    return of(
        request,
        response -> {
          Response.Builder reply = response.toBuilder();
          finish.accept(reply);
          respond(reply);
        },
        deadline,
        instead);
  }

  public RegionRequest request() {
    return request;
  }

  /** Notes the end of a stage, for the slow log. */
  public void reached(StageTimes.Stage stage, long now) {
    request.reached(stage, now);
  }

  /** Returns the W3C traceparent of each call that its client traces. */
  public static List<String> traces(List<Call> calls) {
    List<String> traces = List.of();
    for (Call call : calls) {
      String trace = call.request.message().getTrace();
      if (!trace.isEmpty()) {
        traces = traces.isEmpty() ? new ArrayList<>() : traces;
        traces.add(trace);
      }
    }
    return traces;
  }

  /** Returns the idempotency key of the write. */
  public IdempotencyKey idempotencyKey() {
    return idempotencyKey;
  }

  /** Returns all keys and ranges that the request names. */
  public Footprint footprint() {
    return footprint;
  }

  /** Returns the command of a request that may write. */
  public Command command() {
    if (command == null) {
      throw new IllegalStateException("reads must not use the write path");
    }
    return command;
  }

  public boolean isGet() {
    return command == null && query == null;
  }

  public boolean isRange() {
    return query != null;
  }

  /**
   * Returns whether the read may be served below the compacted revision. The GC safe point still
   * applies.
   */
  public boolean mayReadBelowCompacted() {
    return query != null && request.message().getRange().getBelowCompacted();
  }

  /** Returns whether the client of a range read continues after a result that ends early. */
  public boolean acceptsPages() {
    return !query().isSorted()
        || (query().isReverse() && request.message().getRange().getReversePages());
  }

  /** Returns the query of a range read. */
  public RangeQuery query() {
    if (query == null) {
      throw new IllegalStateException("not a range read");
    }
    return query;
  }

  /** Returns the version in the region epoch that the request names. */
  long epochVersion() {
    return request.message().getEpoch().getVersion();
  }

  /**
   * Returns whether the deadline has passed.
   *
   * @param now time on the host's clock
   */
  public boolean isPast(long now) {
    return now - deadline >= 0;
  }

  /** Fails a read whose deadline has passed, and returns whether it has. */
  public boolean expireRead(long now) {
    boolean late = isPast(now);
    if (late && !hasResponded()) {
      fail(new RegionError.DeadlineExceeded("the read did not finish before the deadline"));
    }
    return late;
  }

  /**
   * Reserves memory for a response of this size, if it is free now. Otherwise the caller must drop
   * what it has read.
   */
  public boolean tryHold(long bytes) {
    return bytes <= SMALL_RESPONSE_BYTES || request.memory().tryHold(bytes);
  }

  /** Like {@link #tryHold(long)}. Returns false for a result that is not read yet. */
  public boolean tryHold(Result result) {
    return !(result instanceof Result.Deferred) && tryHold(result.heapBytes());
  }

  /** Returns whether the store and the sender have enough memory for a response of this size. */
  public boolean canHold(long bytes) {
    return bytes <= maxResultBytes();
  }

  public long maxResultBytes() {
    long ofSender = request.message().getMaxResultBytes();
    return Math.min(request.memory().largest(), ofSender > 0 ? ofSender : Long.MAX_VALUE);
  }

  /**
   * Waits until the deadline for the memory of a response.
   *
   * @param next runs on the mailbox when the memory is held
   * @param failed receives the reason otherwise, on the mailbox
   */
  public void awaitMemory(
      RegionContext context, long bytes, Runnable next, Consumer<String> failed) {
    Futures.onComplete(
        request.memory().await(bytes, Duration.ofNanos(Math.max(0, deadline - context.now()))),
        (granted, failure) -> context.post(
            failure == null
                ? next
                : () -> failed.accept(String.valueOf(Futures.cause(failure).getMessage()))));
  }

  public boolean hasResponded() {
    return responded;
  }

  /** Counts one more assignment of a new revision, and returns their number. */
  public int countRevisionRetry() {
    return ++revisionRetries;
  }

  /**
   * Returns the handler that receives the outcome before the response is sent; null if there is
   * none.
   */
  @Nullable
  public OutcomeHandler outcomeHandler() {
    return outcomeHandler;
  }

  public void onOutcome(OutcomeHandler handler) {
    outcomeHandler = handler;
  }

  /** Returns whether the request is a query about leases. */
  public boolean isAboutLeases() {
    return command == null && LeaseMessages.isQuery(request.message());
  }

  /** Returns whether the request is a query about transactions. */
  public boolean isAboutTxns() {
    return command == null && TxnMessages.isQuery(request.message());
  }

  /** Returns the transactions whose locks do not block this request. */
  public List<TxnId> pastTxns() {
    List<ByteString> ids = request.message().getPastTxnsList();
    return ids.isEmpty() ? List.of() : ids.stream().map(TxnMessages::id).toList();
  }

  public int bytes() {
    return request.message().getSerializedSize();
  }

  /**
   * Sends the response. Later responses of the same call are dropped: the caller has already acted
   * on the first one.
   */
  public void respond(Response.Builder response) {
    if (!responded) {
      responded = true;
      sink.accept(response.setRequestId(request.message().getRequestId()).build());
    }
  }

  /** Refuses the request without a decision of the log; see {@link RetryRefusals}. */
  public void refuse(Refusal refusal) {
    respond(Responses.of(refusal));
  }

  /**
   * Fails a write that was permitted by older users and roles than those that PD had when it
   * assigned the revisions.
   */
  public void requirePermittedBy(long authRevision) {
    Request message = request.message();
    if (message.hasAuthRevision()
        && message.getAuthRevision() < authRevision
        && LoggedCommand.needsRevision(command())) {
      respond(Responses.of(new RegionError.ServerBusy(0, "users or roles have changed; retry"))
          .setAuthChanged(true));
    }
  }

  /** Refuses a write of a restore or migration that had ended when PD assigned the revisions. */
  public void requireCurrentRun(LongPredicate isCurrent) {
    long run = request.message().getCopyRun();
    if (run != InboundCopies.NO_RUN
        && !hasResponded()
        && LoggedCommand.needsRevision(command())
        && !isCurrent.test(run)) {
      refuse(Refusal.invalid(InboundCopies.SUPERSEDED));
    }
  }

  /**
   * Responds to a write whose idempotency key has expired. This attempt was not applied. For a
   * retry, the outcome of the first attempt is no longer known.
   */
  void forgotten(RegionError notNow, long newest) {
    if (idempotencyKey.repeated()) {
      fail(new RegionError.Indeterminate(
          "the idempotency key has expired, the outcome of the first attempt is unknown"));
    } else {
      respond(Responses.of(notNow).setRevision(newest));
    }
  }

  public void fail(RegionError error) {
    respond(Responses.of(error));
  }
}
