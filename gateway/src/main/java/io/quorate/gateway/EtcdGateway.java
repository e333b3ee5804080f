package io.quorate.gateway;

import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.quorate.admission.FairGate;
import io.quorate.admission.Tenants;
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.AccessGate;
import io.quorate.gateway.auth.AuthService;
import io.quorate.gateway.call.FairShareInterceptor;
import io.quorate.gateway.call.LeaderProbe;
import io.quorate.gateway.call.LongLivedCallInterceptor;
import io.quorate.gateway.call.MemoryGate;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.http.HttpConnection;
import io.quorate.gateway.kv.KvService;
import io.quorate.gateway.lease.LeaseService;
import io.quorate.gateway.lock.ElectionService;
import io.quorate.gateway.lock.LockService;
import io.quorate.gateway.lock.WaiterQueue;
import io.quorate.gateway.maintenance.ClusterService;
import io.quorate.gateway.maintenance.HealthService;
import io.quorate.gateway.maintenance.MaintenanceService;
import io.quorate.gateway.namespace.NamespaceRouter;
import io.quorate.gateway.namespace.NamespaceSelector;
import io.quorate.gateway.namespace.RateInterceptor;
import io.quorate.gateway.watch.WatchService;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.proto.NamespaceInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves etcd's API with its own SDK client. The services do not depend on a store, so they can also run in a separate
 * process. Owned by the process that serves them. Thread-safe.
 */
public final class EtcdGateway implements AutoCloseable {
  /** etcd's text for a full disk on its health page. */
  public static final String NO_SPACE_ALARM = "ALARM NOSPACE";

  /** Higher than the number of keys that fit into one page by size. */
  private static final int PAGE_KEYS = 8192;

  private final QuorateClient client;
  private final Surroundings context;
  private final NamespaceSelector selector;
  private final NamespaceRouter router;
  private final List<ServerServiceDefinition> ofDefault;
  private final Port shared;
  private final LeaderProbe leader;
  private final LongLivedCallInterceptor endless = new LongLivedCallInterceptor();
  private final FairGate gate = new FairGate();

  private final EtcdPages pages;
  private final RequestMemory requestMemory;

  /** Builds and reads large responses. Each response has at most one task in the queue. */
  private final ExecutorService disk =
      Executors.newSingleThreadExecutor(DaemonThreads.named("etcd-large-responses"));

  private EtcdGateway(Surroundings context, QuorateClient client) {
    this.client = client;
    this.requestMemory = context.memory();
    this.context = context;
    this.leader = new LeaderProbe(client);
    this.selector = new NamespaceSelector(client.placement());
    this.router = new NamespaceRouter(client, this::servicesOf);
    this.ofDefault = servicesOf(NamespaceKeys.DEFAULT, client);
    this.pages = new EtcdPages(client, context.trouble(), context.alarm(), context.metrics());
    this.shared = new Port(0, pages);
  }

  private List<ServerServiceDefinition> servicesOf(int namespace, QuorateClient client) {
    ResponseHeaders headers = new ResponseHeaders(client.placement(), context.member());
    Access access = new Access(client, context.key().isPresent());
    WaiterQueue line = new WaiterQueue(client);
    RequestMemory memory = requestMemory.of(namespace);
    int watches =
        namespace == NamespaceKeys.DEFAULT ? Integer.MAX_VALUE : memory.watchesPerNamespace();
    FairShareInterceptor turns = new FairShareInterceptor(
        gate, Tenants.BY_USER_OR_CLIENT.in(namespace), ForkJoinPool.commonPool());
    Stream<ServerServiceDefinition> data = Stream.of(
        new KvService(client, headers, memory, disk).definition(),
        new WatchService(client, headers, access, context.progressEvery(), memory, disk, watches)
            .definition());
    Stream<ServerServiceDefinition> others = Stream.<BindableService>of(
            new LeaseService(client, headers),
            new LockService(client, headers, line),
            new ElectionService(client, headers, line),
            new ClusterService(client, headers, context.tls() ? "https" : "http"),
            new MaintenanceService(client, headers, memory),
            new AuthService(client, headers, access),
            new HealthService(context.trouble()))
        .map(BindableService::bindService);
    List<ServerInterceptor> gates =
        new ArrayList<>(List.of(new MemoryGate(memory), endless, leader));
    if (!access.isOpen()) {
      gates.add(new AccessGate(access));
    }
    if (namespace != NamespaceKeys.DEFAULT) {
      gates.add(new RateInterceptor(
          () -> namespaces()
              .find(namespace)
              .map(info -> info.getSettings().getRate())
              .orElse(0L),
          memory.pool(Part.CALLS).limit() / 2));
    }
    gates.add(turns);
    return Stream.concat(data, others)
        .map(service -> ServerInterceptors.interceptForward(service, gates))
        .toList();
  }

  /** The services of one listening port. Its JSON calls have a channel of their own, so no header can change their namespace. */
  public final class Port implements AutoCloseable {
    private final List<ServerServiceDefinition> services;
    private final int number;
    private final EtcdPages ownPages;
    private final Server inside;
    private final ManagedChannel channel;

