package io.quorate.client.store;

import io.quorate.api.Internal;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the requests that one client has in flight to all stores. Its connections share it.
 * Thread-safe.
 *
 * @hidden
 */
@Internal
public final class ClientLoad {
  private final Map<SendLane, AtomicInteger> inFlight = new EnumMap<>(SendLane.class);

  public ClientLoad() {
    for (SendLane kind : SendLane.values()) {
      inFlight.put(kind, new AtomicInteger());
    }
  }

  AtomicInteger inFlight(SendLane kind) {
    return Objects.requireNonNull(inFlight.get(kind));
  }
}
