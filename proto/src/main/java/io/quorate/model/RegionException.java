package io.quorate.model;

import io.quorate.api.Internal;

/**
 * Passes a {@link RegionError} through futures. It has no stack trace, since it is a regular
 * response and created often.
 *
 * @hidden
 */
@Internal
public final class RegionException extends RuntimeException {
  private final transient RegionError error;

  public RegionException(RegionError error) {
    super(error.message(), null, false, false);
    this.error = error;
  }

  public RegionError error() {
    return error;
  }
}
