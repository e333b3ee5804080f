package io.quorate.client.kv;

import io.quorate.client.AppendResult;
import io.quorate.client.Authorization;
import io.quorate.client.ClientConfig;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberOptions;
import io.quorate.client.NumberResult;
import io.quorate.client.Operation;
import io.quorate.client.OperationKind;
import io.quorate.client.PutOptions;
import io.quorate.client.PutResult;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.RequestOptions;
import io.quorate.client.Timeouts;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.UnavailableException;
import io.quorate.client.WaitingCaller;
import io.quorate.client.call.CallResults;
import io.quorate.client.call.CallbackPool;
import io.quorate.client.call.ComposedOperation;
import io.quorate.client.call.DelegatedTxn;
import io.quorate.client.call.OneRegionFirst;
import io.quorate.client.call.Priority;
import io.quorate.client.call.RangeScan;
import io.quorate.client.call.RegionClient;
import io.quorate.client.call.RegionOperation;
import io.quorate.client.placement.OracleClient;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.ParallelReads;
import io.quorate.client.txn.RegionTxnCalls;
import io.quorate.client.txn.Transaction;
import io.quorate.client.txn.TransactionClient;
import io.quorate.client.wire.Messages;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestKind;
import io.quorate.model.SequentialKeys;
import io.quorate.proto.DeleteRangeRequest;
import io.quorate.proto.GetRequest;
import io.quorate.proto.RefusalCode;
import io.quorate.proto.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Executes each kind of operation over any number of regions, and chooses the thread that completes
 * it. Owned by the client. Thread-safe.
 */
