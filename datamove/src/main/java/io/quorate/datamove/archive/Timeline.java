package io.quorate.datamove.archive;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The revisions that an archive can restore: those of its base backups, and those that an unbroken
 * sequence of change files reaches from a base. Pure.
 *
 * @param bases revisions of the complete base backups
 * @param spans revisions covered by each change file
 */
record Timeline(List<Long> bases, List<Span> spans) {
  /** A range of revisions: above {@code from}, up to and including {@code to}. */
  record Span(long from, long to) {}

  Timeline {
    bases = bases.stream().sorted().toList();
    spans = spans.stream().sorted(Comparator.comparingLong(Span::from)).toList();
  }

  /** Returns the last revision that can be restored from a base. */
  long end(long base) {
    long end = base;
    for (Span span : spans) {
      if (span.from() <= end) {
        end = Math.max(end, span.to());
      }
    }
    return end;
  }

  /** Returns the newest base from which a revision can be restored. */
  Optional<Long> baseFor(long revision) {
    return bases.stream()
        .filter(base -> base <= revision && revision <= end(base))
        .max(Comparator.naturalOrder());
  }

  /** Returns the ranges of revisions that can be restored, both ends included. */
  List<Span> restorable() {
    List<Span> joined = new ArrayList<>();
    for (long base : bases) {
      Span last = joined.isEmpty() ? null : joined.get(joined.size() - 1);
      if (last != null && base <= last.to()) {
        joined.set(joined.size() - 1, new Span(last.from(), Math.max(last.to(), end(base))));
      } else {
        joined.add(new Span(base, end(base)));
      }
    }
    return joined;
  }

  /** Returns whether there are changes after the last revision that can be restored. */
  boolean hasLooseEnd() {
    long last = bases.stream().mapToLong(this::end).max().orElse(0);
    return spans.stream().anyMatch(span -> span.to() > last);
  }
}
