package io.quorate.region.command;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.region.mvcc.RangeQuery;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * A range read inside a transaction. It sees the writes of earlier operations.
 *
 * @param query the result is never split into pages
 */
public record Read(RangeQuery query) implements Operation {

  @Override
  public int weight() {
    return 64 + query.range().start().length() + query.range().end().length();
  }

  @Override
  public boolean addsData() {
    return false;
  }

  @Override
  public Optional<Refusal> malformed() {
    return Validation.check(query);
  }

  @Override
  public void addLeased(ObjLongConsumer<Bytes> to) {}

  @Override
  public boolean within(KeyRange region) {
    return query.range().isEmpty() || region.contains(query.range());
  }

  @Override
  public void addTouched(Consumer<KeyRange> to) {
    to.accept(query.range());
  }

  @Override
  public void addWritten(Consumer<KeyRange> to) {}

  @Override
  public Optional<Refusal> check(RegionView before, ApplyPosition applyPosition) {
    // All revisions below that of the command are assigned, and no write below it can still be
    // applied.
    return check(query, applyPosition.revision() - 1, before.gcSafePoint());
  }

  /**
   * Returns a refusal if the query's revision is not readable.
   *
   * @param current greatest readable revision
   * @param compacted least readable revision
   */
  public static Optional<Refusal> check(RangeQuery query, long current, long compacted) {
    if (query.revision() > current) {
      return Optional.of(Refusal.FUTURE_REVISION);
    }
    return query.revision() > 0 && query.revision() < compacted
        ? Optional.of(Refusal.compacted(compacted))
        : Optional.empty();
  }

  @Override
  public Result run(CommandExecution commandExecution) {
    return new Result.Found(commandExecution.read(query));
  }

  /** Returns whether a reverse scan may skip keys that a sort of the range would hold in memory. */
  static boolean endsEarlyInReverse(RangeQuery query) {
    return query.isReverse()
        && query.limit() > 0
        && !query.countOnly()
        && !query.range().isEmpty()
        && !query.range().isSingle();
  }
}
