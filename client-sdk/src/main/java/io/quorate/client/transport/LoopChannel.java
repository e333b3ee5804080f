package io.quorate.client.transport;

import io.grpc.ManagedChannel;
import io.quorate.api.Internal;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A channel with the event loop that runs the callbacks of its calls. State that is confined to the
 * loop needs no lock.
 *
 * @param channel owned by the caller that opened it
 * @param loop owned by the factory; must never be blocked or shut down
 * @hidden
 */
@Internal
public record LoopChannel(ManagedChannel channel, ScheduledExecutorService loop)
    implements AutoCloseable {
  /** Cancels all calls immediately. */
  @Override
  public void close() {
    channel.shutdownNow();
  }
}
