package io.quorate.placement.node;

import io.quorate.api.Internal;

/**
 * A PD member failed to start. The message tells the administrator in one line what failed and what
 * to do. It has no stack trace.
 *
 * @hidden
 */
@Internal
public final class PlacementStartException extends RuntimeException {
  public PlacementStartException(String message) {
    super(message, null, false, false);
  }
}
