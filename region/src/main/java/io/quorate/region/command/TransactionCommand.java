package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.ByteWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A command of a transaction over several regions. Never part of another command. */
public non-sealed interface TransactionCommand extends Command, OperationProperties.OfTransaction {
  /** Returns keys that must be in the region. */
  List<Bytes> routes();

  /** Returns ranges that must be in the region. */
  List<KeyRange> reaches();

  /**
   * Returns whether the command writes at a new revision of the region. All others write at the
   * transaction's commit revision or not at all. Their locks, not the order of revisions, hold back
   * reads.
   */
  default boolean needsRevision() {
    return false;
  }

  /** Returns the greatest revision that the sender claims to be assigned; 0 if it names none. */
  long claims();

  /** Writes the command into a log entry, starting with its kind. */
  void write(ByteWriter out);

  @Override
  int weight();

  @Override
  default void addTouched(Consumer<KeyRange> to) {
    routes().forEach(key -> to.accept(KeyRange.single(key)));
    reaches().forEach(to);
  }

  @Override
  default void addWritten(Consumer<KeyRange> to) {}

  @Override
  default Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    return Optional.empty();
  }

  @Override
  ApplyResult apply(RegionView view, ApplyPosition applyPosition);

  @Override
  default Result run(CommandExecution commandExecution) {
    throw new IllegalStateException(
        "distributed transaction commands are not allowed inside a transaction");
  }
}
