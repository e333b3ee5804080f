package io.quorate.client.txn;

import io.quorate.api.Internal;
import io.quorate.client.Authorization;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.RangeOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.UnavailableException;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.model.RequestLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Runs transactions on any keys. They are strictly serializable. Owned by the client. Thread-safe.
 * Futures may complete on I/O threads; the client's public methods complete them on callback
 * threads.
 *
 * @hidden
 */
@Internal
/*
 * A transaction that only reads is complete after its reads, which are all at one revision. A transaction in one region
 * is one entry of its log, on the condition that its reads have not changed. All others use a Coordinator.
 */
public final class TransactionClient {
  private static final long RESERVATION_NANOS =
      TimeUnit.MILLISECONDS.toNanos(Protocol.MAX_RESERVATION_MILLIS);
  private static final String TOO_SLOW =
      " ms, and others changed what it had read. A transaction holds off writers for at most "
          + Protocol.MAX_RESERVATION_MILLIS
          + " ms: make the function faster, or read from a snapshot";

  private static final int YIELDING_ATTEMPTS = 4;

  private final CommitRequests requests;
  private final TransactionLimits limits;
  private final LockResolver resolver;
  private final KeyLatches latches = new KeyLatches();
  private final Speculation speculation = new Speculation();
  private final RetryBackoff retryBackoff;
  private final CommitSession.Context context;
  private final Committer committer;
  private final TransactionAdmission admission;

  /**
   * Created by the client.
   *
   * @param settling timeout of each request after the decision
   * @param stepFilter called before each step of a commit over several regions; false ends the
   *     commit there, as if the process had died
   */
  public TransactionClient(
      CommitRequests requests,
      LockResolver resolver,
      TransactionLimits limits,
      Duration settling,
      Predicate<CommitStep> stepFilter) {
    this.requests = requests;
    this.limits = limits;
    this.resolver = resolver;
    this.retryBackoff = new RetryBackoff(requests, resolver, limits, latches);
    this.context = new CommitSession.Context(
        requests, resolver, limits, new Semaphore(limits.background()), settling, stepFilter);
    this.committer = new Committer(context, retryBackoff);
    this.admission = new TransactionAdmission(requests::pause);
  }

  /** Returns the first attempt of a transaction when it may start. */
  private CompletableFuture<Attempt> admit(long deadlineNanos) {
    return admission.enter(deadlineNanos - System.nanoTime()).thenApply(retryBackoff::first);
  }

  /** Same, for a transaction that runs a function of the user. */
  private CompletableFuture<Attempt> admitFunction(long deadlineNanos) {
    return admit(deadlineNanos).thenApply(first -> {
      first.ticket().onFunctionStarted();
      return first;
    });
  }

