package io.quorate.client;

import io.quorate.api.Api;
import io.quorate.client.txn.TransactionId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A write was sent and its response was lost: the write may have been executed, or may still be.
 * The client does not retry it any more. Read the keys to find out. For a transaction over several
 * regions, request its status.
 */
@Api
public final class OutcomeUnknownException extends QuorateException {
  private final transient @Nullable TransactionId transaction;

  /** Creates the exception, for example in a test double. */
  public OutcomeUnknownException(String message) {
    super(message);
    this.transaction = null;
  }

  private OutcomeUnknownException(TransactionId transaction, String message) {
    super("the outcome of transaction " + transaction + " is unknown: " + message);
    this.transaction = transaction;
  }

  private OutcomeUnknownException(OutcomeUnknownException original) {
    super(original);
    this.transaction = original.transaction;
  }

  /** Creates the exception for a transaction over several regions. */
  public static OutcomeUnknownException of(TransactionId transaction, String message) {
    return new OutcomeUnknownException(transaction, message);
  }

  /**
   * Returns the id of a transaction over several regions. {@link QuorateClient#transactionStatus}
   * returns its outcome.
   */
  public Optional<TransactionId> transaction() {
    return Optional.ofNullable(transaction);
  }

  @Override
  OutcomeUnknownException copy() {
    return new OutcomeUnknownException(this);
  }
}
