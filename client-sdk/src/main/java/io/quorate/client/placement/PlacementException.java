package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.proto.PlacementError;

/** PD refused a request or did not respond in time. The message says what the caller can do. */
@Api
public final class PlacementException extends RuntimeException {
  private final PlacementError.Code code;

  public PlacementException(PlacementError.Code code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  /** Returns the error code. {@code UNAVAILABLE} also means that PD did not respond in time. */
  public PlacementError.Code code() {
    return code;
  }
}
