package io.quorate.client.relay;

import io.grpc.ManagedChannel;
import java.util.Optional;

/** Opens channels to one process. Thread-safe. */
@FunctionalInterface
public interface Dialer {
  /**
   * Returns a channel that the caller must shut down.
   *
   * @param relay address of the process that forwards its calls; empty: none
   */
  ManagedChannel open(Optional<String> relay);
}
