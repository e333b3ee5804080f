package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A command on a lease, in its owner region or in a region with its keys. Never part of a
 * transaction.
 */
public non-sealed interface LeaseCommand extends Command, OperationProperties.OfLease {
  /** An empty range. */
  KeyRange NO_KEYS = new KeyRange(Bytes.wrap(new byte[] {0}), Bytes.wrap(new byte[] {0}));

  /**
   * Returns keys that must be in the region. Empty if the command itself selects what belongs to
   * the region.
   */
  List<Bytes> routes();

  /** Returns the range of user keys that the command may change. */
  KeyRange written();

  /** Writes the command into a log entry, starting with its kind. */
  void write(ByteWriter out);

  @Override
  default int weight() {
    return 64;
  }

  @Override
  default boolean within(KeyRange range) {
    return routes().stream().allMatch(range::contains);
  }

  @Override
  default void addTouched(Consumer<KeyRange> to) {
    to.accept(written());
  }

  @Override
  default void addWritten(Consumer<KeyRange> to) {
    to.accept(written());
  }

  @Override
  default Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    return Optional.empty();
  }

  @Override
  ApplyResult apply(RegionView view, ApplyPosition applyPosition);

  @Override
  default Result run(CommandExecution commandExecution) {
    throw new IllegalStateException("lease commands are not allowed inside a transaction");
  }
}
