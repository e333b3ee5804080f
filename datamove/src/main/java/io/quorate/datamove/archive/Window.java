package io.quorate.datamove.archive;

import java.time.Instant;
import java.util.function.ToLongFunction;

/**
 * The span in which users or namespaces have changed. Such changes have no revision, so an archive
 * knows only when it last saw the old state, and first saw the new one. The names of its components
 * are a stored format. Pure.
 */
record Window(Moment after, Moment by) {
  /** Whether a change precedes a point. */
  enum Outcome {
    DONE,
    NOT_YET,
    UNKNOWN
  }

  Outcome at(ArchivePoint point) {
    if (point.isEnd()) {
      return Outcome.DONE;
    }
    ToLongFunction<Moment> axis = point.time().isPresent() ? Moment::millis : Moment::revision;
    long wanted = point.time().map(Instant::toEpochMilli).orElse(point.revision());
    if (axis.applyAsLong(by) <= wanted) {
      return Outcome.DONE;
    }
    return axis.applyAsLong(after) >= wanted
            || by.millis() - after.millis() <= TimeSearch.PRECISION.toMillis()
        ? Outcome.NOT_YET
        : Outcome.UNKNOWN;
  }
}
