package io.quorate.raft.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Positions of one group's entries in the segments, for a range of indexes without gaps.
 * Thread-safe.
 *
 * <p>Entries are only added at the end. Whoever removes entries or moves them to another place must
 * hold {@link #structure}, since a move consists of several steps.
 */
public final class GroupEntries {
  private static final int SMALLEST = 8;

  private final long group;
  private final ReentrantLock structure = new ReentrantLock();

  /** Index of the first entry. Has no meaning while there is none. */
  @GuardedBy("this")
  private long first;

  /** Position of entry {@link #first} in {@link #positions}, which is used as a ring. */
  @GuardedBy("this")
  private int head;

  @GuardedBy("this")
  private int size;

  @GuardedBy("this")
  private long[] positions = new long[SMALLEST];

  /** Last index that may be stored elsewhere, or 0. */
  @GuardedBy("this")
  private long lastMoved;

  @GuardedBy("this")
  private boolean used;

  @GuardedBy("this")
  private boolean deleted;

  GroupEntries(long group) {
    this.group = group;
  }

  public long group() {
    return group;
  }

  /** The lock for removing and moving entries. Appends do not need it. */
  public ReentrantLock structure() {
    return structure;
  }

  /** Returns the first index, or 0 if there is no entry. */
  public synchronized long firstIndex() {
    return size == 0 ? 0 : first;
  }

  /** Returns the last index, or 0 if there is no entry. */
  public synchronized long lastIndex() {
    return size == 0 ? 0 : first + size - 1;
  }

  /** Returns the position of an entry, or 0 if it is in no segment. */
  public synchronized long position(long index) {
    return size == 0 || index < first || index >= first + size ? 0 : at((int) (index - first));
  }

  /**
   * Adds an entry. It replaces all entries from its index on, and all entries if there would be a
   * gap.
   */
  synchronized void add(long index, long position) {
    if (size > 0 && index < first + size) {
      truncateAfter(index - 1);
    }
    if (size == 0 || index > first + size) {
      size = 0;
      head = 0;
      first = index;
    }
    if (size == positions.length) {
      resize(2 * size);
    }
    positions[(head + size) % positions.length] = position;
    size++;
  }

  /** Removes the entries after the index. */
  public synchronized void truncateAfter(long index) {
    lastMoved = Math.min(lastMoved, index);
    size = (int) Math.max(0, Math.min(size, index + 1 - first));
  }

  /** Removes the entries before the index. */
  public synchronized void truncateBefore(long index) {
    int removed = (int) Math.max(0, Math.min(size, index - first));
    head = (head + removed) % positions.length;
    first += removed;
    size -= removed;
    if (positions.length > SMALLEST && size < positions.length / 4) {
      resize(positions.length / 2);
    }
  }

  /**
   * Called when the entries up to the index were copied to another place, where they are read from
   * now on.
   */
  public synchronized void moved(long index) {
    lastMoved = Math.max(lastMoved, index);
    truncateBefore(index + 1);
  }

  public synchronized void setLastMoved(long index) {
    lastMoved = index;
  }

  /** Returns the last index that may be stored elsewhere, or 0. */
  public synchronized long lastMoved() {
    return lastMoved;
  }

  /** Removes the entries of earlier logs of the group, which were written before the position. */
  public synchronized void discardBefore(long position) {
    int removed = 0;
    while (removed < size && at(removed) < position) {
      removed++;
    }
    truncateBefore(first + removed);
  }

  /** Returns the last index in the segment or an earlier one, or 0 if there is none. */
  synchronized long lastIndexIn(int segment) {
    int count = 0;
    while (count < size && SegmentPosition.segment(at(count)) <= segment) {
      count++;
    }
    return count == 0 ? 0 : first + count - 1;
  }

  /**
   * Returns the number of the segment with the first entry, or {@code Integer.MAX_VALUE} if there
   * is no entry.
   */
  synchronized int oldestSegment() {
    return size == 0 ? Integer.MAX_VALUE : SegmentPosition.segment(at(0));
  }

  /**
   * Marks the log as used by a replica, or as deleted. Until the next use it is not certain whether
   * the deletion has taken place.
   */
  synchronized void mark(boolean inUse, boolean isDeleted) {
    used = inUse;
    deleted = isDeleted;
  }

  /** Returns whether a replica uses the log. */
  public synchronized boolean isUsed() {
    return used;
  }

  /** Returns whether the log was marked as deleted since its last use. */
  public synchronized boolean isDeleted() {
    return deleted;
  }

  synchronized boolean isUnneeded() {
    return size == 0 && !used;
  }

  @GuardedBy("this")
  private long at(int i) {
    return positions[(head + i) % positions.length];
  }

  @GuardedBy("this")
  private void resize(int length) {
    long[] resized = new long[length];
    for (int i = 0; i < size; i++) {
      resized[i] = at(i);
    }
    positions = resized;
    head = 0;
  }
}
