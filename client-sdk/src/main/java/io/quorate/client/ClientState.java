package io.quorate.client;

import io.quorate.api.Internal;
import io.quorate.client.route.Route;
import io.quorate.client.route.UnreachableLeaders;
import io.quorate.concurrent.Futures;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.RequestLimits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Shows a gateway what its client knows of the cluster. Thread-safe; never blocks.
 *
 * @hidden
 */
@Internal
public record ClientState(QuorateClient client) {
  public UnreachableLeaders unreachableLeaders() {
    return client.unreachableLeaders();
  }

  /** Returns whether the known routes have one region for all the keys. */
  public boolean isInOneRegion(KeyRange keys) {
    Route route = client.regions().directory().table().find(keys.start());
    return route != null && route.region().range().contains(keys);
  }

  /** Loads the first routes, unless they are known. */
  public void loadRoutes() {
    Futures.ignore(client.regions().directory().load(Bytes.EMPTY));
  }

  /** Returns the cluster's limits. They are current if they do not cover the needed ones. */
  public CompletableFuture<RequestLimits> limits(RequestLimits needed, Optional<Duration> timeout) {
    return client.regions().limits().get(needed, client.regions().deadlineNanos(timeout));
  }
}
