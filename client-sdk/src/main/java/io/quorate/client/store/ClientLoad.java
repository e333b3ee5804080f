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
  private final Map<RequestKind, AtomicInteger> inFlight = new EnumMap<>(RequestKind.class);

  public ClientLoad() {
    for (RequestKind kind : RequestKind.values()) {
      inFlight.put(kind, new AtomicInteger());
    }
  }

  AtomicInteger inFlight(RequestKind kind) {
    return Objects.requireNonNull(inFlight.get(kind));
  }
}
