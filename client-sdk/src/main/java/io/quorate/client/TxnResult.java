package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.proto.OperationResponse;
import io.quorate.proto.TxnResponse;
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

  static TxnResult of(long revision, TxnResponse message) {
    return new TxnResult(
        revision,
        message.getSucceeded(),
        message.getResponsesList().stream().map(each -> of(revision, each)).toList());
  }

  private static OpResult of(long revision, OperationResponse message) {
    return switch (message.getKindCase()) {
      case RANGE -> RangeResult.of(revision, message.getRange());
      case PUT -> PutResult.of(revision, message.getPut());
      case UPDATE -> new NumberResult(revision, message.getUpdate().getValue());
      case DELETE_RANGE -> DeleteResult.of(revision, message.getDeleteRange());
      case TXN -> of(revision, message.getTxn());
      case KIND_NOT_SET ->
        throw new IllegalStateException("the transaction response has no result");
    };
  }
}
