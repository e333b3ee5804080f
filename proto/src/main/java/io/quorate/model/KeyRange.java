package io.quorate.model;

import io.quorate.api.Api;

/**
 * Half-open range of keys {@code [start, end)}.
 *
 * @param start first key in the range; empty means from the first key of the keyspace
 * @param end first key after the range; empty means up to the last key of the keyspace
 */
@Api
public record KeyRange(Bytes start, Bytes end) {
  public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, Bytes.EMPTY);

  public static KeyRange of(Bytes start, Bytes end) {
    return new KeyRange(start, end);
  }

  /** Returns the range that contains only this key. */
  public static KeyRange single(Bytes key) {
    return new KeyRange(key, key.next());
  }

  public static KeyRange prefix(Bytes prefix) {
    return new KeyRange(prefix, prefix.prefixEnd());
  }

  public boolean isUnbounded() {
    return end.isEmpty();
  }

  /** Returns whether the range contains no key. */
  public boolean isEmpty() {
    return !end.isEmpty() && start.compareTo(end) >= 0;
  }

  public boolean isSingle() {
    return end.length() == start.length() + 1
        && end.at(start.length()) == 0
        && end.startsWith(start);
  }

  public boolean contains(Bytes key) {
    return key.compareTo(start) >= 0 && (end.isEmpty() || key.compareTo(end) < 0);
  }

  public boolean contains(KeyRange other) {
    return other.start.compareTo(start) >= 0 && compareEnds(other.end, end) <= 0;
  }

  public boolean overlaps(KeyRange other) {
    return (end.isEmpty() || other.start.compareTo(end) < 0)
        && (other.end.isEmpty() || start.compareTo(other.end) < 0);
  }

  /** Returns the intersection of both ranges, which may be empty. */
  public KeyRange intersect(KeyRange other) {
    Bytes from = start.compareTo(other.start) >= 0 ? start : other.start;
    Bytes to = compareEnds(end, other.end) <= 0 ? end : other.end;
    return new KeyRange(from, to);
  }

  /** Compares two range ends. An empty end is greater than every other one. */
  public static int compareEnds(Bytes left, Bytes right) {
    if (left.isEmpty() || right.isEmpty()) {
      return Boolean.compare(left.isEmpty(), right.isEmpty());
    }
    return left.compareTo(right);
  }

  @Override
  public String toString() {
    return "[" + start + ", " + (end.isEmpty() ? "∞" : end) + ")";
  }
}
