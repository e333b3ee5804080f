package io.quorate.region.command;

import io.quorate.model.Bytes;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * What a region must know about an operation before it enters the log, besides the keys in
 * {@link Operation}. No method has a default, so an operation that lacks one does not compile. All
 * are pure.
 */
public interface OperationProperties {

  /** Estimates the size in a log entry, in bytes. Limits batches and queues. */
  int weight();

  /**
   * Returns whether the operation may add a value or a lease. Such operations are refused when disk
   * space runs out, as in etcd. Deletions and the end of transactions pass, because they free
   * space.
   */
  boolean addsData();

  /** Returns a refusal if the operation is invalid in every state. */
  Optional<Refusal> malformed();

  /**
   * Passes each key that the operation may attach to a lease, with the id of the lease, in all
   * branches.
   */
  void addLeased(ObjLongConsumer<Bytes> to);

  /** Properties of a command that writes no value and attaches no key to a lease. */
  interface WithoutData extends OperationProperties {
    @Override
    default boolean addsData() {
      return false;
    }

    @Override
    default void addLeased(ObjLongConsumer<Bytes> to) {}
  }

  /** Properties of every {@link LeaseCommand}. Its request is validated when it is parsed. */
  interface OfLease extends OperationProperties {

    @Override
    default Optional<Refusal> malformed() {
      return Optional.empty();
    }
  }

  /** Properties of every {@link TransactionCommand}. Its request is validated when it is parsed. */
  interface OfTransaction extends OperationProperties {

    @Override
    default Optional<Refusal> malformed() {
      return Optional.empty();
    }
  }
}
