package io.quorate.client.typed;

import io.quorate.client.AppendResult;
import io.quorate.client.DeleteResult;
import io.quorate.client.KeyValue;
import io.quorate.client.OpResult;
import io.quorate.client.PutResult;
import io.quorate.client.RangeResult;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.client.TxnResult;
import io.quorate.client.watch.WatchEvent;
import io.quorate.client.watch.WatchUpdate;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.List;

/** Translates keys, requests and results between a prefix and the whole keyspace. Pure. */
record KeyPrefix(Bytes prefix) {
  /** An empty key stays empty, so that it is refused as it is without a prefix. */
  Bytes add(Bytes key) {
    return key.isEmpty() ? key : prefix.concat(key);
  }

  KeyRange add(KeyRange range) {
    if (range.isSingle() && range.start().isEmpty()) {
      return range;
    }
    Bytes end = range.isUnbounded() ? KeyRange.prefix(prefix).end() : prefix.concat(range.end());
    return new KeyRange(prefix.concat(range.start()), end);
  }

  Txn add(Txn txn) {
    return new Txn(
        txn.compares().stream()
            .map(compare -> compare.onEvery(add(compare.range())))
            .toList(),
        txn.success().stream().map(this::add).toList(),
        txn.failure().stream().map(this::add).toList());
  }

  TxnOp add(TxnOp op) {
    if (op instanceof TxnOp.Put put) {
      return TxnOp.put(add(put.key()), put.value(), put.options());
    }
    if (op instanceof TxnOp.Update update) {
      return new TxnOp.Update(add(update.key()), update.change());
    }
    if (op instanceof TxnOp.Append append) {
      return new TxnOp.Append(prefix.concat(append.prefix()), append.value(), append.ttlMillis());
    }
    if (op instanceof TxnOp.Range read) {
      return TxnOp.range(add(read.range()), read.options());
    }
    if (op instanceof TxnOp.Delete delete) {
      return TxnOp.delete(add(delete.range()), delete.options());
    }
    return TxnOp.txn(add(((TxnOp.Nested) op).txn()));
  }

  Bytes remove(Bytes key) {
    return key.slice(prefix.length(), key.length());
  }

  KeyValue remove(KeyValue kv) {
    return kv.withKey(remove(kv.key()));
  }

  private List<KeyValue> remove(List<KeyValue> kvs) {
    return kvs.stream().map(this::remove).toList();
  }

  PutResult remove(PutResult put) {
    return new PutResult(put.revision(), put.previous().map(this::remove));
  }

  AppendResult remove(AppendResult append) {
    return new AppendResult(append.revision(), remove(append.key()));
  }

  DeleteResult remove(DeleteResult delete) {
    return new DeleteResult(delete.revision(), delete.deleted(), remove(delete.previous()));
  }

  RangeResult remove(RangeResult range) {
    return new RangeResult(range.revision(), remove(range.kvs()), range.more(), range.count());
  }

  TxnResult remove(TxnResult txn) {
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
    return result instanceof TxnResult txn ? remove(txn) : result;
  }

  WatchUpdate remove(WatchUpdate update) {
    List<WatchEvent> events = update.events().stream()
        .map(event ->
            new WatchEvent(event.type(), remove(event.kv()), event.previous().map(this::remove)))
        .toList();
    return new WatchUpdate(events, update.revision(), update.nextSub());
  }
}
