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
public interface RequestContext {
  /** Estimated bytes of the objects that hold one key and its value. */
  int KEY_OVERHEAD = 160;

  /** Has no limit and counts nothing. */
  RequestContext UNLIMITED = bytes -> {};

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

  /** Returns whether the caller has left. Its requests are then not sent, and not sent again. */
  default boolean isOver() {
    return false;
  }

  /**
   * Returns the flow of a gateway's client, whose share of a store the request takes; empty for the
   * share of this client.
   */
  default String flow() {
    return "";
  }

  /** Returns the permission check of a gateway's client, which its writes must keep passing. */
  default Authorization authorization() {
    return Authorization.NONE;
  }

  /** Returns a caller that has only this authorization. */
  static RequestContext of(Authorization authorization) {
    return authorization.equals(Authorization.NONE)
        ? UNLIMITED
        : new RequestContext() {
          @Override
          public void add(long bytes) {}

          @Override
          public Authorization authorization() {
            return authorization;
          }
        };
  }

  /** Adds the size of a part of a range, and returns the part. */
  default RangeResult count(RangeResult part) {
    if (!this.equals(UNLIMITED)) {
      add(bytes(part.kvs()));
    }
    return part;
  }

  /** Returns the estimated heap size of the keys and values. */
  static long bytes(List<KeyValue> kvs) {
    long bytes = 0;
    for (KeyValue kv : kvs) {
      bytes += kv.key().length() + kv.value().length() + KEY_OVERHEAD;
    }
    return bytes;
  }
}
