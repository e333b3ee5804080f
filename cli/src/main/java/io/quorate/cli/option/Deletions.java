package io.quorate.cli.option;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;

/** Keeps an empty word, such as an unset variable, from widening a deletion. Pure. */
public final class Deletions {
  private static final KeyRange NEARLY_ALL = KeyRange.of(Bytes.fromHex("00"), Bytes.fromHex("ff"));

  private Deletions() {}

  /**
   * Returns the range if it may be deleted.
   *
   * @param allKeys whether {@code --all-keys} is given
   */
  public static KeyRange confirmed(KeyRange range, boolean allKeys) {
    if (range.contains(NEARLY_ALL) != allKeys) {
      throw new IllegalArgumentException(
          allKeys
              ? "--all-keys cannot be used with a key"
              : "this would delete all keys: add --all-keys if you mean that");
    }
    if (range.start().isEmpty() && !allKeys) {
      throw new IllegalArgumentException("the key is empty");
    }
    return range;
  }
}
