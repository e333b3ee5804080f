package io.quorate.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import io.quorate.region.engine.StoreEngineConfig;
import java.net.InetSocketAddress;

/**
 * Starts stores that share a JVM and yet have their own proxy for outgoing connections. Stateless.
 *
 * @hidden
 */
@Internal
public final class ProxiedStores {
  private ProxiedStores() {}

  public static StoreNode start(
      StoreConfig config,
      MeterRegistry metrics,
      StoreEngineConfig limits,
      InetSocketAddress proxy) {
    return StoreNode.start(config, metrics, limits, StoreProcess.standalone(config, opened -> {
      StorePorts ports = StorePorts.bind(config, metrics, opened);
      ports.clientLoops().connectThrough(proxy);
      ports.peerLoops().connectThrough(proxy);
      return ports;
    }));
  }
}
