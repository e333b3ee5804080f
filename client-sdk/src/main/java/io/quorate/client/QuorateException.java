package io.quorate.client;

import io.quorate.api.Api;
import org.jspecify.annotations.Nullable;

/**
 * A request failed. The subclass says what is known: after {@link RefusedException} and {@link UnavailableException}
 * nothing was written, after {@link OutcomeUnknownException} the write may have been executed, and {@link
 * ClientClosedException} means that the client was closed before the request was sent.
 */
@Api
public abstract sealed class QuorateException extends RuntimeException
    permits RefusedException, OutcomeUnknownException, UnavailableException, ClientClosedException {
  QuorateException(@Nullable String message) {
    super(message, null, true, /* writableStackTrace= */ false);
  }

  QuorateException(QuorateException original) {
    super(original.getMessage(), original, true, true);
  }

  /** Returns a copy with the stack trace of the calling thread, to throw after waiting for a future. */
  public final QuorateException rethrown() {
    return copy();
  }

  abstract QuorateException copy();
}
