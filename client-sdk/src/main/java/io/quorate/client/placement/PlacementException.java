package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.proto.PlacementError;

/**
 * PD refused an administrative request or did not respond in time. The message says what the caller
 * can do. {@code QuorateException.of} converts it.
 */
@Api
public final class PlacementException extends RuntimeException {
  private final PlacementError.Code code;

  private final boolean outcomeUnknown;

  public PlacementException(PlacementError.Code code, String message) {
    this(code, message, /* outcomeUnknown= */ false);
  }

  PlacementException(PlacementError.Code code, String message, boolean outcomeUnknown) {
    super(message, null, false, false);
    this.code = code;
    this.outcomeUnknown = outcomeUnknown;
  }

  /**
   * Returns whether the request timed out after it was sent to a leader, which may have executed
   * it.
   */
  public boolean isOutcomeUnknown() {
    return outcomeUnknown;
  }

  /** Returns the error code. {@code UNAVAILABLE} also means that PD did not respond in time. */
  public PlacementError.Code code() {
    return code;
  }
}
