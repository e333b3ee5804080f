package io.quorate.client;

import io.quorate.api.Api;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A transaction as in etcd: if all compares hold, one list of operations is executed, otherwise the
 * other one. The whole transaction is atomic and has one revision.
 *
 * @param compares conditions; an empty list always holds
 * @param success operations to execute if all conditions hold
 * @param failure operations to execute otherwise
 */
@Api
public record Txn(List<Compare> compares, List<TxnOp> success, List<TxnOp> failure) {
  public Txn {
    compares = compares.stream().mapMulti(Compare::split).toList();
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Returns whether any branch can write. */
  public boolean writes() {
    return branches().anyMatch(TxnOp::writes);
  }

  /**
   * Returns the operations of all branches at any depth, without the nested transactions
   * themselves.
   */
  public Stream<TxnOp> operations() {
    return branches()
        .flatMap(
            op -> op instanceof TxnOp.Nested nested ? nested.txn().operations() : Stream.of(op));
  }

  private Stream<TxnOp> branches() {
    return Stream.concat(success.stream(), failure.stream());
  }

  List<Access> accesses() {
    List<Access> all = new ArrayList<>();
    compares.forEach(compare -> all.add(Access.read(compare.range())));
    success.forEach(op -> all.addAll(op.accesses()));
    failure.forEach(op -> all.addAll(op.accesses()));
    return Collections.unmodifiableList(all);
  }

  long sizeBytes() {
    long bytes = branches().mapToLong(TxnOp::sizeBytes).sum();
    for (Compare compare : compares) {
      bytes += (long) compare.range().start().length()
          + compare.range().end().length()
          + compare.value().length();
    }
    return bytes;
  }
}
