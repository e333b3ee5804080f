package io.quorate.gateway.kv;

import io.quorate.client.DeleteOptions;
import io.quorate.client.PutOptions;
import io.quorate.client.Txn;
import io.quorate.client.TxnOp;
import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Separates the large reads from a transaction. The transaction runs without them, and they are
 * read afterwards from the state before it or after it. Pure.
 */
final class TxnSplit {
  private TxnSplit() {}

  /** Returns whether an operation returns any number of keys. */
  static boolean returnsMany(TxnOp op) {
    return op instanceof TxnOp.Range read
        ? isMany(read.range()) && !read.options().countOnly()
        : op instanceof TxnOp.Delete delete
            && isMany(delete.range())
            && delete.options().previous();
  }

  private static boolean isMany(KeyRange range) {
    return !range.isSingle() && !range.isEmpty();
  }

  /** Returns whether an operation returns stored keys or values. */
  static boolean returnsAny(TxnOp op) {
    if (op instanceof TxnOp.Put put) {
      return put.options().previous();
    }
    return op instanceof TxnOp.Range read
        ? !read.range().isEmpty() && !read.options().countOnly()
        : op instanceof TxnOp.Delete delete
            && !delete.range().isEmpty()
            && delete.options().previous();
  }

  /** Returns the transaction in which these operations only count their keys. */
  static Txn withoutLargeReads(Txn txn) {
    return new Txn(
        txn.compares(),
        txn.success().stream().map(TxnSplit::withoutLargeRead).toList(),
        txn.failure().stream().map(TxnSplit::withoutLargeRead).toList());
  }

  private static TxnOp withoutLargeRead(TxnOp op) {
    return switch (op) {
      case TxnOp.Nested nested -> TxnOp.txn(withoutLargeReads(nested.txn()));
      case TxnOp.Range read
      when returnsAny(op) -> TxnOp.range(read.range(), read.options().withCountOnly());
      case TxnOp.Delete delete
      when returnsAny(op) -> TxnOp.delete(delete.range(), DeleteOptions.DEFAULT);
      case TxnOp.Put put
      when returnsAny(op) -> {
        PutOptions given = put.options();
        yield new TxnOp.Put(
            put.key(),
            put.value(),
            new PutOptions(
                given.lease(),
                /* previous= */ false,
                given.ignoreValue(),
                given.ignoreLease(),
                given.timeout(),
                given.ttlMillis()));
      }
      default -> op;
    };
  }

  /** Returns whether an operation of any branch is of this kind. */
  static boolean has(Txn txn, Predicate<TxnOp> kind) {
    return Stream.concat(txn.success().stream(), txn.failure().stream())
        .anyMatch(
            op -> op instanceof TxnOp.Nested nested ? has(nested.txn(), kind) : kind.test(op));
  }

  /**
   * Returns whether there are reads, and each sees the state before the transaction or after it in
   * every branch. That of a single key always does, since a key is changed at most once.
   */
  static boolean isPossible(Txn txn) {
    return has(txn, TxnSplit::returnsAny)
        && Stream.of(txn.success(), txn.failure())
            .map(TxnSplit::flatten)
            .allMatch(ops -> IntStream.range(0, ops.size())
                .filter(i -> returnsMany(ops.get(i)) && !namesRevision(ops.get(i)))
                .noneMatch(i -> touches(ops.subList(0, i), ops.get(i))
                    && touches(ops.subList(i, ops.size()), ops.get(i))));
  }

  private static boolean namesRevision(TxnOp op) {
    return op instanceof TxnOp.Range read && read.options().revision() != 0;
  }

  /** Returns the operations with those of both branches in place of each nested transaction. */
  private static List<TxnOp> flatten(List<TxnOp> ops) {
    return ops.stream()
        .flatMap(op -> op instanceof TxnOp.Nested nested
            ? Stream.concat(
                flatten(nested.txn().success()).stream(), flatten(nested.txn().failure()).stream())
            : Stream.of(op))
        .toList();
  }

  /**
   * Returns whether one of the operations writes in the range of another one. None is a nested
   * transaction.
   */
  static boolean touches(List<TxnOp> ops, TxnOp other) {
    return ops.stream().anyMatch(op -> op.writes() && range(op).overlaps(range(other)));
  }

  static KeyRange range(TxnOp op) {
    List<KeyRange> ranges = new ArrayList<>(1);
    op.ranges(ranges::add);
    return ranges.get(0);
  }
}
