package io.quorate.cli.exit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Waits for requests that change the state of the placement drivers. Stateless. */
public final class PlacementChange {
  private PlacementChange() {}

  /**
   * Returns the response. A lost one ends the command with an unknown outcome, which a lost
   * response to a read does not.
   */
  public static <T> T await(CompletableFuture<T> request) {
    try {
      return request.join();
    } catch (CompletionException e) {
      Failure failure = Failure.ofChange(e);
      throw failure.exitCode() == ExitCode.UNKNOWN ? new CommandFailedException(failure) : e;
    }
  }
}
