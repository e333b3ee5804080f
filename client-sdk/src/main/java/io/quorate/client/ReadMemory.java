package io.quorate.client;

import io.quorate.api.Internal;
import java.util.List;

/**
 * Counts the memory that the response to one request uses, part by part as it is read. An
 * implementation can end a request whose response grows too large. Must be thread-safe.
 *
 * @hidden
 */
@Internal
@FunctionalInterface
public interface ReadMemory {
  /** Estimated bytes of the objects that hold one key and its value. */
  int KEY_OVERHEAD = 160;

  /** Has no limit and counts nothing. */
  ReadMemory UNLIMITED = bytes -> {};

  /**
   * Adds the size of a part that was read. Sizes are never subtracted.
   *
   * @throws RuntimeException to end the request, which then fails with this exception
   */
  void add(long bytes);

  /**
   * Returns the largest result that one region may return for a transaction or deletion; 0 for no
   * limit.
   */
  default long maxResultBytes() {
    return 0;
  }

  /** Adds the size of a part of a range, and returns the part. */
  default RangeResult count(RangeResult part) {
    if (!this.equals(UNLIMITED)) {
      add(bytes(part.kvs()));
    }
    return part;
  }

  private static long bytes(List<KeyValue> kvs) {
    long bytes = 0;
    for (KeyValue kv : kvs) {
      bytes += kv.key().length() + kv.value().length() + KEY_OVERHEAD;
    }
    return bytes;
  }
}
