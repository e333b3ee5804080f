package io.quorate.client.watch;

import io.quorate.model.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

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
  }

  /** A part of the range that one region watch covers. */
  static final class Part {
    private final KeyRange range;
    private final OrderedGroup group;
    private Position next;

    private Part(KeyRange range, OrderedGroup group, Position next) {
      this.range = range;
      this.group = group;
      this.next = next;
    }

    KeyRange range() {
      return range;
    }

    /** Returns the position before which all events of this part were received. */
    Position next() {
      return next;
    }

    /** Returns the revision up to which all events of this part were received. */
    long frontier() {
      return next.revision() - 1;
    }
  }

  private final boolean immediate;
  private final long revisionBytes;
  private final Set<Part> parts = new LinkedHashSet<>(2);
  private final List<OrderedGroup> groups = new ArrayList<>(1);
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
    add(range, group(), start);
  }

  private OrderedGroup group() {
    OrderedGroup created = new OrderedGroup();
    groups.add(created);
    return created;
  }

  private Part add(KeyRange range, OrderedGroup group, Position next) {
    Part part = new Part(range, group, next);
    parts.add(part);
    group.parts.add(part);
    return part;
  }

  Collection<Part> parts() {
    return parts;
  }

  /**
   * Adds the next event of a part. It must follow all its earlier events and its resolved revision.
   */
  void event(Part part, Entry entry) {
    Position position = entry.position();
    if (position.isBefore(part.next) || !part.range.contains(entry.event().key())) {
      throw new IllegalArgumentException("key " + entry.event().key() + " was received at "
          + position + ", expected from " + part.next + " in " + part.range);
    }
    part.next = position.next();
    OrderedGroup group = part.group;
    group.started = true;
    group.held.add(entry);
    group.highestReceived = Math.max(group.highestReceived, entry.revision());
    heldBytes += entry.bytes();
  }

  /** Handles a resolved revision: all events of the part up to it were received. */
  void resolved(Part part, long revision) {
    if (revision > part.frontier()) {
      part.next = Position.after(revision);
      part.group.started = true;
    }
  }

  /** Replaces a part by several that together cover its range. They start at its position. */
  List<Part> replace(Part part, List<KeyRange> pieces) {
    parts.remove(part);
    OrderedGroup group = part.group;
    group.parts.remove(part);
    boolean apart = immediate && !group.started;
    if (apart && group.parts.isEmpty()) {
      groups.remove(group);
    }
    List<Part> fresh = new ArrayList<>(pieces.size());
    for (KeyRange piece : pieces) {
      fresh.add(add(piece, apart ? group() : group, part.next));
    }
    return fresh;
  }

  /** Returns the position before which the events of all parts were received. */
  Position next() {
    return least(parts);
  }

  /** Returns the revision up to which the events of all parts were received. */
  long frontier() {
    return next().revision() - 1;
  }

  private static Position least(Collection<Part> parts) {
    Position least = new Position(Long.MAX_VALUE, 0);
    for (Part part : parts) {
      least = part.next.isBefore(least) ? part.next : least;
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
    for (OrderedGroup group : groups) {
      release(group, upTo, released);
    }
    return released;
  }

  private void release(OrderedGroup group, long upTo, List<Entry> released) {
    Position next = least(group.parts);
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
    OrderedGroup group = part.group;
    return group.held.isEmpty() && group.incomplete.isEmpty() ? 0 : group.highestReceived;
  }

  /** Returns the size of the events that wait for other parts, in bytes. */
  long bufferedBytes() {
    return heldBytes;
  }
}
