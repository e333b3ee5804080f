package io.quorate.client.changes;

import java.io.IOException;
import java.util.Optional;

/**
 * A sink whose checkpoint does not follow each batch: it makes several batches durable together, or
 * shares its work with standby processes. After a failure, a {@link ChangeSinkLoop} opens the feed
 * again at whatever checkpoint {@link #resume} returns. The sink must drop or overwrite what it
 * received after that checkpoint.
 */
public interface BufferedChangeSink extends ChangeSink {
  /**
   * Makes batches durable if it is time. Called about once a second, also without new batches.
   *
   * @return the last durable checkpoint, whose history the cluster may then remove; empty if there
   *     is none yet
   * @throws IOException if a later attempt can succeed
   */
  Optional<Checkpoint> sync() throws IOException, InterruptedException;
}
