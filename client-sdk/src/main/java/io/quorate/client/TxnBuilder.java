package io.quorate.client;

import io.quorate.api.Api;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Builds a transaction. Not thread-safe. Commit it only once.
 *
 * @param <R> type that {@link #commit} returns: the result, or a future of it
 */
@Api
public final class TxnBuilder<R> {
  private final BiFunction<Txn, Optional<Duration>, R> commit;
  private final List<Compare> compares = new ArrayList<>();
  private final List<TxnOp> success = new ArrayList<>();
  private final List<TxnOp> failure = new ArrayList<>();
  private Optional<Duration> timeout = Optional.empty();

  TxnBuilder(BiFunction<Txn, Optional<Duration>, R> commit) {
    this.commit = commit;
  }

  /** Adds conditions. */
  public TxnBuilder<R> when(Compare... conditions) {
    compares.addAll(List.of(conditions));
    return this;
  }

  /** Adds operations to execute if all conditions hold. */
  public TxnBuilder<R> then(TxnOp... operations) {
    success.addAll(List.of(operations));
    return this;
  }

  /** Adds operations to execute if any condition does not hold. */
  public TxnBuilder<R> otherwise(TxnOp... operations) {
    failure.addAll(List.of(operations));
    return this;
  }

  /** Sets the timeout of the whole transaction. The default is the client's request timeout. */
  public TxnBuilder<R> timeout(Duration whole) {
    timeout = Optional.of(whole);
    return this;
  }

  /** Returns the transaction as a value, which can be nested in another one. */
  public Txn build() {
    return new Txn(compares, success, failure);
  }

  /** Sends the transaction. */
  public R commit() {
    return commit.apply(build(), timeout);
  }
}
