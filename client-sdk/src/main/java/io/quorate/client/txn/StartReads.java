package io.quorate.client.txn;

import io.quorate.client.KeyValue;
import io.quorate.client.RangeOptions;
import io.quorate.client.RangeResult;
import io.quorate.client.RefusedException;
import io.quorate.client.RequestContext;
import io.quorate.client.txn.CommitStep.Conflict;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Protocol;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Reads the state at the start revision of a transaction. Created for one attempt. Thread-safe.
 *
 * @param start the start revision
 * @param maxKeys maximum number of keys in a range whose keys are deleted one by one
 * @param yields returns whether a read ends the attempt at a lock of a live transaction. A
 *     transaction that writes would conflict with that one anyway, and repeated pushes of its
 *     commit revision could prevent it from ever committing
 * @param context receives the size of everything that is read
 */
record StartReads(
    CommitRequests requests,
    long start,
    int maxKeys,
    Predicate<KeyRange> yields,
    long deadlineNanos,
    RequestContext context) {
  /** Returns all keys of a range in key order. Fails if there are too many. */
  CompletableFuture<List<KeyValue>> whole(KeyRange range, boolean values) {
    return atMost(Math.max(maxKeys, Protocol.MAX_KEYS_OF_RANGE), "read", range, values);
  }

  /** Same, for a range whose keys are deleted one by one. */
  CompletableFuture<List<KeyValue>> toDelete(KeyRange range, boolean values) {
    return atMost(maxKeys, "delete", range, values);
  }

  private CompletableFuture<List<KeyValue>> atMost(
      int keys, String verb, KeyRange range, boolean values) {
    RangeOptions options = RangeOptions.DEFAULT.withoutCount().withLimit(keys + 1L);
    return at(range, values ? options : options.withKeysOnly()).thenApply(found -> {
      if (found.kvs().size() > keys) {
        throw TxnRules.tooLarge("quorate: this transaction may " + verb + " at most " + keys
            + " keys of a range; divide the range");
      }
      return found.kvs();
    });
  }

  /** Reads a key without its value at the start revision. */
  CompletableFuture<Optional<KeyValue>> withoutValue(Bytes key) {
    return at(KeyRange.single(key), RangeOptions.DEFAULT.withKeysOnly().withoutCount())
        .thenApply(found -> found.kvs().stream().findFirst());
  }

  /** Reads a range at the start revision. */
  CompletableFuture<RangeResult> at(KeyRange range, RangeOptions options) {
    return requests
        .range(
            range,
            options.at(start).withBelowCompacted(),
            yields.test(range),
            deadlineNanos,
            context)
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(reported(failure)));
  }

  private static Throwable reported(Throwable failure) {
    Throwable cause = Futures.cause(failure);
    if (cause instanceof KeyLockedException conflict) {
      return new ConflictException(
          new Conflict("another transaction writes a key that it reads", conflict.locks()));
    }
    return cause instanceof RefusedException refused && refused.code() == RefusalCode.COMPACTED
        ? new ConflictException(new Conflict("the revision that it reads was compacted", List.of()))
        : failure;
  }

  /** Reads a range at the revision in its options. */
  CompletableFuture<RangeResult> pinned(KeyRange range, RangeOptions options) {
    return options.revision() > start
        ? CompletableFuture.failedFuture(TxnRules.refusal(
                RefusalCode.FUTURE_REVISION,
                "etcdserver: mvcc: required revision is a future revision")
            .orElseThrow())
        : requests.range(range, options, /* yields= */ false, deadlineNanos, context);
  }

  /**
   * Adds the ranges that are needed completely to the state. Returns the results of the other reads
   * by operation.
   */
  CompletableFuture<Map<Integer, RangeResult>> fetch(TxnReads reads, StartState into) {
    List<CompletableFuture<?>> all = new ArrayList<>();
    reads
        .whole()
        .forEach((range, values) ->
            all.add((reads.deletes(range) ? toDelete(range, values) : whole(range, values))
                .thenAccept(kvs -> {
                  synchronized (into) {
                    into.add(kvs, values);
                  }
                })));
    Map<Integer, RangeResult> direct = new HashMap<>();
    for (TxnReads.Direct each : reads.direct()) {
      CompletableFuture<RangeResult> response =
          each.pinned() ? pinned(each.range(), each.options()) : at(each.range(), each.options());
      all.add(response.thenAccept(result -> {
        synchronized (into) {
          direct.put(each.place(), result);
        }
      }));
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenApply(done -> direct);
  }
}
