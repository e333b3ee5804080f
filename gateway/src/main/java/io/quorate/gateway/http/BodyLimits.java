package io.quorate.gateway.http;

import io.quorate.memory.RequestMemory;

/**
 * Limits of the body of a JSON request. They protect the memory of the parser; the cluster's
 * request limits apply afterwards.
 *
 * @param values each needs much more memory than its text
 */
record BodyLimits(int bytes, int values) {
  static final BodyLimits LEAST = new BodyLimits(4 << 20, 100_000);

  /** Enough for the highest request limits in Base64. */
  private static final int MAX_FACTOR = 6;

  /** A body and its decoded request are in the same pool, so the body may take half of it. */
  static BodyLimits of(RequestMemory memory) {
    long fitting = memory.pool(RequestMemory.Part.CALLS).limit() / 2 / LEAST.bytes;
    int factor = (int) Math.max(1, Math.min(MAX_FACTOR, fitting));
    return new BodyLimits(factor * LEAST.bytes, factor * LEAST.values);
  }
}
