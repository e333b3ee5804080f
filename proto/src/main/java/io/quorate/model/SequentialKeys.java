package io.quorate.model;

import io.quorate.api.Api;

/**
 * Builds the keys of appends: a prefix and a revision in 19 decimal digits. Their order is that of
 * the revisions. Pure.
 */
@Api
public final class SequentialKeys {
  private static final int DIGITS = 19;

  private SequentialKeys() {}

  /** Returns the key that an append to the prefix creates at a revision. */
  public static Bytes of(Bytes prefix, long revision) {
    if (revision < 0) {
      throw new IllegalArgumentException("a revision must not be negative: " + revision);
    }
    String digits = Long.toString(revision);
    return prefix.concat(Bytes.utf8("0".repeat(DIGITS - digits.length()) + digits));
  }

  /** Returns the range of the keys that appends to the prefix create after a revision. */
  public static KeyRange after(Bytes prefix, long revision) {
    return KeyRange.of(of(prefix, revision).next(), of(prefix, Long.MAX_VALUE).next());
  }
}
