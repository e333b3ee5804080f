package io.quorate.client.txn;

import io.quorate.api.Internal;
import java.util.concurrent.CompletableFuture;

/**
 * Blocks a thread on a future. Implemented by the client, which converts the exceptions.
 *
 * @hidden
 */
@Internal
public interface Waiting {
  /**
   * Returns the value or throws the exception of the future.
   *
   * @param writes whether the outcome is unknown if the thread is interrupted
   */
  <T> T on(CompletableFuture<T> future, boolean writes);
}
