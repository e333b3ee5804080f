package io.quorate.client.watch;

import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.ObjLongConsumer;

/**
 * Merges the events of all regions of a range into one history. Each part delivers its events in
 * order, and its resolved revision. Events that all parts have passed are released in order, in
 * complete revisions unless a revision is too large. Pure. Not thread-safe.
 */
/*
 * The successor of a part starts at the position that the part has reached, which can be inside a revision. So no event
 * is duplicated or lost when parts end, split or merge. In the immediate mode parts do not wait for each other, except
 * those that were split from the same part after it had delivered events. Their events stay in one order.
 */
final class WatchMerge {
  /**
   * An event with its buffer size.
   *
   * @param sub position within its revision, over all regions
   */
  record Entry(WatchEvent event, int sub, int bytes) {
    long revision() {
      return event.revision();
    }

    Position position() {
      return new Position(revision(), sub);
    }
  }

  private static final Comparator<Entry> IN_ORDER =
      Comparator.comparingLong(Entry::revision).thenComparingInt(Entry::sub);

  /** Parts that wait for each other. Their events are released in one order. */
  private static final class OrderedGroup {
    private final List<Part> parts = new ArrayList<>(1);
    private final PriorityQueue<Entry> held = new PriorityQueue<>(1, IN_ORDER);

    /** Events that all parts have passed, of the revision that is not complete yet. */
    private final List<Entry> incomplete = new ArrayList<>();

    private long incompleteBytes;
    private long highestReceived;
    private boolean started;

    boolean hasEvents() {
      return !held.isEmpty() || !incomplete.isEmpty();
    }
  }

  /** A part of the range that one region watch covers. */
  static final class Part {
    private final KeyRange range;
    private final OrderedGroup group;
    private final Frontier.Mark<Part> mark;

    private Part(KeyRange range, OrderedGroup group, Frontier<Part> frontier, Position next) {
      this.range = range;
      this.group = group;
      this.mark = frontier.add(this, next);
    }

    KeyRange range() {
      return range;
    }

    /** Returns the position before which all events of this part were received. */
    Position next() {
      return mark.next();
    }

    /** Returns the revision up to which all events of this part were received. */
    long frontier() {
      return next().revision() - 1;
    }
  }

  private final boolean immediate;
  private final long revisionBytes;
  private final Frontier<Part> frontier = new Frontier<>();

  /** The groups that have events. */
  private final List<OrderedGroup> waiting = new ArrayList<>(1);

  private long heldBytes;

  /**
   * Starts with one part.
   *
   * @param start first position of the watch
   * @param immediate whether the initial parts do not wait for each other
   * @param revisionBytes size above which the events of a revision are released before it is
   *     complete
   */
  WatchMerge(KeyRange range, Position start, boolean immediate, long revisionBytes) {
    this.immediate = immediate;
    this.revisionBytes = revisionBytes;
    add(range, new OrderedGroup(), start);
  }

  private Part add(KeyRange range, OrderedGroup group, Position next) {
    Part part = new Part(range, group, frontier, next);
    group.parts.add(part);
    return part;
  }

  Collection<Part> parts() {
    return frontier.parts();
  }

  /**
   * Adds the next event of a part. It must follow all its earlier events and its resolved revision.
   */
  void event(Part part, Entry entry) {
    Position position = entry.position();
    if (position.isBefore(part.next()) || !part.range.contains(entry.event().key())) {
      throw new IllegalArgumentException("key " + entry.event().key() + " was received at "
          + position + ", expected from " + part.next() + " in " + part.range);
    }
    part.mark.advance(position.next());
    OrderedGroup group = part.group;
    if (!group.hasEvents()) {
      waiting.add(group);
    }
    group.started = true;
    group.held.add(entry);
    group.highestReceived = Math.max(group.highestReceived, entry.revision());
    heldBytes += entry.bytes();
  }

  /** Handles a resolved revision: all events of the part up to it were received. */
  void resolved(Part part, long revision) {
    if (revision > part.frontier()) {
      part.mark.advance(Position.after(revision));
      part.group.started = true;
    }
  }

