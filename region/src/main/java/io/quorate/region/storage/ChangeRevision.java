package io.quorate.region.storage;

/**
 * Position of a change in a region's history: ordered by revision, then by position within the
 * revision. Pure.
 *
 * @param revision revision of the change
 * @param sub position of the operation within the revision, from 0
 */
public record ChangeRevision(long revision, int sub) implements Comparable<ChangeRevision> {
  /** Returns the position after all changes of the revision. */
  public static ChangeRevision endOf(long revision) {
    return new ChangeRevision(revision, Integer.MAX_VALUE);
  }

  /** Returns whether this is the position after all changes of its revision. */
  public boolean isEnd() {
    return sub == Integer.MAX_VALUE;
  }

  /** Returns the last revision whose changes are all at or before this position. */
  public long lastCompleteRevision() {
    return isEnd() ? revision : revision - 1;
  }

  @Override
  public int compareTo(ChangeRevision other) {
    int byRevision = Long.compare(revision, other.revision);
    return byRevision != 0 ? byRevision : Integer.compare(sub, other.sub);
  }
}
