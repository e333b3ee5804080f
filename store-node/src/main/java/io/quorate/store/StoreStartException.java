package io.quorate.store;

import io.quorate.api.Api;

/**
 * A store could not start. The message says why and what to do, in one line. The exception has no stack trace, since it
 * reports a state and no defect.
 */
@Api
public final class StoreStartException extends RuntimeException {
  public StoreStartException(String message) {
    super(message, null, false, false);
  }
}
