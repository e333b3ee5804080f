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
  /** The borders of a range up to this length stay as they are. */
  public static final int SHORT_BYTES = 128;

  private Borders() {}

  /**
   * Returns the shortest prefix of {@code key} that is above {@code before}. Every user learns the
   * borders of regions for its routing, so they reveal no more of a key than they must.
   */
  public static Bytes between(Bytes before, Bytes key) {
    return cut(key, Arrays.mismatch(before.unsafeArray(), key.unsafeArray()) + 1);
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