public final class OperationDispatcher {
  /** No key is empty. */
  private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY.next(), Bytes.EMPTY);

  /** One log entry with more keys would hold up its region for too long. */
  private static final int MAX_KEYS_AT_ONCE = 4096;

  /** Lets a read that ends at the deadline report its own cause to the transaction's function. */
  private static final long READ_GRACE_NANOS = Duration.ofMillis(100).toNanos();

  private final RegionClient regions;
  private final RegionTxnCalls txnCalls;
  private final TransactionClient transactions;
  private final OracleClient oracle;
  private final CallbackPool callbacks;
  private final ClientConfig config;

  public OperationDispatcher(
      RegionClient regions,
      RegionTxnCalls txnCalls,
      TransactionClient transactions,
      OracleClient oracle,
      CallbackPool callbacks,
      ClientConfig config) {
    this.regions = regions;
    this.txnCalls = txnCalls;
    this.transactions = transactions;
    this.oracle = oracle;
    this.callbacks = callbacks;
    this.config = config;
  }

  /** Starts an operation. */
  public <R> CompletableFuture<R> execute(Operation<R> operation, RequestOptions options) {
    CompletableFuture<R> result = new Execution(options).start(operation);
    return options.executor().isPresent()
        ? Futures.publish(
            result, callbacks.preferring(options.executor().get()), CallResults::unwrap)
        : result;
  }

  /**
   * One operation in progress. Its future completes on a callback thread, unless its context is
   * inline.
   */
  private final class Execution {
    private final RequestOptions request;
    private final RequestContext context;

    Execution(RequestOptions request) {
      this.request = request;
      this.context = request.context();
    }

    @SuppressWarnings("unchecked") // Each class fixes R.
    <R> CompletableFuture<R> start(Operation<R> operation) {
      CompletableFuture<?> result = switch ((Operation<?>) operation) {
        case Operation.Get get -> get(get);
        case TxnOp.Put put -> put(put);
        case Operation.GetAll get -> published(getAll(get));
        case Operation.TimeToLive query -> published(timeToLive(query.key()));
        case TxnOp.Range read -> published(range(read));
        case Operation.Page page -> published(page(page));
        case Operation.Revision _ -> published(txnCalls.current(deadline()));
        case Operation.PutAll put -> published(putAll(put));
        case TxnOp.Update update -> update(update);
        case Operation.TimedUpdate update -> update(update);
        case TxnOp.Append append -> append(append);
        case TxnOp.Delete delete -> delete(delete);
        case TxnOp.Nested nested -> commit(nested.txn());
        case Operation.Transact<?> function -> published(transact(function));
      };
      return (CompletableFuture<R>) result;
    }

    private <T> CompletableFuture<T> published(CompletableFuture<T> result) {
      return context.inline() ? result : callbacks.publish(result);
    }

    private Duration timeout(Optional<Duration> own) {
      return own.or(request::timeout).map(Timeouts::limited).orElse(config.requestTimeout());
    }

    private long deadline(Optional<Duration> own) {
      return System.nanoTime() + timeout(own).toNanos();
    }

    private long deadline() {
      return deadline(Optional.empty());
    }

    private CompletableFuture<Optional<KeyValue>> get(Operation.Get get) {
      return get.key().isEmpty()
          ? keyMissing()
          : regions.execute(RegionOperation.Get.of(get.key()), deadline(), context);
    }

    private CompletableFuture<Map<Bytes, KeyValue>> getAll(Operation.GetAll get) {
      long deadlineNanos = deadline();
      return txnCalls.current(deadlineNanos).thenCompose(revision -> {
        // The revision is chosen after the call began, so a compaction meanwhile must not fail the
        // reads.
        RangeOptions options =
            RangeOptions.DEFAULT.at(revision).withBelowCompacted().withoutCount();
        return ParallelReads.of(
            get.keys(),
            key -> txnCalls
                .range(KeyRange.single(key), options, /* yields= */ false, deadlineNanos, context)
                .thenApply(found -> found.kvs().stream().findFirst()));
      });
    }

    /**
     * The get resolves the lock of a committed transaction, which the second request would ignore.
     */
    private CompletableFuture<Optional<Duration>> timeToLive(Bytes key) {
      if (key.isEmpty()) {
        return keyMissing();
      }
      long deadlineNanos = deadline();
      return regions
          .execute(RegionOperation.Get.of(key), deadlineNanos)
          .thenCompose(found -> found.filter(kv -> kv.ttlMillis() > 0).isEmpty()
              ? CompletableFuture.completedFuture(Optional.empty())
              : regions.execute(timeToLiveQuery(key), deadlineNanos));
    }

    private CompletableFuture<RangeResult> range(TxnOp.Range read) {
      return new RangeScan(
              regions,
              oracle,
              read.range(),
              read.options(),
              deadline(read.options().timeout()),
              config.scanParallelism(),
              /* respectsLocks= */ true,
              context)
          .run();
    }

    private CompletableFuture<RangeResult> page(Operation.Page page) {
      RangeOptions options = page.options();
      long deadlineNanos = deadline(options.timeout());
      long limit =
          options.limit() == 0 ? config.pageKeys() : Math.min(options.limit(), config.pageKeys());
      return (options.revision() > 0
              ? CompletableFuture.completedFuture(options.revision())
              : txnCalls.current(deadlineNanos))
          .thenCompose(revision -> new PageScan(
                  regions,
                  options.at(revision).withLimit(limit).withoutCount(),
                  request.priority() == Priority.BACKGROUND,
                  deadlineNanos)
              .first(page.range()));
    }

    private CompletableFuture<PutResult> put(TxnOp.Put put) {
      return put.key().isEmpty()
          ? keyMissing()
          : regions.execute(
              new RegionOperation.Put(
                  put.key(), Messages.put(put.key(), put.value(), put.options())),
              deadline(put.options().timeout()),
              context);
    }

    private CompletableFuture<Long> putAll(Operation.PutAll put) {
      PutOptions options = put.options();
      return new BulkPut(regions, put.values(), options.withTimeout(timeout(options.timeout())))
          .run();
    }

    private CompletableFuture<NumberResult> update(TxnOp.Update update) {
      return update(
          new Operation.TimedUpdate(update.key(), update.change(), NumberOptions.DEFAULT));
    }

    private CompletableFuture<NumberResult> update(Operation.TimedUpdate update) {
      return regions.execute(
          new RegionOperation.Update(
              update.key(), Messages.update(update.key(), update.change(), update.options())),
          deadline(),
          context);
    }

    private CompletableFuture<AppendResult> append(TxnOp.Append append) {
      Bytes from = SequentialKeys.of(append.prefix(), regions.newestRevision());
      return regions.execute(
          RegionOperation.Append.from(from, Messages.append(append)), deadline(), context);
    }

    /**
     * Deletes a range by one log entry, by a transaction that locks each key, or by locks on ranges
     * if it is too large for both.
     */
    private CompletableFuture<DeleteResult> delete(TxnOp.Delete delete) {
      long deadlineNanos = deadline(delete.options().timeout());
      KeyRange range = delete.range();
      if (range.isSingle() || !range.overlaps(ALL_KEYS) || delete.options().previous()) {
        return deleteByKeys(delete, 0, deadlineNanos);
      }
      return OneRegionFirst.orElse(
          deleteByKeys(delete, MAX_KEYS_AT_ONCE, deadlineNanos),
          // A lock for each key needs the permission to read the keys, and locks on ranges do not.
          refused -> refused.isTooLarge() || refused.code() == RefusalCode.PERMISSION_DENIED,
          refused -> published(deleteByRanges(delete, deadlineNanos)));
    }

    /** @param maxKeys limit for one log entry; 0 for none */
    private CompletableFuture<DeleteResult> deleteByKeys(
        TxnOp.Delete delete, int maxKeys, long deadlineNanos) {
      DeleteRangeRequest body = Messages.delete(delete.range(), delete.options()).toBuilder()
          .setMaxKeys(maxKeys)
          .build();
      return OneRegionFirst.orElse(
          regions.execute(
              new RegionOperation.Delete(delete.range(), body, context.memory().maxResultBytes()),
              deadlineNanos,
              context),
          () -> published(transactions
              .commit(new Txn(List.of(), List.of(delete), List.of()), deadlineNanos, context)
              .thenApply(result -> (DeleteResult) result.results().get(0))));
    }

    private CompletableFuture<DeleteResult> deleteByRanges(
        TxnOp.Delete delete, long deadlineNanos) {
      return transactions.deleteAll(
          delete.range().intersect(ALL_KEYS), deadlineNanos, context.authorization());
    }

    private CompletableFuture<TxnResult> commit(Txn txn) {
      long deadlineNanos = deadline();
      Supplier<CompletableFuture<TxnResult>> overRegions =
          () -> published(transactions.commit(txn, deadlineNanos, context));
      if (txn.operations().anyMatch(op -> op.kind() == OperationKind.APPEND)) {
        return overRegions.get();
      }
      RegionOperation.Commit commit =
          RegionOperation.Commit.of(txn, context.memory().maxResultBytes());
      if (!commit.writes()) {
        return read(commit, overRegions, deadlineNanos);
      }
      return OneRegionFirst.orElse(
          regions.execute(commit, deadlineNanos, context),
          () -> OneRegionFirst.orElse(
              overRegions.get(),
              refused -> refused.code() == RefusalCode.PERMISSION_DENIED
                  && context.authorization().equals(Authorization.NONE),
              refused -> regions.execute(new DelegatedTxn(commit), deadlineNanos, context)));
    }

    /**
     * A transaction that only reads takes no turn. After a lock conflict it reads at one revision
     * as over several regions, and so passes the locks. It waits only if it is too large for that.
     */
    private CompletableFuture<TxnResult> read(
        RegionOperation.Commit commit,
        Supplier<CompletableFuture<TxnResult>> overRegions,
        long deadlineNanos) {
      return OneRegionFirst.orElse(
          regions.execute(commit.withoutWaiting(), deadlineNanos, context),
          refused ->
              refused.code() == RefusalCode.SPANS_REGIONS || refused.code() == RefusalCode.LOCKED,
          first -> OneRegionFirst.orElse(
              overRegions.get(),
              refused -> first.code() == RefusalCode.LOCKED && refused.isTooLarge(),
              refused -> regions.execute(commit, deadlineNanos, context)));
    }

    private <T> CompletableFuture<Committed<T>> transact(Operation.Transact<T> function) {
      Executor executor = request.executor().map(callbacks::preferring).orElse(callbacks);
      long deadlineNanos = deadline();
      if (executor instanceof WaitingCaller) {
        return transactions.transact(function.body(), executor, deadlineNanos);
      }
      return transactions.transact(
          live -> untilDeadline(
              CompletableFuture.<Transaction>completedFuture(
                      new PublishedTransaction(live, executor))
                  .thenComposeAsync(function.body(), executor),
              deadlineNanos),
          Runnable::run,
          deadlineNanos);
    }

    /** Abandons the function of a transaction that outlasts the deadline or the client. */
    private <T> CompletableFuture<T> untilDeadline(
        CompletableFuture<T> function, long deadlineNanos) {
      CompletableFuture<Void> timer =
          regions.cancellableDelays().pause(deadlineNanos + READ_GRACE_NANOS - System.nanoTime());
      Futures.onComplete(function, (value, failure) -> timer.complete(null));
      return timer.thenCompose(over -> function.isDone()
          ? function
          : CompletableFuture.failedFuture(new UnavailableException(
              "not committed: the function of the transaction did not end before the deadline")));
    }
  }

  private static <T> CompletableFuture<T> keyMissing() {
    return CompletableFuture.failedFuture(
        new RefusedException(RefusalCode.KEY_NOT_PROVIDED, "key is not provided"));
  }

  private static RegionOperation<Optional<Duration>> timeToLiveQuery(Bytes key) {
    return new ComposedOperation<>(
        RequestKind.KEY_TIME_TO_LIVE,
        key,
        /* span= */ null,
        /* writes= */ false,
        /* respectsLocks= */ true,
        key.length(),
        request -> request.setKeyTimeToLive(GetRequest.newBuilder().setKey(key.toByteString())),
        Response.BodyCase.KEY_TIME_TO_LIVE,
        response -> response.getKeyTimeToLive().hasRemainingMs()
            ? Optional.of(Duration.ofMillis(response.getKeyTimeToLive().getRemainingMs()))
            : Optional.empty());
  }
}
