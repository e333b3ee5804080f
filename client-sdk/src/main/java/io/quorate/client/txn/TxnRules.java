package io.quorate.client.txn;

import io.quorate.client.Access;
import io.quorate.client.Compare;
import io.quorate.client.KeyValue;
import io.quorate.client.OperationKind;
import io.quorate.client.PutOptions;
import io.quorate.client.RefusedException;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.NumberChange;
import io.quorate.model.TxnValidation;
import io.quorate.proto.Refusal;
import io.quorate.proto.RefusalCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Validates transactions without data, with etcd's error messages (etcd
 * server/etcdserver/api/v3rpc/key.go, checkTxnRequest and checkIntervals). Pure.
 */
final class TxnRules {
  private TxnRules() {}

  /** Returns the error if the transaction is invalid. */
  static Optional<RefusedException> check(Txn txn, int maxOperations) {
    return new Rules().check(txn, maxOperations);
  }

  /** Returns the number of operations that count against the limit. */
  static int operations(Txn txn) {
    return new Rules().operations(txn);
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

  /** Returns the error if an operation that is no nested transaction is invalid. */
  static Optional<RefusedException> checkOperation(TxnOp op) {
    if (op instanceof TxnOp.Put put) {
      return checkPut(put);
    }
    return op.accesses().stream().map(Access::range).anyMatch(TxnValidation::isKeyMissing)
        ? keyMissing()
        : Optional.empty();
  }

  static Optional<RefusedException> checkPut(TxnOp.Put put) {
    if (put.key().isEmpty()) {
      return keyMissing();
    }
    if (put.options().ignoreValue() && !put.value().isEmpty()) {
      return refusal(RefusalCode.VALUE_PROVIDED, "etcdserver: value is provided");
    }
    if (put.options().keepDeadline() && put.options().lease() != 0) {
      return refusal(RefusalCode.INVALID_ARGUMENT, TxnValidation.DEADLINE_WITH_LEASE);
    }
    if (put.options().ttlMillis() != 0 && put.options().lease() != 0) {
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
        PutOptions.DEFAULT.keepingDeadline(),
        revision);
  }

  /**
   * Returns whether the operation is a put that lets the time to live of its key continue. Such a
   * write needs a read of the key.
   */
  static boolean keepsDeadline(TxnOp operation) {
    return operation instanceof TxnOp.Put put && put.options().keepDeadline();
  }

  /** Returns the version that a put writes at a revision. */
  static KeyValue successor(
      Bytes key, Bytes value, Optional<KeyValue> before, PutOptions options, long revision) {
    KeyValue old = before.orElseGet(() -> new KeyValue(key, Bytes.EMPTY, revision, 0, 0, 0));
    boolean keeps = options.ignoreLease() && before.isPresent();
    return new KeyValue(
        key,
        options.ignoreValue() ? old.value() : value,
        old.createRevision(),
        revision,
        old.version() + 1,
        keeps ? old.lease() : options.lease(),
        keeps ? old.ttlMillis() : options.newKeyTtlMillis());
  }

  private static Optional<RefusedException> keyMissing() {
    return refusal(RefusalCode.KEY_NOT_PROVIDED, "etcdserver: key is not provided");
  }

  private static final class Rules extends TxnValidation<Txn, TxnOp, RefusedException> {
    @Override
    protected List<KeyRange> compared(Txn txn) {
      return txn.compares().stream().map(Compare::range).toList();
    }

    @Override
    protected List<TxnOp> success(Txn txn) {
      return txn.success();
    }

    @Override
    protected List<TxnOp> failure(Txn txn) {
      return txn.failure();
    }

    @Override
    protected Optional<Txn> nested(TxnOp operation) {
      return operation instanceof TxnOp.Nested inner ? Optional.of(inner.txn()) : Optional.empty();
    }

    @Override
    protected Optional<RefusedException> checkOperation(TxnOp operation) {
      return TxnRules.checkOperation(operation);
    }

    @Override
    protected void addWrites(TxnOp operation, Consumer<Bytes> puts, Consumer<KeyRange> deletes) {
      if (operation.kind() == OperationKind.DELETE) {
        operation.ranges(deletes);
      } else if (operation.writes() && operation.kind() != OperationKind.APPEND) {
        operation.ranges(key -> puts.accept(key.start()));
      }
    }

    @Override
    protected RefusedException refusal(RefusalCode code, String message) {
      return TxnRules.refusal(code, message).orElseThrow();
    }
  }
}
