package io.quorate.model;

import io.quorate.api.Internal;
import java.util.Arrays;

/**
 * Shortens keys that only divide the keyspace. Such keys are copied into descriptors, leases and
 * samples, while a user's key may have more than a megabyte. Pure.
 *
 * @hidden
 */
@Internal
public final class Borders {
  /** Keys up to this length stay as they are. */
  public static final int SHORT_BYTES = 128;

  private Borders() {}

  /**
   * Returns a short key that is above {@code before} and not above {@code key}. It is longer than
   * {@link #SHORT_BYTES} only if the two keys have that much in common.
   */
  public static Bytes between(Bytes before, Bytes key) {
    int common = Arrays.mismatch(before.unsafeArray(), key.unsafeArray());
    return cut(key, Math.max(SHORT_BYTES, common + 1));
  }

  /** Returns a range with short borders that contains the given one. */
  public static KeyRange widen(KeyRange range) {
    Bytes end = range.end();
    return range.start().length() <= SHORT_BYTES && end.length() <= SHORT_BYTES
        ? range
        : KeyRange.of(
            cut(range.start(), SHORT_BYTES),
            end.length() <= SHORT_BYTES
                ? end
                : KeyRange.prefix(cut(end, SHORT_BYTES)).end());
  }

  private static Bytes cut(Bytes key, int length) {
    return key.length() <= length ? key : Bytes.wrap(Arrays.copyOf(key.unsafeArray(), length));
  }
}
