package io.quorate.client;

import io.quorate.api.Api;

/**
 * The request was not executed before its deadline, and certainly never will be. It can be retried,
 * unless {@link #isClusterReplaced}.
 */
@Api
public final class UnavailableException extends QuorateException {
  private final boolean busy;
  private final boolean clusterReplaced;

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
    this(message, busy, /* clusterReplaced= */ false);
  }

  private UnavailableException(String message, boolean busy, boolean clusterReplaced) {
    super(message);
    this.busy = busy;
    this.clusterReplaced = clusterReplaced;
  }

  private UnavailableException(UnavailableException original) {
    super(original);
    this.busy = original.busy;
    this.clusterReplaced = original.clusterReplaced;
  }

  /**
   * Returns the exception for a client whose cluster was replaced, for example in a test double.
   */
  public static UnavailableException clusterReplaced(String reason) {
    return new UnavailableException(
        "another cluster responds, as after a restore; open a new client: " + reason,
        /* busy= */ false,
        /* clusterReplaced= */ true);
  }

  /**
   * Returns whether another cluster has replaced the client's own, as after a restore. No retry
   * with this client helps. Open a new one, and discard the revisions and leases of this one.
   */
  public boolean isClusterReplaced() {
    return clusterReplaced;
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
