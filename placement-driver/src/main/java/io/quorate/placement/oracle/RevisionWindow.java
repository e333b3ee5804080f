package io.quorate.placement.oracle;

/**
 * The revisions that the leader of one term may assign: (counter, bound]. Immutable; the
 * {@link OracleHost} of the leader holds the current one.
 *
 * <p>Revisions are unique across leaders. A leader assigns only revisions above its start and never
 * above a committed bound, and every later leader starts above the greatest committed bound. The
 * start itself is never assigned: it is the current revision before the first write. So an empty
 * cluster is at revision 1, and its first write gets 2.
 *
 * @param term term of the leader
 * @param counter last assigned revision, or the start
 * @param bound last revision that may be assigned; below the counter until a bound is committed in
 *     this term
 */
public record RevisionWindow(long term, long counter, long bound) {
  /**
   * Returns the window of a new leader.
   *
   * @param persistedBound greatest bound committed in all earlier terms, 0 if there was none
   */
  public static RevisionWindow startOf(long term, long persistedBound) {
    return new RevisionWindow(term, persistedBound + 1, persistedBound);
  }

  /** Returns whether this many revisions can be assigned now. */
  public boolean holds(int count) {
    return bound - counter >= count;
  }

  /** Returns the window after assigning the revisions (counter, counter + count]. */
  public RevisionWindow take(int count) {
    if (count < 1 || !holds(count)) {
      throw new IllegalStateException("cannot allocate " + count + " revisions from " + this);
    }
    return new RevisionWindow(term, counter + count, bound);
  }

  /** Returns whether half of the window is used, so that the next bound should be proposed. */
  public boolean isExtensionDue(long size) {
    return bound - counter <= size / 2;
  }

  /**
   * Returns a window that assigns nothing up to this number. A greater bound must be committed
   * already.
   */
  public RevisionWindow raisedTo(long number) {
    return new RevisionWindow(term, Math.max(counter, number), bound);
  }

  /** Returns the window after a bound was committed in this term. */
  public RevisionWindow extendedTo(long committedBound) {
    return new RevisionWindow(term, counter, Math.max(bound, committedBound));
  }
}
