package io.quorate.client.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far each part of a watch has come, and finds the slowest one without visiting the
 * others. A resolved revision that a store reports for all its parts is kept once. Pure. Not
 * thread-safe.
 *
 * @param <P> type of the parts
 */
final class Frontier<P> {
  private static final Comparator<Mark<?>> IN_ORDER =
      Comparator.comparing((Mark<?> mark) -> mark.sortedAt).thenComparingLong(mark -> mark.number);

  /** The position of one part. */
  static final class Mark<P> {
    private final P part;
    private final long number;
    private Position own;

    /** Its key in a sorted set. It is updated only when the part seems to be the slowest. */
    private Position sortedAt;

    private @Nullable Shared<P> shared;
    private boolean covered;

    private Mark(P part, long number, Position own) {
      this.part = part;
      this.number = number;
      this.own = own;
      this.sortedAt = own;
    }

    /** Returns the position before which all events of the part were received. */
    Position next() {
      return covered && shared != null ? later(own, shared.next) : own;
    }

    void advance(Position to) {
      own = later(own, to);
    }
  }

  /** The parts for which a store reports one resolved revision. */
  static final class Shared<P> {
    private final SortedSet<Mark<P>> covered = new TreeSet<>(IN_ORDER);

    /** Parts for which {@link #next} does not hold, since it was reported before they joined. */
    private final Set<Mark<P>> joining = new LinkedHashSet<>();

    private Position next = Position.after(0);
  }

  /** The parts that no shared revision covers. */
  private final SortedSet<Mark<P>> alone = new TreeSet<>(IN_ORDER);

  /** Those that cover a part. */
  private final List<Shared<P>> stores = new ArrayList<>(0);

  private long lastNumber;

  Mark<P> add(P part, Position next) {
    Mark<P> mark = new Mark<>(part, ++lastNumber, next);
    alone.add(mark);
    return mark;
  }

  void remove(Mark<P> mark) {
    leave(mark);
    alone.remove(mark);
  }

  /** Lets the later resolved revisions of a store count for the part. */
  void join(Mark<P> mark, Shared<P> shared) {
    leave(mark);
    mark.shared = shared;
    shared.joining.add(mark);
  }

  /** Ends the effect of {@link #join}. The part keeps its position. */
  void leave(Mark<P> mark) {
    Shared<P> shared = mark.shared;
    if (shared == null) {
      return;
    }
    mark.own = mark.next();
    shared.joining.remove(mark);
    if (shared.covered.remove(mark)) {
      alone.add(mark);
      if (shared.covered.isEmpty()) {
        stores.remove(shared);
      }
    }
    mark.shared = null;
    mark.covered = false;
  }

  /** Handles a resolved revision of all parts that have joined. */
  void resolved(Shared<P> shared, long revision) {
    Position next = Position.after(revision);
    if (next.isBefore(shared.next)) {
      shared.joining.forEach(mark -> mark.advance(next));
      return;
    }
    shared.next = next;
    if (shared.joining.isEmpty()) {
      return;
    }
    if (shared.covered.isEmpty()) {
      stores.add(shared);
    }
    for (Mark<P> mark : shared.joining) {
      alone.remove(mark);
      mark.covered = true;
      shared.covered.add(mark);
    }
    shared.joining.clear();
  }

  /** Returns the position before which the events of all parts were received. */
  Position next() {
    Position least =
        alone.isEmpty() ? new Position(Long.MAX_VALUE, 0) : slowest(alone).next();
    for (int i = 0; i < stores.size(); i++) {
      Position next = slowest(stores.get(i).covered).next();
      least = next.isBefore(least) ? next : least;
    }
    return least;
  }

  /**
   * Passes on the parts that lack events up to a revision. Of those that share a resolved revision,
   * it passes on only the slowest.
   */
  void forEachBehind(long revision, Consumer<P> action) {
    for (Mark<P> mark : alone) {
      if (mark.sortedAt.revision() > revision) {
        break;
      }
      passIfBehind(mark, revision, action);
    }
    stores.forEach(shared -> passIfBehind(slowest(shared.covered), revision, action));
  }

  private void passIfBehind(Mark<P> mark, long revision, Consumer<P> action) {
    if (mark.next().revision() <= revision) {
      action.accept(mark.part);
    }
  }

  /** Returns all parts. */
  List<P> parts() {
    List<P> parts = new ArrayList<>();
    alone.forEach(mark -> parts.add(mark.part));
    stores.forEach(shared -> shared.covered.forEach(mark -> parts.add(mark.part)));
    return parts;
  }

  /** Positions only grow, so a first mark whose key is up to date is the slowest. */
  private Mark<P> slowest(SortedSet<Mark<P>> marks) {
    Mark<P> first = marks.first();
    while (marks.size() > 1 && first.sortedAt.isBefore(first.own)) {
      marks.remove(first);
      first.sortedAt = first.own;
      marks.add(first);
      first = marks.first();
    }
    return first;
  }

  private static Position later(Position one, Position other) {
    return one.isBefore(other) ? other : one;
  }
}
