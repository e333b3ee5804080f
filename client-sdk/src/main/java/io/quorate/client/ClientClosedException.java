package io.quorate.client;

import io.quorate.api.Api;

/** The client was closed before the request was sent. The request was certainly not executed. */
@Api
public final class ClientClosedException extends QuorateException {
  /**
   * Creates the exception.
   *
   * @param message the reason, in one line
   */
  public ClientClosedException(String message) {
    super(message);
  }

  private ClientClosedException(ClientClosedException original) {
    super(original);
  }

  @Override
  ClientClosedException copy() {
    return new ClientClosedException(this);
  }
}
