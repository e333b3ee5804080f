package io.quorate.client;

import io.quorate.api.Api;
import java.util.List;

/**
 * Result of a transaction.
 *
 * @param revision revision of its writes; if it wrote nothing, the revision that was read
 * @param succeeded whether all conditions held, so that the success branch was executed
 * @param results one result per operation of the executed branch, in order
 */
@Api
public record TxnResult(long revision, boolean succeeded, List<OpResult> results)
    implements OpResult {
  public TxnResult {
    results = List.copyOf(results);
  }

  /** Returns the result of a range or get operation in the executed branch. */
  public RangeResult range(int index) {
    return (RangeResult) results.get(index);
  }

  /** Returns the new number of an add, min or max operation in the executed branch. */
  public long number(int index) {
    return ((NumberResult) results.get(index)).value();
  }
}
