package io.quorate.client.watch;

/**
 * Position of an event in the history of the keyspace. It does not change when regions are split or
 * merged. Immutable.
 *
 * @param sub sub-revision: position among the events of the revision, over all regions
 */
record Position(long revision, int sub) implements Comparable<Position> {
  /** Returns the first position after all events of a revision. */
  static Position after(long revision) {
    return new Position(revision + 1, 0);
  }

  /** Returns the position that directly follows this one. */
  Position next() {
    return new Position(revision, sub + 1);
  }

  boolean isBefore(Position other) {
    return compareTo(other) < 0;
  }

  @Override
  public int compareTo(Position other) {
    int byRevision = Long.compare(revision, other.revision);
    return byRevision != 0 ? byRevision : Integer.compare(sub, other.sub);
  }
}
