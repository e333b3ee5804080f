package io.quorate.client.txn;

import io.quorate.api.Api;
import io.quorate.client.Compare;

/**
 * A transaction has written nothing, because a {@linkplain TransactionWriter#require required}
 * condition does not hold. For a fencing condition, this means that the lock was lost.
 */
@Api
public final class ConditionFailedException extends RuntimeException {
  ConditionFailedException(Compare condition) {
    super("not committed: the required condition on the " + condition.target() + " of "
        + (condition.range().isSingle() ? condition.range().start() : condition.range())
        + " does not hold");
  }
}
