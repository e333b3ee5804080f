package io.quorate.raft.transport;

import io.quorate.api.Internal;

/**
 * The stream of a snapshot has ended early. Another connection may succeed.
 *
 * @hidden
 */
@Internal
public final class BrokenFetchException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  BrokenFetchException(String message, Throwable cause) {
    super(message, cause);
  }
}
