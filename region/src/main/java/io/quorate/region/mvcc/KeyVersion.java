package io.quorate.region.mvcc;

import io.quorate.model.Bytes;

/**
 * One version of a key.
 *
 * @param key user key
 * @param version never a tombstone in the result of a range read
 */
public record KeyVersion(Bytes key, Version version) {
  /** Estimated size of the objects that hold a key in a result and in its message. */
  public static final int OBJECT_BYTES = 200;

  /** Returns the size that counts towards byte limits: key, value and 32 bytes for the numbers. */
  public long weight() {
    return key.length() + version.value().length() + 32L;
  }

  /** Estimates the heap that the key takes in a result. */
  public long heapBytes() {
    return weight() + OBJECT_BYTES;
  }
}
