package io.quorate.placement.node.group;

import io.quorate.proto.OracleRequest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * What PD's leader knows of the gateways without a store. They do not register, but each asks for
 * the namespaces every second. Callers pass the time. Thread-safe.
 */
public final class KnownGateways {
  /** A gateway that is silent for this long has stopped. */
  public static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final int PORT_MAX = 65_535;

  /** When a gateway with this port has last asked. */
  private final Map<Integer, Long> ports = new ConcurrentHashMap<>();

  /** Records a request for the namespaces from a process of the cluster. */
  public void onRequest(OracleRequest request, long nowNanos) {
    if (request.getGatewayPort() > 0 && request.getGatewayPort() <= PORT_MAX) {
      ports.put(request.getGatewayPort(), nowNanos);
    }
  }

  public boolean listensOn(int port, long nowNanos) {
    Long at = ports.get(port);
    return at != null && nowNanos - at < SILENCE_NANOS;
  }
}
