package io.quorate.embedded;

import io.quorate.api.Api;

/**
 * A cluster was not ready in time. The message says in one line what is missing. The exception has
 * no stack trace, since it reports a state and no defect.
 */
@Api
public final class NotServingException extends RuntimeException {
  public NotServingException(String message) {
    super(message, null, false, false);
  }
}