    private Port(int number, EtcdPages ownPages) {
      this.number = number;
      this.ownPages = ownPages;
      this.services = ofDefault.stream()
          .map(service ->
              ServerInterceptors.interceptForward(service, selector.ofEtcd(number), router))
          .toList();
      String name = InProcessServerBuilder.generateName();
      // The superclass of this builder differs between versions of gRPC.
      ServerBuilder<?> server = InProcessServerBuilder.forName(name).directExecutor();
      services.forEach(server::addService);
      context
          .key()
          .ifPresent(key -> server.intercept(Callers.proving(key, /* certificates= */ false)));
      try {
        this.inside = server.build().start();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      this.channel = InProcessChannelBuilder.forName(name)
          .directExecutor()
          .maxInboundMessageSize(Integer.MAX_VALUE)
          .build();
    }

    public List<ServerServiceDefinition> services() {
      return services;
    }

    /** Creates the handler of an HTTP/1.1 connection. */
    public HttpConnection http() {
      int namespace = number == 0
          ? NamespaceKeys.DEFAULT
          : namespaces().onPort(number).map(NamespaceInfo::getId).orElse(NamespaceKeys.DEFAULT);
      return new HttpConnection(channel, ownPages, requestMemory.of(namespace));
    }

    @Override
    public void close() {
      channel.shutdownNow();
      inside.shutdownNow();
    }
  }

  /** Opens the services for the port of a namespace. It shows no metrics, which concern all namespaces. */
  public Port openPort(int number) {
    Supplier<String> alarm =
        () -> namespaces().onPort(number).filter(NamespaceInfo::getNoSpace).isPresent()
            ? NO_SPACE_ALARM
            : "";
    return new Port(
        number, new EtcdPages(client, context.trouble(), Optional.of(alarm), Optional.empty()));
  }

  /** Returns the namespaces as of the last response of PD's oracle. */
  public NamespaceTable namespaces() {
    return client.placement().oracle().namespaces();
  }

  /** Ends the streams of dropped namespaces, and frees their services. Blocks. */
  public void closeDroppedNamespaces() {
    router.closeDropped(namespaces());
    requestMemory.forget(namespaces()::isDropped);
  }

  /**
   * Environment of a gateway.
   *
   * @param member member id in response headers: the id of the store
   * @param tls whether clients reach the members by TLS
   * @param key cluster key; absent: callers are not authenticated
   * @param progressEvery interval of progress notifications on idle watches
   * @param trouble describes in one line a failure with which the process continues; empty if there is none
   * @param metrics returns the metrics in the Prometheus text format; absent: no metrics
   * @param alarm returns {@link #NO_SPACE_ALARM} if regions of this process refuse writes, otherwise an empty text; absent in a process
   *     without regions, which reports every full store
   * @param memory memory for requests, shared by the whole process
   */
  public record Surroundings(
      long member,
      boolean tls,
      Optional<ClusterKey> key,
      Duration progressEvery,
      Supplier<String> trouble,
      Optional<Supplier<String>> metrics,
      Optional<Supplier<String>> alarm,
      RequestMemory memory) {
    /** Creates the environment of a process without its own disk, with the default memory. */
    public Surroundings(
        long member,
        boolean tls,
        Optional<ClusterKey> key,
        Duration progressEvery,
        Supplier<String> problem,
        Optional<Supplier<String>> metrics) {
      this(
          member,
          tls,
          key,
          progressEvery,
          problem,
          metrics,
          Optional.empty(),
          RequestMemory.ofHeap());
    }
  }

  /** Opens a gateway to the cluster of the configured placement drivers. */
  public static EtcdGateway open(ClientConfig config, Surroundings context) {
    QuorateClient client = QuorateClient.open(config
        .withPageKeys(PAGE_KEYS)
        .withWatch(
            config.watch().withTotalBytes(context.memory().pool(Part.WATCHES).limit() / 2)));
    try {
      return new EtcdGateway(context, client);
    } catch (RuntimeException e) {
      client.close();
      throw e;
    }
  }

  /** Returns the services for the client port. */
  public List<ServerServiceDefinition> services() {
    return shared.services;
  }

  /** Creates the handler of an HTTP/1.1 connection on the client port. */
  public HttpConnection http() {
    return shared.http();
  }

  /** Creates the handler of an HTTP/1.1 connection whose requests go to other services than these. */
  public HttpConnection http(Channel other) {
    return new HttpConnection(other, pages, requestMemory);
  }

  /** Returns a channel to these services, within the process. */
  public Channel inside() {
    return shared.channel;
  }

  /**
   * Returns the gate at which calls wait for their turn.
   *
   * @hidden
   */
  public FairGate gate() {
    return gate;
  }

  /** Returns the client of the cluster, which is closed with the gateway. */
  public QuorateClient client() {
    return client;
  }

  /** Returns the keys of a lease in all regions. */
  public CompletableFuture<List<Bytes>> leaseKeys(long lease) {
    return client.leases().timeToLive(lease, /* keys= */ true).thenApply(LeaseStatus::keys);
  }

  /** Returns the number of open streams and of calls that wait in a queue. */
  public int openStreams() {
    return endless.open();
  }

  /**
   * Ends all streams and waiting calls with the message that the process stops. Called before their connections are
   * closed.
   */
  public void endStreams() {
    endless.end();
  }

  /** Closes the client. Running calls fail with etcd's message for a stopped server. */
  @Override
  public void close() {
    leader.close();
    client.close();
    shared.close();
    disk.shutdown();
  }
}
