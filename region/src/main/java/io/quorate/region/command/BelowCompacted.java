package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Replaces a read inside a transaction whose revision was compacted when the transaction received
 * its own revision. The transaction is refused only if it executes the branch with this read. The
 * GC safe point may still be lower.
 *
 * @param range range of the read
 * @param compacted compacted revision
 */
public record BelowCompacted(KeyRange range, long compacted) implements Operation {

  @Override
  public int weight() {
    return 48 + range.start().length() + range.end().length();
  }

  @Override
  public boolean addsData() {
    return false;
  }

  @Override
  public Optional<Refusal> malformed() {
    return Optional.empty();
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

  @Override
  public boolean within(KeyRange region) {
    return range.isEmpty() || region.contains(range);
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    to.accept(range);
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {}

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    return Optional.of(Refusal.compacted(compacted));
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    throw new IllegalStateException("a rejected read must not be executed");
  }
}
