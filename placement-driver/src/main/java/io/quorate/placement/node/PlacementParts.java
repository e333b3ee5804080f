package io.quorate.placement.node;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.model.HostNames;
import io.quorate.model.PlacementTraffic;
import io.quorate.placement.node.security.PeerCertificateInterceptor;
import io.quorate.placement.node.security.PeerNameInterceptor;
import io.quorate.raft.transport.ChannelFactory;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connections, metrics and keys that the process provides to a PD member.
 *
 * @param servers creates the gRPC server
 * @param channels creates connections to other members
 * @param metrics registry for the member's metrics
 * @param key key by which processes of the cluster authenticate to each other; if absent, they do
 *     not
 * @param certificates whether a caller without a token is identified by the name in its
 *     certificate; use it only if client certificates are required
 * @param options the settings of the cluster that the process was given, by name
 * @param inherited those that its server has from a leader of release 0.9
 * @hidden
 */
@Internal
public record PlacementParts(
    ServerFactory servers,
    ChannelFactory channels,
    MeterRegistry metrics,
    Optional<ClusterKey> key,
    boolean certificates,
    Map<String, String> options,
    Map<String, String> inherited) {
  private static final Logger LOG = LoggerFactory.getLogger(PlacementParts.class);
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

  /** Returns a copy with this setting of {@code certificates}. */
  public PlacementParts withCertificates(boolean naming) {
    return with(builder -> builder.certificates = naming);
  }

  /**
   * Returns a copy that connects to other members with these channels. They must be marked as
   * {@link PlacementTraffic}.
   */
  public PlacementParts withChannels(ChannelFactory toMembers) {
    return with(builder -> builder.channels = toMembers);
  }

  /** Returns a copy with these settings of the cluster. */
  public PlacementParts withOptions(Map<String, String> given) {
    return with(builder -> builder.options = Map.copyOf(given));
  }

  /** Returns a copy with these settings from a leader of release 0.9. */
  public PlacementParts withInherited(Map<String, String> settings) {
    return with(builder -> builder.inherited = Map.copyOf(settings));
  }

  /**
   * Returns a copy that admits the requests of cluster processes only from certificates with one of
   * these common names.
   *
   * @param names empty: no restriction
   */
  public PlacementParts withPeerNames(Set<String> names) {
    if (names.isEmpty()) {
      return this;
    }
    ServerFactory restricted =
        address -> servers.at(address).intercept(new PeerNameInterceptor(names));
    return with(builder -> builder.servers = restricted);
  }

  private static void reportClock(String server, Duration ahead) {
    LOG.warn(
        "clock differs from the server's, synchronize both by NTP: server={} ahead_s={}",
        server,
        ahead.toSeconds());
  }

  /** Creates the builder of a server with the owner's settings for TLS and event loops. */
  public interface ServerFactory {
    NettyServerBuilder at(SocketAddress address);
  }

  /** Returns parts without TLS and without a cluster key. */
  public static PlacementParts plaintext(MeterRegistry metrics) {
    return plaintext(metrics, Optional.empty());
  }

  /** Returns parts without TLS. */
  public static PlacementParts plaintext(MeterRegistry metrics, Optional<ClusterKey> key) {
    return of(
        InsecureServerCredentials.create(), InsecureChannelCredentials.create(), metrics, key);
  }

  /**
   * Returns parts with these credentials.
   *
   * @param listening for the member's port
   * @param connecting for connections to other members
   */
  public static PlacementParts of(
      ServerCredentials listening,
      ChannelCredentials connecting,
      MeterRegistry metrics,
      Optional<ClusterKey> key) {
    return new PlacementParts(
        // With a fixed window, gRPC sends no pings to measure the bandwidth.
        address -> NettyServerBuilder.forAddress(address, listening)
            .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
            .intercept(new PeerCertificateInterceptor()),
        hostPort -> NettyChannelBuilder.forTarget(HostNames.target(hostPort), connecting)
            .keepAliveTime(KEEP_ALIVE.toMillis(), TimeUnit.MILLISECONDS)
            .keepAliveWithoutCalls(true)
            .flowControlWindow(PlacementTraffic.WINDOW_BYTES)
            .intercept(PlacementTraffic.fromPeer())
            .intercept(
                key.map(known -> Callers.asSystem(known, PlacementParts::reportClock)).stream()
                    .toList())
            .build(),
        metrics,
        key,
        /* certificates= */ false,
        Map.of(),
        Map.of());
  }

  private PlacementParts with(Consumer<Builder> change) {
    Builder builder = new Builder();
    change.accept(builder);
    return builder.build();
  }

  /** Mutable copy of the configuration. Not thread-safe; used within one call. */
  private final class Builder {
    private ServerFactory servers = PlacementParts.this.servers;
    private ChannelFactory channels = PlacementParts.this.channels;
    private MeterRegistry metrics = PlacementParts.this.metrics;
    private Optional<ClusterKey> key = PlacementParts.this.key;
    private boolean certificates = PlacementParts.this.certificates;
    private Map<String, String> options = PlacementParts.this.options;
    private Map<String, String> inherited = PlacementParts.this.inherited;

    PlacementParts build() {
      return new PlacementParts(servers, channels, metrics, key, certificates, options, inherited);
    }
  }
}
