package io.quorate.failure;

import io.quorate.api.Internal;

/**
 * Remedies that several error messages share.
 *
 * @hidden
 */
@Internal
public final class Advice {
  /**
   * A refused data directory may hold the last copy of some keys, so no message advises deleting
   * it.
   */
  public static final String NEW_DIRECTORY =
      "Keep this directory. Only when 'quorate recover show' exits with 0 without this process, move the directory aside, and start with an empty one";

  private Advice() {}
}
