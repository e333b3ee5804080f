package io.quorate.client.recipe;

import io.quorate.model.Bytes;

/**
 * An ownership, or the place in its queue, was lost. Stop using the protected resource, since
 * another client may own it.
 */
public final class LostException extends RuntimeException {
  private final Loss why;

  LostException(Loss why, Bytes key) {
    super(key + " is not held: " + why.name().toLowerCase(java.util.Locale.ROOT).replace('_', ' '));
    this.why = why;
  }

  public Loss why() {
    return why;
  }
}
