package io.quorate.client.txn;

import io.quorate.client.Compare;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The branches that a transaction executes. All compares, also nested ones, are evaluated on the
 * state before the transaction. Pure.
 *
 * @param compares evaluated conditions
 * @param succeeded whether all of them hold
 * @param operations operations of the executed branch
 * @param nested paths of the nested transactions among them, in order
 */
record TxnPath(
    List<Compare> compares, boolean succeeded, List<TxnOp> operations, List<TxnPath> nested) {
  static TxnPath of(Txn txn, Predicate<Compare> holds) {
    boolean succeeded = txn.compares().stream().allMatch(holds);
    List<TxnOp> taken = succeeded ? txn.success() : txn.failure();
    List<TxnPath> nested = new ArrayList<>();
    for (TxnOp op : taken) {
      if (op instanceof TxnOp.Nested inner) {
        nested.add(of(inner.txn(), holds));
      }
    }
    return new TxnPath(txn.compares(), succeeded, taken, nested);
  }

  /**
   * Passes every operation that is not a nested transaction to the consumer, in execution order.
   */
  void forEach(Consumer<TxnOp> to) {
    int inner = 0;
    for (TxnOp op : operations) {
      if (op instanceof TxnOp.Nested) {
        nested.get(inner++).forEach(to);
      } else {
        to.accept(op);
      }
    }
  }

  /** Passes every evaluated compare to the consumer. */
  void evaluated(Consumer<Compare> to) {
    compares.forEach(to);
    nested.forEach(inner -> inner.evaluated(to));
  }

  /**
   * Passes every compare of a transaction to the consumer, including those of nested transactions
   * in both branches.
   */
  static void compares(Txn txn, Consumer<Compare> to) {
    txn.compares().forEach(to);
    for (List<TxnOp> branch : List.of(txn.success(), txn.failure())) {
      for (TxnOp op : branch) {
        if (op instanceof TxnOp.Nested inner) {
          compares(inner.txn(), to);
        }
      }
    }
  }
}
