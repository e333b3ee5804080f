package io.quorate.region.serve.call;

import io.quorate.region.command.Outcome;

/**
 * Receives the outcome of a write before the response is sent. Used where an outcome may lead to
 * something other than a response, such as a retry.
 */
@FunctionalInterface
public interface OutcomeHandler {
  /**
   * Returns whether this handler sends the response, now or later. If not, the caller responds with
   * the outcome.
   */
  boolean handle(Call call, Outcome outcome);
}
