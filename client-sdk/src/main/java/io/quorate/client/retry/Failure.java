package io.quorate.client.retry;

import io.quorate.api.Internal;
import io.quorate.model.RegionError;

/**
 * Reason of a failed attempt.
 *
 * @hidden
 */
@Internal
public sealed interface Failure {
  /** Returns a one-line description. */
  String message();

  /** Returns whether a write may have been executed, or may still be. */
  boolean mayHaveHappened();

  /** The store returned a region error. */
  record Rejected(RegionError error) implements Failure {
    @Override
    public String message() {
      return error.getClass().getSimpleName() + ": " + error.message();
    }

    @Override
    public boolean mayHaveHappened() {
      return error.mayHaveHappened();
    }
  }

  /**
   * The connection failed.
   *
   * @param sent whether the request had been sent
   */
  record Broken(boolean sent, String message) implements Failure {
    @Override
    public boolean mayHaveHappened() {
      return sent;
    }
  }

  /** The store did not respond in time. */
  record TimedOut(boolean sent, String message) implements Failure {
    @Override
    public boolean mayHaveHappened() {
      return sent;
    }
  }

  /** No route to the region is known. */
  record NoRoute(String message) implements Failure {
    @Override
    public boolean mayHaveHappened() {
      return false;
    }
  }

  /** A limit of this client was exceeded. */
  record Overloaded(String message) implements Failure {
    @Override
    public boolean mayHaveHappened() {
      return false;
    }
  }

  /** The client was closed during the request. */
  record Closed(boolean sent, String message) implements Failure {
    @Override
    public boolean mayHaveHappened() {
      return sent;
    }
  }
}
