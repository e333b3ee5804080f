package io.quorate.store;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.api.Internal;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.Credentials;
import io.quorate.client.migration.EtcdChannel;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.IoThreads;
import io.quorate.client.transport.ListenerTls;
import io.quorate.client.transport.TransportConfig;
import io.quorate.gateway.EtcdGateway;
import io.quorate.gateway.http.LateHttp;
import io.quorate.health.HealthProbe;
import io.quorate.memory.RequestMemory;
import io.quorate.migration.ForwardingHost;
import io.quorate.model.HostPort;
import io.quorate.model.KeepAlive;
import io.quorate.store.listen.AuthInterceptors;
import io.quorate.store.listen.GrpcMetrics;
import io.quorate.store.listen.ListenerHost;
import io.quorate.store.listen.NamespacePorts;
import io.quorate.store.listen.NetworkBytes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process that serves etcd's API without data of its own: a port with a gateway. Start and close
 * it on the same thread.
 *
 * @hidden
 */
@Internal
public final class GatewayNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayNode.class);
  private static final Duration CLOSE_GRACE = Duration.ofSeconds(2);

  private final IoThreads io;
  private final ListenerHost clients;
  private final EtcdGateway gateway;
  private final NamespacePorts namespacePorts;
  private final String address;
  private final Optional<ForwardingHost> forwarding;

  /**
   * Configuration of a gateway process.
   *
   * @param listen address to listen on
   * @param advertise address for clients, if it differs
   * @param tls TLS configuration of the port; absent: no TLS
   * @param cluster configuration of the client for the cluster
   * @param messageBytesMax maximum size of a received message
   * @param progressEvery interval of progress notifications on idle watches
   * @param key cluster key; without it the gateway has only the permissions of an anonymous client
   * @param memory memory for requests
   * @param forwarding etcd cluster that receives the calls until a migration opens this cluster;
   *     absent: none
   * @param clientKeepAlive pings on the connections of clients; absent: etcd's defaults
   */
  public record Setup(
      HostPort listen,
      Optional<HostPort> advertise,
      Optional<ListenerTls> tls,
      ClientConfig cluster,
      int messageBytesMax,
      Duration progressEvery,
      Optional<ClusterKey> key,
      RequestMemory memory,
      Optional<Forwarding> forwarding,
      Optional<KeepAlive> clientKeepAlive) {
    /** Uses etcd's defaults for the pings of clients. */
    public Setup(
        HostPort listen,
        Optional<HostPort> advertise,
        Optional<ListenerTls> tls,
        ClientConfig cluster,
        int messageBytesMax,
        Duration progressEvery,
        Optional<ClusterKey> key,
        RequestMemory memory,
        Optional<Forwarding> forwarding) {
      this(
          listen,
          advertise,
          tls,
          cluster,
          messageBytesMax,
          progressEvery,
          key,
          memory,
          forwarding,
          Optional.empty());
    }

    /** Creates the configuration of a gateway that does not forward calls. */
    public Setup(
        HostPort listen,
        Optional<HostPort> advertise,
        Optional<ListenerTls> tls,
        ClientConfig cluster,
        int messageBytesMax,
        Duration progressEvery,
        Optional<ClusterKey> key,
        RequestMemory memory) {
      this(
          listen,
          advertise,
          tls,
          cluster,
          messageBytesMax,
          progressEvery,
          key,
          memory,
          Optional.empty());
    }

    /** Uses the default memory. */
    public Setup(
        HostPort listen,
        Optional<HostPort> advertise,
        Optional<ListenerTls> tls,
        ClientConfig cluster,
        int messageBytesMax,
        Duration progressEvery,
        Optional<ClusterKey> key) {
      this(
          listen,
          advertise,
          tls,
          cluster,
          messageBytesMax,
          progressEvery,
          key,
          RequestMemory.ofHeap());
    }

    public Setup {
      advertise.ifPresent(advertised -> StoreAddresses.requireReachable("--advertise", advertised));
      if (advertise.isEmpty() && listen.isWildcard()) {
        throw new IllegalArgumentException("clients cannot connect to " + listen
            + ": set --advertise to the HOST:PORT at which clients reach this gateway");
      }
    }
  }

  /**
   * An etcd cluster to forward calls to.
   *
   * @param members addresses of its members for clients
   */
  public record Forwarding(List<Endpoint> members, TransportConfig transport) {
    public Forwarding {
      members = List.copyOf(members);
    }

    private EtcdChannel open() {
      return new EtcdChannel(
          members,
          transport.withMaxMessageBytes(
              Math.max(transport.maxMessageBytes(), ForwardingHost.messageBytesMax())));
    }
  }

  private GatewayNode(Setup setup, MeterRegistry metrics, IoThreads io) {
    this.io = io;
    LateHttp http = new LateHttp();
    clients = ListenerHost.bindClients(
        io::serve,
        setup.listen(),
        setup.tls(),
        http,
        new ListenerHost.Settings(
            "--listen",
            setup.messageBytesMax(),
            setup.clientKeepAlive(),
            new NetworkBytes(metrics, "clients"),
            AuthInterceptors.ofClients(setup.key(), setup.tls(), setup.cluster().tracer())));
    try {
      address =
          setup.advertise().orElse(setup.listen().withPort(clients.port())).toString();

      RequestMemory memory = setup.memory();
      StoreMetrics.bind(metrics, memory);
      ClientConfig cluster =
          setup.cluster().withTransport(setup.cluster().transport().withShared(io));
      gateway = EtcdGateway.open(
          setup
              .key()
              .map(key -> cluster.withCredentials(Credentials.system(key)))
              .orElse(cluster),
          new EtcdGateway.Dependencies(
              member(address),
              setup.tls().isPresent(),
              setup.key(),
              setup.progressEvery(),
              () -> "",
              StoreMetrics.scrape(metrics),
              Optional.empty(),
              memory));
    } catch (RuntimeException e) {
      clients.close();
      throw e;
    }
    forwarding = setup
        .forwarding()
        .map(to -> new ForwardingHost(
            gateway.client(),
            address,
            setup.tls().isPresent(),
            to.open(),
            gateway.services(),
            gateway.inside()));
    forwarding.map(ForwardingHost::services).orElseGet(gateway::services).stream()
        .map(new GrpcMetrics(metrics)::observe)
        .forEach(clients::serve);
    clients.onStop(gateway::endStreams);
    http.serve(() -> forwarding.map(to -> gateway.http(to.inside())).orElseGet(gateway::http));
    namespacePorts = new NamespacePorts(gateway, new GrpcMetrics(metrics), clients);
    namespacePorts.poll();
    LOG.info("gateway started: address={}", address);
  }

  /**
   * Starts a gateway and returns when it listens. Does not wait for the cluster.
   *
   * @throws StoreStartException if it cannot listen
   */
  public static GatewayNode start(Setup setup, MeterRegistry metrics) {
    IoThreads io = IoThreads.ofPorts("gateway-port");
    try {
      return new GatewayNode(setup, metrics, io);
    } catch (RuntimeException e) {
      io.close();
      throw e;
    }
  }

  /**
   * Returns the member id for response headers. It depends only on the address, and differs from
   * all store ids, which are small numbers.
   */
  private static long member(String address) {
    CRC32C sum = new CRC32C();
    sum.update(address.getBytes(StandardCharsets.UTF_8));
    return (1L << 40) | sum.getValue();
  }

  public HealthProbe health() {
    return gateway.health();
  }

  /** Returns the host:port for clients. */
  public String address() {
    return address;
  }

  /** Waits a limited time for running calls and stops the process. */
  @Override
  public void close() {
    forwarding.ifPresent(ForwardingHost::close);
    clients.close(CLOSE_GRACE);
    namespacePorts.close();
    gateway.close();
    io.close();
    LOG.info("gateway stopped: address={}", address);
  }
}