  /** Handles a resolved revision of all parts that have joined. Not for the immediate mode. */
  void resolved(Frontier.Shared<Part> shared, long revision) {
    frontier.resolved(shared, revision);
  }

  /** Lets the later resolved revisions of a store count for the part, until {@link #leave}. */
  void join(Part part, Frontier.Shared<Part> shared) {
    frontier.join(part.mark, shared);
  }

  void leave(Part part) {
    frontier.leave(part.mark);
  }

  /** Replaces a part by several that together cover its range. They start at its position. */
  List<Part> replace(Part part, List<KeyRange> pieces) {
    frontier.remove(part.mark);
    OrderedGroup group = part.group;
    group.parts.remove(part);
    boolean apart = immediate && !group.started;
    List<Part> fresh = new ArrayList<>(pieces.size());
    for (KeyRange piece : pieces) {
      fresh.add(add(piece, apart ? new OrderedGroup() : group, part.next()));
    }
    return fresh;
  }

  /** Returns the position before which the events of all parts were received. */
  Position next() {
    return frontier.next();
  }

  /** Returns the revision up to which the events of all parts were received. */
  long frontier() {
    return next().revision() - 1;
  }

  private static Position least(Collection<Part> parts) {
    Position least = new Position(Long.MAX_VALUE, 0);
    for (Part part : parts) {
      least = part.next().isBefore(least) ? part.next() : least;
    }
    return least;
  }

  /**
   * Removes and returns the events that can be delivered now, in order. In the immediate mode each
   * strand has its own order.
   *
   * @param upTo events of later revisions stay
   */
  List<Entry> release(long upTo) {
    List<Entry> released = new ArrayList<>();
    for (OrderedGroup group : waiting) {
      release(group, upTo, released);
    }
    waiting.removeIf(group -> !group.hasEvents());
    return released;
  }

  private void release(OrderedGroup group, long upTo, List<Entry> released) {
    Position next = immediate ? least(group.parts) : next();
    List<Entry> incomplete = group.incomplete;
    if (!incomplete.isEmpty()) {
      long revision = incomplete.get(0).revision();
      if (revision > upTo) {
        return;
      }
      if (revision < next.revision()) {
        released.addAll(incomplete);
        incomplete.clear();
        group.incompleteBytes = 0;
      }
    }
    for (Entry first = group.held.peek();
        first != null && first.revision() <= upTo && first.position().isBefore(next);
        first = group.held.peek()) {
      group.held.remove();
      heldBytes -= first.bytes();
      if (first.revision() < next.revision()) {
        released.add(first);
        continue;
      }
      // An event always stays, so that the update which completes the revision is not empty.
      if (group.incompleteBytes >= revisionBytes) {
        released.addAll(incomplete);
        incomplete.clear();
        group.incompleteBytes = 0;
      }
      incomplete.add(first);
      group.incompleteBytes += first.bytes();
    }
  }

  /**
   * Returns the highest revision among the events that wait for this part or others of its strand;
   * 0 if there are none.
   */
  long waitsFor(Part part) {
    return part.group.hasEvents() ? part.group.highestReceived : 0;
  }

  /**
   * Passes on the parts that must be asked for a resolved revision, with the revision that they
   * must reach. One part stands for all that share a resolved revision with it.
   *
   * @param requested revision that all parts must reach even if no event waits; 0 for none
   */
  void forEachAwaited(long requested, ObjLongConsumer<Part> action) {
    long ofAll = immediate || waiting.isEmpty()
        ? requested
        : Math.max(requested, waiting.get(0).highestReceived);
    if (ofAll > 0) {
      frontier.forEachBehind(ofAll, part -> action.accept(part, ofAll));
    }
    for (int i = 0; immediate && i < waiting.size(); i++) {
      for (Part part : waiting.get(i).parts) {
        if (part.frontier() < waitsFor(part)) {
          action.accept(part, waitsFor(part));
        }
      }
    }
  }

  /** Returns the size of the events that wait for other parts, in bytes. */
  long bufferedBytes() {
    return heldBytes;
  }
}
