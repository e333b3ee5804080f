package io.quorate.client.call;

import io.quorate.client.SortOrder;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/** Divides a range at the position of a scan in ascending or descending key order. Pure. */
public final class ScanRanges {
  /** A range without keys. An empty end would mean "no end". */
  public static final KeyRange NOTHING = KeyRange.of(Bytes.EMPTY.next(), Bytes.EMPTY.next());

  private ScanRanges() {}

  /** Returns the part of the range that a scan reads after one of its keys. */
  public static KeyRange after(KeyRange range, Bytes key, SortOrder order) {
    return after(range, KeyRange.single(key), order);
  }

  /** Returns the part of the range that a scan reads after another part. */
  public static KeyRange after(KeyRange range, KeyRange part, SortOrder order) {
    if (order == SortOrder.ASCENDING) {
      return part.isUnbounded() ? NOTHING : KeyRange.of(part.end(), range.end());
    }
    // No key is smaller than the byte 00, and a range that ends there would mean the empty key.
    return part.start().compareTo(NOTHING.start()) <= 0
        ? NOTHING
        : KeyRange.of(range.start(), part.start());
  }

  /** Returns the part of the range that a scan has read when it returns one of its keys. */
  public static KeyRange through(KeyRange range, Bytes key, SortOrder order) {
    return order == SortOrder.ASCENDING
        ? KeyRange.of(range.start(), key.next())
        : KeyRange.of(key, range.end());
  }
}
