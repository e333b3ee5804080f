package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Deletes the keys of a range. Writes nothing if there are none.
 *
 * @param range user keys; may be empty
 * @param previous whether to return the deleted versions
 */
public record DeleteRange(KeyRange range, boolean previous) implements Command {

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
    return Validation.checkKey(range);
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
  public void addWritten(Consumer<KeyRange> to) {
    to.accept(range);
  }

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    return Optional.empty();
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    return commandExecution.delete(range, previous);
  }
}
