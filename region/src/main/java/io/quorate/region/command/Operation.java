package io.quorate.region.command;

import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.function.Consumer;

/** An operation that a branch of a transaction can contain. */
public sealed interface Operation extends OperationProperties
    permits Command, Read, BelowCompacted {
  /**
   * Returns whether the range contains all keys that the operation may read or write, in all
   * branches.
   */
  boolean within(KeyRange range);

  /** Adds the ranges that the operation may read or write, in all branches. */
  void addTouched(Consumer<KeyRange> to);

  /** Adds the ranges that the operation may write, in all branches. */
  void addWritten(Consumer<KeyRange> to);

  /**
   * Returns a refusal that depends on the state. Evaluated before the surrounding command changes
   * anything.
   *
   * @param before state before the whole command
   */
  Optional<Refusal> check(RegionView before, ApplyPosition applyPosition);

  /** Executes the operation. It sees the earlier writes of the same command. */
  Result run(CommandExecution commandExecution);
}
