package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.txn.Committed;
import io.quorate.client.txn.Transaction;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A request that a {@link KvClient} executes. The operations that can also be part of a transaction
 * are in {@link TxnOp}. Immutable.
 *
 * <p>Although the type is sealed, later releases may add operations. A switch over it needs a
 * default, and a wrapper must pass on the operations that it does not know.
 *
 * @param <R> type of the result
 */
@Api
public sealed interface Operation<R> extends OperationProperties
    permits TxnOp.Put,
        TxnOp.Update,
        TxnOp.Append,
        TxnOp.Range,
        TxnOp.Delete,
        TxnOp.Nested,
        Operation.Get,
        Operation.GetAll,
        Operation.TimeToLive,
        Operation.Page,
        Operation.Revision,
        Operation.PutAll,
        Operation.TimedUpdate,
        Operation.Transact {
  /** Reads the newest version of a key. */
  record Get(Bytes key) implements Operation<Optional<KeyValue>> {
    @Override
    public OperationKind kind() {
      return OperationKind.GET;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.read(KeyRange.single(key)));
    }

    @Override
    public boolean writes() {
      return false;
    }

    @Override
    public long sizeBytes() {
      return key.length();
    }
  }

  /** Reads keys at one revision. */
  record GetAll(List<Bytes> keys) implements Operation<Map<Bytes, KeyValue>> {
    public GetAll {
      keys = List.copyOf(keys);
    }

    @Override
    public OperationKind kind() {
      return OperationKind.GET_ALL;
    }

    @Override
    public List<Access> accesses() {
      return keys.stream().map(key -> Access.read(KeyRange.single(key))).toList();
    }

    @Override
    public boolean writes() {
      return false;
    }

    @Override
    public long sizeBytes() {
      return keys.stream().mapToLong(Bytes::length).sum();
    }
  }

  /** Returns the remaining time to live of a key. */
  record TimeToLive(Bytes key) implements Operation<Optional<Duration>> {
    @Override
    public OperationKind kind() {
      return OperationKind.TIME_TO_LIVE;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.read(KeyRange.single(key)));
    }

    @Override
    public boolean writes() {
      return false;
    }

    @Override
    public long sizeBytes() {
      return key.length();
    }
  }

  /**
   * Reads the first keys of a range in ascending or descending key order, as many as one response
   * holds. The result is empty only if the range is, and has no count. {@link RangeResult#more}
   * says whether further keys may follow.
   */
  record Page(KeyRange range, RangeOptions options) implements Operation<RangeResult> {
    public Page {
      if (options.target() != SortTarget.KEY || options.countOnly()) {
        throw new IllegalArgumentException("paged reads need key order and must include keys");
      }
    }

    @Override
    public OperationKind kind() {
      return OperationKind.PAGE;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.read(range));
    }

    @Override
    public boolean writes() {
      return false;
    }

    @Override
    public long sizeBytes() {
      return (long) range.start().length() + range.end().length();
    }
  }

  /** Returns the current revision: it is at least that of every acknowledged write. */
  record Revision() implements Operation<Long> {
    @Override
    public OperationKind kind() {
      return OperationKind.REVISION;
    }

    @Override
    public List<Access> accesses() {
      return List.of();
    }

    @Override
    public boolean writes() {
      return false;
    }

    @Override
    public long sizeBytes() {
      return 0;
    }
  }

  /** Puts keys, not atomically, and returns the greatest revision. */
  record PutAll(Map<Bytes, Bytes> values, PutOptions options) implements Operation<Long> {
    public PutAll {
      values = Collections.unmodifiableMap(new HashMap<>(values));
    }

    @Override
    public OperationKind kind() {
      return OperationKind.PUT_ALL;
    }

    @Override
    public List<Access> accesses() {
      return values.keySet().stream()
          .map(key -> Access.write(KeyRange.single(key), options.previous()))
          .toList();
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public long sizeBytes() {
      return values.entrySet().stream()
          .mapToLong(entry -> (long) entry.getKey().length() + entry.getValue().length())
          .sum();
    }
  }

  /** Changes the number at a key, with options for its deadline. */
  record TimedUpdate(Bytes key, NumberChange change, NumberOptions options)
      implements Operation<NumberResult> {
    @Override
    public OperationKind kind() {
      return OperationKind.TIMED_UPDATE;
    }

    @Override
    public List<Access> accesses() {
      return List.of(Access.write(KeyRange.single(key), /* alsoReads= */ true));
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public long sizeBytes() {
      return key.length();
    }
  }

  /** Runs a function as a transaction, see {@link KvClient#transact(Function, Duration)}. */
  record Transact<T>(Function<Transaction, CompletableFuture<T>> body)
      implements Operation<Committed<T>> {
    @Override
    public OperationKind kind() {
      return OperationKind.TRANSACT;
    }

    @Override
    public List<Access> accesses() {
      return List.of();
    }

    @Override
    public boolean writes() {
      return true;
    }

    @Override
    public long sizeBytes() {
      return 0;
    }
  }
}