  /**
   * Runs a function on the state at one revision, and commits its writes if its reads have not
   * changed. Otherwise runs it again. If the function fails, nothing is written.
   *
   * @param body runs on the callback threads, possibly several times
   * @return fails with {@link OutcomeUnknownException}, which contains the transaction id, if the
   *     outcome is unknown
   */
  public <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> body, long deadlineNanos) {
    return transact(body, requests.callbacks(), deadlineNanos);
  }

  /** Same, with the function on an executor. */
  public <T> CompletableFuture<Committed<T>> transact(
      Function<Transaction, CompletableFuture<T>> function, Executor executor, long deadlineNanos) {
    Function<Transaction, CompletableFuture<T>> body = transaction ->
        CompletableFuture.completedFuture(transaction).thenComposeAsync(function, executor);
    return admitFunction(deadlineNanos).thenCompose(first -> attempt(body, first, deadlineNanos));
  }

  /** Runs one attempt, and further ones after conflicts. */
  private <T> CompletableFuture<Committed<T>> attempt(
      Function<Transaction, CompletableFuture<T>> body, Attempt attempt, long deadlineNanos) {
    return begin(attempt, deadlineNanos).thenCompose(transaction -> {
      Attempt started = attempt.at(transaction.start());
      long began = System.nanoTime();
      CompletableFuture<T> function = body.apply(transaction);
      CompletableFuture<Long> took = function.handle((value, failure) -> System.nanoTime() - began);
      return function
          .thenCompose(value -> commit(transaction, started, deadlineNanos)
              .thenApply(revision -> new Committed<>(value, revision, started.number())))
          .exceptionallyCompose(failure -> took.thenCompose(nanos -> nanos > RESERVATION_NANOS
                  && Futures.cause(failure) instanceof ConflictException conflict
              ? retryBackoff
                  .afterSlow(started, conflict, deadlineNanos)
                  .thenCompose(next -> attempt(body, next, deadlineNanos))
                  .exceptionallyCompose(
                      last -> CompletableFuture.failedFuture(tooSlow(last, nanos)))
              : again(
                  started, failure, deadlineNanos, next -> attempt(body, next, deadlineNanos))));
    });
  }

  /** Adds the cause to the failure of a transaction that has run out of time. */
  private static Throwable tooSlow(Throwable failure, long functionNanos) {
    return Futures.cause(failure) instanceof UnavailableException late
            && !late.isClusterReplaced()
            && !String.valueOf(late.getMessage()).contains(TOO_SLOW)
        ? new UnavailableException(late.getMessage() + ". Its function took "
            + TimeUnit.NANOSECONDS.toMillis(functionNanos) + TOO_SLOW)
        : failure;
  }

  private <T> CompletableFuture<T> again(
      Attempt failed,
      Throwable failure,
      long deadlineNanos,
      Function<Attempt, CompletableFuture<T>> next) {
    if (Futures.cause(failure) instanceof ConflictException conflict) {
      return retryBackoff.after(failed, conflict, deadlineNanos).thenCompose(next);
    }
    retryBackoff.end(failed);
    return CompletableFuture.failedFuture(failure);
  }

  /** Returns the maximum number of keys that one transaction may write. */
  public int maxKeys() {
    return limits.maxKeys();
  }

  /** Same as {@link #transact}, with the function on the calling thread. */
  public <T> Committed<T> transact(
      Function<BlockingTransaction, T> body, long deadlineNanos, Waiting waiting) {
    return CallerThreadTransaction.run(
        body, waiting, (function, caller) -> transact(function, caller, deadlineNanos));
  }

  /**
   * A function that still has conflicts after some attempts may only read. Its reads then pass
   * locks like other reads. Those of ranges always do: turns at single keys cannot free a range.
   */
  private CompletableFuture<LiveTransaction> begin(Attempt attempt, long deadlineNanos) {
    boolean yields = attempt.number() <= YIELDING_ATTEMPTS;
    return startRevision(attempt, deadlineNanos)
        .thenApply(start -> new LiveTransaction(
            reads(start, range -> yields && range.isSingle(), deadlineNanos, RequestContext.INLINE),
            key -> yields && attempt.reserved().isEmpty() && latches.isTaken(key, attempt.id())));
  }

  private CompletableFuture<Long> startRevision(Attempt attempt, long deadlineNanos) {
    return endOnFailure(requests.current(deadlineNanos), attempt);
  }

  private CompletableFuture<Long> endOnFailure(CompletableFuture<Long> revision, Attempt attempt) {
    return revision.whenComplete((start, failure) -> {
      if (failure != null) {
        retryBackoff.end(attempt);
      }
    });
  }

  private StartReads reads(
      long start, Predicate<KeyRange> yields, long deadlineNanos, RequestContext context) {
    return new StartReads(requests, start, limits.maxKeys(), yields, deadlineNanos, context);
  }

  private CompletableFuture<Long> commit(
      LiveTransaction transaction, Attempt attempt, long deadlineNanos) {
    attempt.ticket().onFunctionEnded();
    return transaction.finish().thenCompose(work -> {
      if (work.writes().isEmpty()) {
        retryBackoff.end(attempt);
        return CompletableFuture.completedFuture(transaction.start());
      }
      Optional<RefusedException> tooMuch = committer.check(work.writes());
      if (tooMuch.isPresent()) {
        return CompletableFuture.failedFuture(tooMuch.get());
      }
      List<Bytes> rewritten = work.writes().stream()
          .filter(write -> !write.blind())
          .map(KeyWrite::key)
          .toList();
      if (attempt.reserved().isEmpty()
          && rewritten.size() <= RetryBackoff.LATCHES_MAX
          && !latches.tryAcquire(rewritten, attempt.id())) {
        Bytes key = rewritten.stream()
            .filter(each -> latches.isTaken(each, attempt.id()))
            .findFirst()
            .orElse(rewritten.get(0));
        return CompletableFuture.failedFuture(
            new ConflictException(LiveTransaction.latched(key), work.writes()));
      }
      return commitDespiteBlindWrites(attempt, transaction.start(), work, deadlineNanos);
    });
  }

  /**
   * Commits the writes of a function. After a conflict at keys that the function has not read, its
   * result is still valid. Then only the commit is repeated.
   */
  private CompletableFuture<Long> commitDespiteBlindWrites(
      Attempt attempt, long start, LiveTransaction.Work work, long deadlineNanos) {
    return committer
        .commit(
            attempt, start, work.writes(), work.readSet(), CompletableFuture.allOf(), deadlineNanos)
        .thenApply(Committer.Done::revision)
        .exceptionallyCompose(failure -> {
          if (!(Futures.cause(failure) instanceof ConflictException conflict)
              || !concernsOnlyBlindWrites(conflict.conflict(), work)) {
            return CompletableFuture.failedFuture(failure);
          }
          return retryBackoff
              .after(attempt, conflict, deadlineNanos)
              .thenCompose(next -> commitDespiteBlindWrites(next, start, work, deadlineNanos)
                  .whenComplete((revision, again) -> {
                    if (again != null) {
                      retryBackoff.end(next);
                    }
                  }));
        });
  }

  private static boolean concernsOnlyBlindWrites(Conflict conflict, LiveTransaction.Work work) {
    Stream<KeyWrite> blind = work.writes().stream().filter(KeyWrite::blind);
    if (conflict.inTheWay().isEmpty()) {
      return blind.anyMatch(write -> write.key().equals(conflict.contended()));
    }
    ReadSet read = new ReadSet(work.readSet());
    return blind.findAny().isPresent()
        && conflict.inTheWay().stream().noneMatch(lock -> read.overlaps(lock.range()));
  }

  /** Same as {@link #commit(Txn, long, RequestContext)}, without a memory limit. */
  public CompletableFuture<TxnResult> commit(Txn txn, long deadlineNanos) {
    return commit(txn, deadlineNanos, RequestContext.INLINE);
  }

  /**
   * Commits an etcd-style transaction over several regions.
   *
   * @param caller receives the size of everything that is read; if it throws, nothing is written
   */
  public CompletableFuture<TxnResult> commit(Txn txn, long deadlineNanos, RequestContext caller) {
    return requests
        .limits(RequestLimits.forOperations(TxnRules.operations(txn)), deadlineNanos)
        .thenCompose(allowed -> {
          Optional<RefusedException> refused = TxnRules.check(txn, allowed.txnOperations());
          return refused.isPresent()
              ? CompletableFuture.failedFuture(refused.get())
              : admit(deadlineNanos)
                  .thenCompose(first ->
                      firstAttempt(txn, first.with(caller.authorization()), deadlineNanos, caller))
                  .exceptionallyCompose(failure -> mayLockRanges(txn, failure)
                      ? admit(deadlineNanos)
                          .thenCompose(first -> lockingRanges(
                              txn, first.with(caller.authorization()), deadlineNanos, caller))
                      : CompletableFuture.failedFuture(failure));
        });
  }

  private static boolean mayLockRanges(Txn txn, Throwable failure) {
    return Futures.cause(failure) instanceof RefusedException refused
        && refused.isTooLarge()
        && txn.operations()
            .anyMatch(op -> op instanceof TxnOp.Delete delete && !delete.range().isSingle());
  }

  /** Runs a transaction whose deletions are too large for a lock on each key. */
  private CompletableFuture<TxnResult> lockingRanges(
      Txn txn, Attempt attempt, long deadlineNanos, RequestContext caller) {
    return startRevision(attempt, deadlineNanos).thenCompose(start -> {
      Attempt started = attempt.at(start);
      StartReads reads =
          reads(start, _ -> attempt.number() <= YIELDING_ATTEMPTS, deadlineNanos, caller);
      StartState state = new StartState();
      return AttemptPlan.choosePath(txn, reads, state)
          .thenCompose(path -> AttemptPlan.of(path, LargeDeletions.of(path), reads, state))
          .thenCompose(plan -> execute(plan, started, CompletableFuture.allOf()))
          .exceptionallyCompose(failure -> again(
              started,
              failure,
              deadlineNanos,
              next -> lockingRanges(txn, next, deadlineNanos, caller)));
    });
  }

  /**
   * Starts a conditional write at the newest known revision, without waiting for PD
   * (docs/protocols/round-trips.md). PD's revision is requested meanwhile, for the case that its
   * compares fail.
   */
  private CompletableFuture<TxnResult> firstAttempt(
      Txn txn, Attempt attempt, long deadlineNanos, RequestContext caller) {
    long known = requests.newestKnown();
    if (known == 0 || limits.attempts() == 1 || !Speculation.isConditionalWrite(txn)) {
      return attempt(txn, attempt, deadlineNanos, caller);
    }
    CompletableFuture<Long> current = requests.current(deadlineNanos);
    return speculation
        .guess(txn, reads(known, range -> true, deadlineNanos, caller))
        .thenCompose(guess -> {
          if (guess.isEmpty()) {
            return attemptAt(current, txn, attempt, deadlineNanos, caller);
          }
          Attempt started = attempt.at(known);
          return execute(guess.get().plan(), started, guess.get().confirmed())
              .exceptionallyCompose(failure -> again(
                  started,
                  refusalAsConflict(failure),
                  deadlineNanos,
                  next -> attempt(txn, next, deadlineNanos, caller)));
        });
  }

  /** A refusal may concern a branch that the current state would not choose. */
  private static Throwable refusalAsConflict(Throwable failure) {
    return Futures.cause(failure) instanceof RefusedException refused
        ? new ConflictException(new Conflict(String.valueOf(refused.getMessage()), List.of()))
        : failure;
  }

  private CompletableFuture<TxnResult> attempt(
      Txn txn, Attempt attempt, long deadlineNanos, RequestContext caller) {
    return attemptAt(requests.current(deadlineNanos), txn, attempt, deadlineNanos, caller);
  }

  private CompletableFuture<TxnResult> attemptAt(
      CompletableFuture<Long> current,
      Txn txn,
      Attempt attempt,
      long deadlineNanos,
      RequestContext caller) {
    return endOnFailure(current, attempt).thenCompose(start -> {
      Attempt started = attempt.at(start);
      boolean yields = txn.writes() && attempt.number() <= YIELDING_ATTEMPTS;
      return AttemptPlan.of(txn, reads(start, range -> yields, deadlineNanos, caller))
          .thenCompose(plan -> execute(plan, started, CompletableFuture.allOf()))
          .exceptionallyCompose(failure -> again(
              started, failure, deadlineNanos, next -> attempt(txn, next, deadlineNanos, caller)));
    });
  }

  /**
   * Deletes a range of any size at one revision.
   *
   * @param range neither it nor its start may be empty
   */
  public CompletableFuture<DeleteResult> deleteAll(
      KeyRange range, long deadlineNanos, Authorization authorization) {
    return admit(deadlineNanos)
        .thenCompose(first -> deleteAll(range, first.with(authorization), deadlineNanos));
  }

  private CompletableFuture<DeleteResult> deleteAll(
      KeyRange range, Attempt attempt, long deadlineNanos) {
    var all = new RangeDeletion.Ranges(List.of(range), 0, Integer.MAX_VALUE);
    return startRevision(attempt, deadlineNanos)
        .thenCompose(start -> new RangeDeletion(context, Map.of(0, all), deadlineNanos)
            .run(attempt, start, List.of(), List.of())
            .thenApply(done -> {
              retryBackoff.onCommitted(attempt);
              return new DeleteResult(
                  done.commit().revision(), done.deleted().getOrDefault(0, 0L), List.of());
            })
            .exceptionallyCompose(failure -> again(
                attempt.at(start),
                failure,
                deadlineNanos,
                next -> deleteAll(range, next, deadlineNanos))));
  }

  private CompletableFuture<TxnResult> execute(
      AttemptPlan plan, Attempt attempt, CompletableFuture<Void> condition) {
    StartReads reads = plan.reads();
    if (plan.writes().isEmpty() && plan.large().isEmpty()) {
      retryBackoff.end(attempt);
      return CompletableFuture.completedFuture(
          plan.result(reads.start(), TxnRun.Evaluated.NOTHING));
    }
    Optional<RefusedException> tooMuch = committer.check(plan.writes());
    if (tooMuch.isPresent()) {
      return CompletableFuture.failedFuture(tooMuch.get());
    }
    if (!plan.large().isEmpty()) {
      return new RangeDeletion(context, plan.deletions(), reads.deadlineNanos())
          .run(attempt, reads.start(), plan.writes(), plan.readSet())
          .thenCompose(done -> {
            retryBackoff.onCommitted(attempt);
            return readUpdated(done.commit(), reads, plan.writes())
                .thenApply(updated -> plan.result(
                    done.commit().revision(), new TxnRun.Evaluated(updated, done.deleted())));
          });
    }
    List<KeyWrite> writes = plan.writes(key -> committer.isHot(attempt, key));
    return committer
        .commit(attempt, reads.start(), writes, plan.readSet(), condition, reads.deadlineNanos())
        .thenCompose(done -> readUpdated(done, reads, writes)
            .thenApply(
                updated -> plan.result(done.revision(), new TxnRun.Evaluated(updated, Map.of()))));
  }

  /** Reads the numbers that the blind updates of a committed transaction have written. */
  private CompletableFuture<Map<Bytes, KeyValue>> readUpdated(
      Committer.Done done, StartReads reads, List<KeyWrite> writes) {
    RangeOptions options =
        RangeOptions.DEFAULT.at(done.revision()).withBelowCompacted().withoutCount();
    List<Bytes> keys =
        writes.stream().filter(KeyWrite::isBlindUpdate).map(KeyWrite::key).toList();
    return ParallelReads.of(
            keys,
            key -> requests
                .range(
                    KeyRange.single(key),
                    options,
                    /* yields= */ false,
                    reads.deadlineNanos(),
                    RequestContext.INLINE)
                .thenApply(found -> found.kvs().stream().findFirst()))
        .exceptionally(failure -> {
          throw OutcomeUnknownException.of(
              done.id(),
              "the transaction was committed at revision " + done.revision()
                  + ", but its new numbers could not be read: "
                  + Futures.cause(failure).getMessage());
        });
  }

  /**
   * Returns the state of a transaction whose outcome was unknown. Rolls it back if its heartbeats
   * have stopped for longer than its time to live.
   */
  public CompletableFuture<TransactionStatus> status(TransactionId id, long deadlineNanos) {
    return resolver.status(id, deadlineNanos);
  }
}
