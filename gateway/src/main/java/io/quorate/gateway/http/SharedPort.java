package io.quorate.gateway.http;

import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.quorate.client.transport.ChannelFutures;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.ListenerTls;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * A port that a store shares with a placement driver, on one or more addresses. Connections to PD
 * move to PD's event loop, where the store's work cannot delay them. Thread-safe.
 */
public final class SharedPort {
  private final ConnectionLimit limit = ConnectionLimit.OF_PROCESS;
  private final Set<Channel> placementConnections = ConcurrentHashMap.newKeySet();
  private final IoThreads placementLoops;
  private final Optional<IoThreads> forwardingLoops;
  private final LateHttp http;
  private final BooleanSupplier storeAccepts;

  private SharedPort(
      IoThreads placementLoops,
      Optional<IoThreads> forwardingLoops,
      LateHttp http,
      BooleanSupplier storeAccepts) {
    this.forwardingLoops = forwardingLoops;
    this.placementLoops = placementLoops;
    this.http = http;
    this.storeAccepts = storeAccepts;
  }

  /** Returns a port that accepts only connections to PD until {@code http} is served. */
  public static SharedPort ofClients(IoThreads placementLoops, LateHttp http) {
    return new SharedPort(placementLoops, Optional.empty(), http, http::isServing);
  }

  /**
   * Returns a port that serves only gRPC.
   *
   * @param clientLoops take the connections with the requests of other servers' clients, so that
   *     these do not delay Raft
   */
  public static SharedPort ofPeers(IoThreads placementLoops, IoThreads clientLoops) {
    return new SharedPort(placementLoops, Optional.of(clientLoops), new LateHttp(), () -> true);
  }

  /**
   * Returns the credentials of one address. As for {@link HttpPort}, its server must disable the
   * handshake timeout.
   *
   * @throws IllegalArgumentException if a TLS file cannot be read or used
   */
  public ServerCredentials credentials(Optional<ListenerTls> tls, Protocols protocols) {
    return HttpPort.of(
        tls,
        protocols,
        http,
        limit,
        grpc -> new EventLoopSelector(grpc, storeAccepts, this::adopt, forwardingLoops));
  }

  private EventLoop adopt(Channel connection) {
    placementConnections.add(connection);
    ChannelFutures.ignore(
        connection.closeFuture().addListener(closed -> placementConnections.remove(connection)));
    return placementLoops.next();
  }

  /** Closes the connections to PD. Their streams never end, and would delay a graceful stop. */
  public void disconnectPlacement() {
    placementConnections.forEach(ProtocolDetector::closeNow);
  }
}
