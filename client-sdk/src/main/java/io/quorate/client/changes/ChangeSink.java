package io.quorate.client.changes;

import java.io.IOException;
import java.util.Optional;

/**
 * Destination of a {@link ChangeFeed} that stores each batch together with its checkpoint, for
 * example in one transaction. A {@link ChangeSinkLoop} fills it, so that every change is stored
 * exactly once, also after failures and restarts. Called by one thread at a time.
 */
public interface ChangeSink extends AutoCloseable {
  /**
   * Returns the checkpoint of the last stored batch. Called at the start, and after every failed
   * call. An earlier {@link #store} whose outcome is unknown must not take effect after this method
   * has returned.
   *
   * @return empty if nothing was stored yet
   * @throws IOException if a later attempt can succeed; every other exception ends the feed
   */
  Optional<Checkpoint> resume() throws IOException, InterruptedException;

  /**
   * Stores a batch and its checkpoint: after a crash, either both exist or neither does.
   *
   * @throws IOException if the batch was not stored or the outcome is unknown; every other
   *     exception ends the feed
   */
  void store(ChangeBatch batch) throws IOException, InterruptedException;

  @Override
  void close() throws IOException;
}
