package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.model.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A transaction as in etcd: if all compares hold, one list of operations is executed, otherwise the other one. The
 * whole transaction is atomic and has one revision.
 *
 * @param compares conditions; an empty list always holds
 * @param success operations to execute if all conditions hold
 * @param failure operations to execute otherwise
 */
@Api
public record Txn(List<Compare> compares, List<TxnOp> success, List<TxnOp> failure) {
  public Txn {
    compares = List.copyOf(compares);
    success = List.copyOf(success);
    failure = List.copyOf(failure);
  }

  /** Returns whether any branch can write. */
  public boolean writes() {
    return Stream.concat(success.stream(), failure.stream()).anyMatch(TxnOp::writes);
  }

  /** Returns whether the test holds for an operation of any branch, at any depth. */
  public boolean anyMatch(Predicate<TxnOp> test) {
    return Stream.concat(success.stream(), failure.stream())
        .anyMatch(
            op -> op instanceof TxnOp.Nested nested ? nested.txn().anyMatch(test) : test.test(op));
  }

  /** Passes every key range that a condition or an operation reads or writes to the consumer. */
  public void ranges(Consumer<KeyRange> to) {
    compares.forEach(compare -> to.accept(compare.range()));
    success.forEach(op -> op.ranges(to));
    failure.forEach(op -> op.ranges(to));
  }
}
