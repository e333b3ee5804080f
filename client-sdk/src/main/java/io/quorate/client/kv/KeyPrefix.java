package io.quorate.client.kv;

import io.quorate.client.AppendResult;
import io.quorate.client.Compare;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.NumberResult;
import io.quorate.client.OpResult;
import io.quorate.client.Operation;
import io.quorate.client.OperationProperties;
import io.quorate.client.PutResult;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Translates keys, requests and results between a prefix and the whole keyspace. Pure. */
public record KeyPrefix(Bytes prefix) {
  /** An empty key stays empty, so that it is refused as it is without a prefix. */
  public Bytes add(Bytes key) {
    return key.isEmpty() ? key : prefix.concat(key);
  }

  public KeyRange add(KeyRange range) {
    if (range.isSingle() && range.start().isEmpty()) {
      return range;
    }
    Bytes end = range.isUnbounded() ? KeyRange.prefix(prefix).end() : prefix.concat(range.end());
    return new KeyRange(prefix.concat(range.start()), end);
  }

  Compare add(Compare compare) {
    return compare.onEvery(add(compare.range()));
  }

  private Txn add(Txn txn) {
    return new Txn(
        txn.compares().stream().map(this::add).toList(),
        txn.success().stream().map(this::addInTxn).toList(),
        txn.failure().stream().map(this::addInTxn).toList());
  }

  TxnOp addInTxn(TxnOp operation) {
    return (TxnOp) addToAny(operation);
  }

  /** Returns the same operation on the keys with the prefix. */
  @SuppressWarnings("unchecked") // The result has the class of the argument.
  public <R> Operation<R> add(Operation<R> operation) {
    return (Operation<R>) addToAny(operation);
  }

  private Operation<?> addToAny(OperationProperties operation) {
    return switch (operation) {
      case Operation.Get get -> new Operation.Get(add(get.key()));
      case TxnOp.Put put -> new TxnOp.Put(add(put.key()), put.value(), put.options());
      case Operation.GetAll get ->
        new Operation.GetAll(get.keys().stream().map(this::add).toList());
      case Operation.TimeToLive query -> new Operation.TimeToLive(add(query.key()));
      case TxnOp.Range read -> new TxnOp.Range(add(read.range()), read.options());
      case Operation.Page page -> new Operation.Page(add(page.range()), page.options());
      case Operation.Revision revision -> revision;
      case Operation.PutAll put -> {
        Map<Bytes, Bytes> values = new HashMap<>();
        put.values().forEach((key, value) -> values.put(add(key), value));
        yield new Operation.PutAll(values, put.options());
      }
      case TxnOp.Update update -> new TxnOp.Update(add(update.key()), update.change());
      case Operation.TimedUpdate update ->
        new Operation.TimedUpdate(add(update.key()), update.change(), update.options());
      case TxnOp.Append append ->
        new TxnOp.Append(prefix.concat(append.prefix()), append.value(), append.ttlMillis());
      case TxnOp.Delete delete -> new TxnOp.Delete(add(delete.range()), delete.options());
      case TxnOp.Nested nested -> new TxnOp.Nested(add(nested.txn()));
      case Operation.Transact<?> function -> addToFunction(function);
    };
  }

  private <T> Operation.Transact<T> addToFunction(Operation.Transact<T> function) {
    return new Operation.Transact<>(
        whole -> function.body().apply(new PrefixTransaction(whole, this)));
  }

  /** Returns the result of an operation without the prefix. */
  @SuppressWarnings("unchecked") // Each kind has one type of result.
  public <R> R remove(Operation<R> operation, R result) {
    Object own = switch (operation.kind()) {
      case GET -> ((Optional<KeyValue>) result).map(this::remove);
      case GET_ALL -> remove((Map<Bytes, KeyValue>) result);
      case RANGE, PAGE, PUT, APPEND, DELETE, TXN -> removeInResult((OpResult) result);
      case TIME_TO_LIVE, REVISION, PUT_ALL, UPDATE, TIMED_UPDATE, TRANSACT -> result;
    };
    return (R) own;
  }

  public Bytes remove(Bytes key) {
    return key.slice(prefix.length(), key.length());
  }

  KeyValue remove(KeyValue kv) {
    return kv.withKey(remove(kv.key()));
  }

  Map<Bytes, KeyValue> remove(Map<Bytes, KeyValue> kvs) {
    Map<Bytes, KeyValue> found = new LinkedHashMap<>();
    kvs.forEach((key, kv) -> found.put(remove(key), remove(kv)));
    return Collections.unmodifiableMap(found);
  }

  private List<KeyValue> remove(List<KeyValue> kvs) {
    return kvs.stream().map(this::remove).toList();
  }

  private PutResult remove(PutResult put) {
    return new PutResult(put.revision(), put.previous().map(this::remove));
  }

  private AppendResult remove(AppendResult append) {
    return new AppendResult(append.revision(), remove(append.key()));
  }

  private DeleteResult remove(DeleteResult delete) {
    return new DeleteResult(delete.revision(), delete.deleted(), remove(delete.previous()));
  }

  RangeResult remove(RangeResult range) {
    return new RangeResult(range.revision(), remove(range.kvs()), range.more(), range.count());
  }

  private TxnResult remove(TxnResult txn) {
    return new TxnResult(
        txn.revision(),
        txn.succeeded(),
        txn.results().stream().map(this::removeInResult).toList());
  }

  private OpResult removeInResult(OpResult result) {
    if (result instanceof PutResult put) {
      return remove(put);
    }
    if (result instanceof AppendResult append) {
      return remove(append);
    }
    if (result instanceof DeleteResult delete) {
      return remove(delete);
    }
    if (result instanceof RangeResult range) {
      return remove(range);
    }
    return result instanceof TxnResult txn ? remove(txn) : (NumberResult) result;
  }

  public WatchUpdate remove(WatchUpdate update) {
    List<WatchEvent> events = update.events().stream()
        .map(event ->
            new WatchEvent(event.type(), remove(event.kv()), event.previous().map(this::remove)))
        .toList();
    return new WatchUpdate(events, update.revision(), update.nextSub());
  }
}
