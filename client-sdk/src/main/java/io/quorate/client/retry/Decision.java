package io.quorate.client.retry;

import io.quorate.api.Internal;

/**
 * Action after a failed attempt.
 *
 * @hidden
 */
@Internal
public sealed interface Decision {
  /**
   * Retry the request.
   *
   * @param pauseMillis delay before the next attempt; 0: immediately
   * @param otherPeer whether to forget the current leader of the region
   * @param refresh whether to load the route from PD again
   */
  record Retry(long pauseMillis, boolean otherPeer, boolean refresh) implements Decision {}

  /** Return the error to the caller. */
  record GiveUp(Verdict verdict, String message) implements Decision {}

  /** What the error says about the request. */
  enum Verdict {
    /** The request was certainly not executed, and never will be. */
    NOT_DONE,
    /** Same as {@link #NOT_DONE}, because of overload. */
    BUSY,
    /** The request may have been executed, or may still be. */
    UNKNOWN,
    /** The client was closed. The request was certainly not executed. */
    CLOSED
  }
}
