package io.quorate.client;

import io.quorate.api.Api;

/**
 * The request was not executed before its deadline, and certainly never will be. It can be retried.
 */
@Api
public final class UnavailableException extends QuorateException {
  private final boolean busy;

  /**
   * Creates the exception.
   *
   * @param message the reason, in one line
   */
  public UnavailableException(String message) {
    this(message, /* busy= */ false);
  }

  /**
   * Creates the exception.
   *
   * @param busy whether the cluster or this client was overloaded
   */
  public UnavailableException(String message, boolean busy) {
    super(message);
    this.busy = busy;
  }

  private UnavailableException(UnavailableException original) {
    super(original);
    this.busy = original.busy;
  }

  /**
   * Returns whether the request failed because of overload. Send fewer requests at the same time.
   */
  public boolean isBusy() {
    return busy;
  }

  @Override
  UnavailableException copy() {
    return new UnavailableException(this);
  }
}
