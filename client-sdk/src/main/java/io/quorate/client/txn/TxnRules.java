package io.quorate.client.txn;

import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.PutOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.Protocol;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Validates transactions without data, with etcd's error messages (etcd server/etcdserver/api/v3rpc/key.go,
 * checkTxnRequest and checkIntervals). Pure.
 */
final class TxnRules {
  private TxnRules() {}

  /** Returns the error if the transaction is invalid. */
  static Optional<RefusedException> check(Txn txn) {
    Optional<RefusedException> refused = checkTxn(txn, Protocol.MAX_TXN_OPERATIONS);
    if (refused.isPresent()) {
      return refused;
    }
    return Footprint.of(txn.success()).clash || Footprint.of(txn.failure()).clash
        ? refusal(RefusalCode.DUPLICATE_KEY, "etcdserver: duplicate key given in txn request")
        : Optional.empty();
  }

  /** Creates an error with etcd's message. */
  static Optional<RefusedException> refusal(RefusalCode code, String words) {
    return Optional.of(RefusedException.of(
        Refusal.newBuilder().setCode(code).setMessage(words).setTooLarge(false).build()));
  }

  /** Creates the error for a transaction with too many keys or bytes. */
  static RefusedException tooLarge(String words) {
    return RefusedException.of(Refusal.newBuilder()
        .setCode(RefusalCode.INVALID_ARGUMENT)
        .setMessage(words)
        .setTooLarge(true)
        .build());
  }

  /** The size of the largest list at each nesting level reduces the limit for the levels below it. */
  private static Optional<RefusedException> checkTxn(Txn txn, int budget) {
    int largest = Math.max(
        txn.compares().size(), Math.max(txn.success().size(), txn.failure().size()));
    if (largest > budget) {
      return refusal(
          RefusalCode.TOO_MANY_OPERATIONS, "etcdserver: too many operations in txn request");
    }
    for (Compare compare : txn.compares()) {
      if (isMissing(compare.range())) {
        return keyMissing();
      }
    }
    for (List<TxnOp> branch : List.of(txn.success(), txn.failure())) {
      for (TxnOp op : branch) {
        Optional<RefusedException> refused = op instanceof TxnOp.Nested nested
            ? checkTxn(nested.txn(), budget - largest)
            : checkOperation(op);
        if (refused.isPresent()) {
          return refused;
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the error if an operation that is no nested transaction is invalid. */
  static Optional<RefusedException> checkOperation(TxnOp op) {
    if (op instanceof TxnOp.Put put) {
      return checkPut(put);
    }
    boolean missing = (op instanceof TxnOp.Update update && update.key().isEmpty())
        || (op instanceof TxnOp.Range read && isMissing(read.range()))
        || (op instanceof TxnOp.Delete delete && isMissing(delete.range()));
    return missing ? keyMissing() : Optional.empty();
  }

  static Optional<RefusedException> checkPut(TxnOp.Put put) {
    if (put.key().isEmpty()) {
      return keyMissing();
    }
    if (put.options().ignoreValue() && !put.value().isEmpty()) {
      return refusal(RefusalCode.VALUE_PROVIDED, "etcdserver: value is provided");
    }
    if (put.options().ttlMillis() != 0
        && (put.options().ignoreLease() || put.options().lease() != 0)) {
      return refusal(
          RefusalCode.INVALID_ARGUMENT, "quorate: a key has either a lease or a time to live");
    }
    return put.options().ignoreLease() && put.options().lease() != 0
        ? refusal(RefusalCode.LEASE_PROVIDED, "etcdserver: lease is provided")
        : Optional.empty();
  }

  /**
   * Returns the version that an update writes at a revision.
   *
   * @throws RefusedException if the update has no result
   */
  static KeyValue updated(TxnOp.Update update, Optional<KeyValue> before, long revision) {
    long number = update
        .change()
        .applyTo(before.map(KeyValue::value))
        .orElseThrow(() -> RefusedException.of(
            update.change().refusal(update.key(), before.orElseThrow().value())));
    return successor(
        update.key(),
        NumberChange.format(number),
        before,
        PutOptions.DEFAULT.ignoringLease(),
        revision);
  }

  /** Returns the version that a put writes at a revision. */
  static KeyValue successor(
      Bytes key, Bytes value, Optional<KeyValue> before, PutOptions options, long revision) {
    KeyValue old = before.orElseGet(() -> new KeyValue(key, Bytes.EMPTY, revision, 0, 0, 0));
    return new KeyValue(
        key,
        options.ignoreValue() ? old.value() : value,
        old.createRevision(),
        revision,
        old.version() + 1,
        options.ignoreLease() ? old.lease() : options.lease(),
        options.ignoreLease() ? old.ttlMillis() : options.ttlMillis());
  }

  private static boolean isMissing(KeyRange range) {
    return range.start().isEmpty() && range.isSingle();
  }

  private static Optional<RefusedException> keyMissing() {
    return refusal(RefusalCode.KEY_NOT_PROVIDED, "etcdserver: key is not provided");
  }

  /** Keys that are put and ranges that are deleted on one path. Detects keys that are put twice, or put and deleted. */
  private static final class Footprint {
    private final TreeSet<Bytes> puts = new TreeSet<>();
    private final List<KeyRange> deletes = new ArrayList<>();
    private boolean clash;

    static Footprint of(List<TxnOp> operations) {
      Footprint all = new Footprint();
      for (TxnOp op : operations) {
        if (op instanceof TxnOp.Put put) {
          all.clash |= !all.puts.add(put.key()) || all.deletes(put.key());
        } else if (op instanceof TxnOp.Update update) {
          all.clash |= !all.puts.add(update.key()) || all.deletes(update.key());
        } else if (op instanceof TxnOp.Delete delete) {
          all.clash |= all.puts(delete.range());
          all.deletes.add(delete.range());
        } else if (op instanceof TxnOp.Nested nested) {
          all.either(of(nested.txn().success()), of(nested.txn().failure()));
        }
      }
      return all;
    }

    private boolean deletes(Bytes key) {
      return deletes.stream().anyMatch(range -> range.contains(key));
    }

    private boolean puts(KeyRange range) {
      Bytes first = range.isEmpty() ? null : puts.ceiling(range.start());
      return first != null && range.contains(first);
    }

    /**
     * Adds two branches of which only one will run. They may conflict with the operations here, but not with each
     * other.
     */
    private void either(Footprint left, Footprint right) {
      clash |= left.clash || right.clash || clashes(left) || clashes(right);
      puts.addAll(left.puts);
      puts.addAll(right.puts);
      deletes.addAll(left.deletes);
      deletes.addAll(right.deletes);
    }

    private boolean clashes(Footprint other) {
      return other.puts.stream().anyMatch(key -> puts.contains(key) || deletes(key))
          || other.deletes.stream().anyMatch(this::puts);
    }
  }
}
