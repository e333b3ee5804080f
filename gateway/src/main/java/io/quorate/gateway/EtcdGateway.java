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
import io.quorate.auth.Callers;
import io.quorate.auth.ClusterKey;
import io.quorate.client.ClientConfig;
import io.quorate.client.QuorateClient;
import io.quorate.client.lease.LeaseStatus;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.auth.AccessGate;
import io.quorate.gateway.auth.AuthService;
import io.quorate.gateway.call.AdmissionInterceptor;
import io.quorate.gateway.call.LeaderProbe;
import io.quorate.gateway.call.LongLivedCallInterceptor;
import io.quorate.gateway.call.MemoryGate;
import io.quorate.gateway.call.ResponseHeaders;
import io.quorate.gateway.http.HttpConnection;
import io.quorate.gateway.http.HttpPages;
import io.quorate.gateway.kv.KvService;
import io.quorate.gateway.lease.LeaseService;
import io.quorate.gateway.lock.ElectionService;
import io.quorate.gateway.lock.LockService;
import io.quorate.gateway.lock.WaiterQueue;
import io.quorate.gateway.maintenance.ClusterService;
import io.quorate.gateway.maintenance.EndpointHealthGate;
import io.quorate.gateway.maintenance.HealthCheck;
import io.quorate.gateway.maintenance.HealthService;
import io.quorate.gateway.maintenance.LastKnownCluster;
import io.quorate.gateway.maintenance.MaintenanceService;
import io.quorate.gateway.namespace.CopyInterceptor;
import io.quorate.gateway.namespace.NamespaceRouter;
import io.quorate.gateway.namespace.NamespaceSelector;
import io.quorate.gateway.watch.WatchService;
import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.memory.RequestMemory;
import io.quorate.memory.RequestMemory.Part;
import io.quorate.model.Bytes;
import io.quorate.namespace.NamespaceKeys;
import io.quorate.namespace.NamespaceTable;
import io.quorate.namespace.Tenants;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.NamespaceStatus;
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
 * Serves etcd's API with its own SDK client. The services do not depend on a store, so they can
 * also run in a separate process. Owned by the process that serves them. Thread-safe.
 */
public final class EtcdGateway implements AutoCloseable {
  /** etcd's text for a full disk on its health page. */
  public static final String NO_SPACE_ALARM = HealthCheck.NO_SPACE_ALARM;

  /** Higher than the number of keys that fit into one page by size. */
  private static final int PAGE_KEYS = 8192;

  private final QuorateClient client;
  private final Dependencies context;
  private final NamespaceSelector selector;
  private final NamespaceRouter router;
  private final Access accessOfDefault;
  private final List<ServerServiceDefinition> ofDefault;
  private final Port shared;
  private final LeaderProbe leader;
  private final LongLivedCallInterceptor endless = new LongLivedCallInterceptor();
  private final FairGate gate = new FairGate();
  private final LastKnownCluster lastKnown = new LastKnownCluster();

  private final Supplier<ProcessHealth> process;
  private final HealthCheck health;
  private final EtcdPages pages;
  private final RequestMemory requestMemory;
  private volatile Supplier<CompletableFuture<Void>> defragment = CompletableFuture::allOf;

  /** Builds and reads large responses. Each response has at most one task in the queue. */
  private final ExecutorService disk =
      Executors.newSingleThreadExecutor(DaemonThreads.named("etcd-large-responses"));

  private EtcdGateway(Dependencies context, Supplier<ProcessHealth> process, QuorateClient client) {
    this.process = process;
    this.client = client;
    this.requestMemory = context.memory();
    this.context = context;
    this.leader = new LeaderProbe(client);
    leader.repeat("check of refused memory", () -> requestMemory.checkRefusals(System.nanoTime()));
    this.selector = new NamespaceSelector(client.placement());
    this.accessOfDefault = new Access(client, context.key().isPresent(), /* cluster= */ null);
    leader.repeat("update of users and roles", accessOfDefault::followChanges);
    this.router = new NamespaceRouter(client, this::servicesOf);
    this.ofDefault = servicesOf(NamespaceKeys.DEFAULT, client);
    this.health = healthWith(context.alarm());
    this.pages = new EtcdPages(health, context.metrics());
    this.shared = new Port(0, NamespaceKeys.DEFAULT, pages);
  }

  /** @param alarm absent if only PD knows whether writes are refused */
  private HealthCheck healthWith(Optional<Supplier<String>> alarm) {
    return new HealthCheck(
        client.placement(),
        () -> process
            .get()
            .with(Condition.FAULT, context.trouble().get())
            .with(Condition.KEYS_UNAVAILABLE, leader.unreachable())
            .with(Condition.NO_SPACE, alarm.map(Supplier::get).orElse("")),
        alarm.isPresent());
  }

  private List<ServerServiceDefinition> servicesOf(int namespace, QuorateClient client) {
    ResponseHeaders headers = new ResponseHeaders(client.placement(), context.member());
    Access access = namespace == NamespaceKeys.DEFAULT
        ? accessOfDefault
        : new Access(client, context.key().isPresent(), accessOfDefault);
    RequestMemory memory = requestMemory.of(namespace);
    WaiterQueue line = new WaiterQueue(client, memory.pool(RequestMemory.State.ETCD_WATCHES));

    Stream<ServerServiceDefinition> data = Stream.of(
        new KvService(client, headers, memory, disk).definition(),
        new LeaseService(client, headers, memory, disk).definition(),
        new WatchService(client, headers, access, context.progressEvery(), memory, disk)
            .definition());
    // The size of a store is not for tenants.
    LastKnownCluster known =
        namespace == NamespaceKeys.DEFAULT ? lastKnown : new LastKnownCluster();
    Stream<ServerServiceDefinition> others = Stream.<BindableService>of(
            new LockService(headers, line),
            new ElectionService(client, headers, line, memory),
            new ClusterService(client, headers, context.tls() ? "https" : "http", namespace, known),
            new MaintenanceService(
                client,
                headers,
                memory,
                known,
                // The files belong to all namespaces.
                () -> namespace == NamespaceKeys.DEFAULT
                    ? defragment.get()
                    : CompletableFuture.allOf()),
            new AuthService(client, headers, access),
            new HealthService(context.trouble()))
        .map(BindableService::bindService);
    List<ServerInterceptor> gates = new ArrayList<>(
        List.of(new EndpointHealthGate(process), new MemoryGate(memory), endless, leader));
    if (!access.isOpen()) {
      gates.add(new AccessGate(access));
    }
    gates.add(new AdmissionInterceptor(
        () -> namespace == NamespaceKeys.DEFAULT
            ? 0
            : namespaces()
                .find(namespace)
                .map(info -> info.getSettings().getRate())
                .orElse(0L),
        memory.pool(Part.CALLS).limit() / 2,
        gate,
        Tenants.BY_USER_OR_CLIENT.in(namespace),
        ForkJoinPool.commonPool()));
    return Stream.concat(data, others)
        .map(service -> ServerInterceptors.interceptForward(service, gates))
        .toList();
  }

  /**
   * The services of one listening port. Its JSON calls have a channel of their own, so no header
   * can change their namespace.
   */
  public final class Port implements AutoCloseable {
    private final List<ServerServiceDefinition> services;
    private final int namespace;
    private final HttpPages ownPages;
    private final Server inside;
    private final ManagedChannel channel;

    private Port(int number, int namespace, HttpPages ownPages) {
      this.namespace = namespace;
      this.ownPages = ownPages;
      this.services = ofDefault.stream()
          .map(service -> ServerInterceptors.interceptForward(
              service,
              selector.ofEtcd(number, namespace),
              new CopyInterceptor(client.placement().oracle()),
              router))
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
      return new HttpConnection(channel, ownPages, requestMemory.of(namespace));
    }

    @Override
    public void close() {
      channel.shutdownNow();
      inside.shutdownNow();
    }
  }

  /**
   * Opens the services for the port of a namespace.
   *
   * @param metrics returns those of this namespace alone, in the Prometheus text format
   */
  public Port openPort(int number, int namespace, Supplier<CompletableFuture<String>> metrics) {
    Supplier<String> alarm =
        () -> namespaces().find(namespace).filter(NamespaceInfo::getNoSpace).isPresent()
            ? NO_SPACE_ALARM
            : "";
    return new Port(
        number,
        namespace,
        new MetricsPage(new EtcdPages(healthWith(Optional.of(alarm)), Optional.empty()), metrics));
  }

  /** Returns the size and load of a namespace, as the stores have last reported them. */
  public CompletableFuture<NamespaceStatus> status(int namespace) {
    return router
        .client(namespace)
        .placement()
        .stores()
        .thenApply(ListStoresResponse::getNamespace);
  }

  /**
   * Sets the number of the client port. Calls there are refused while a namespace has the same
   * number.
   */
  public void listensOn(int port) {
    selector.listensOn(port);
  }

  /**
   * Returns the probe behind the health pages, for the other ports of the process.
   *
   * @hidden
   */
  public HealthProbe health() {
    return health;
  }

  /**
   * Returns the source of the status and the members while PD has no leader.
   *
   * @hidden
   */
  public LastKnownCluster lastKnown() {
    return lastKnown;
  }

  /**
   * Sets what a defragmentation does in a process with a store.
   *
   * @hidden
   */
  public void defragmentWith(Supplier<CompletableFuture<Void>> files) {
    defragment = files;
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
   * @param member member id in response headers
   * @param tls whether clients reach the members by TLS
   * @param key cluster key; absent: callers are not authenticated
   * @param progressEvery interval of progress notifications on idle watches
   * @param trouble describes in one line a failure with which the process does not serve; empty if
   *     there is none
   * @param metrics returns the metrics in the Prometheus text format; absent: no metrics
   * @param alarm returns {@link #NO_SPACE_ALARM} if regions of this process refuse writes,
   *     otherwise an empty text; absent in a process without regions, which reports every full
   *     store
   * @param memory memory for requests, shared by the whole process
   */
  public record Dependencies(
      long member,
      boolean tls,
      Optional<ClusterKey> key,
      Duration progressEvery,
      Supplier<String> trouble,
      Optional<Supplier<String>> metrics,
      Optional<Supplier<String>> alarm,
      RequestMemory memory) {
    /** Creates the environment of a process without its own disk, with the default memory. */
    public Dependencies(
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
  public static EtcdGateway open(ClientConfig config, Dependencies context) {
    return open(config, context, () -> ProcessHealth.GOOD);
  }

  /**
   * Same, in a process that knows more about its health.
   *
   * @hidden
   */
  public static EtcdGateway open(
      ClientConfig config, Dependencies context, Supplier<ProcessHealth> process) {
    QuorateClient client = QuorateClient.open(config
        .withPageKeys(PAGE_KEYS)
        .withWatch(
            config.watch().withTotalBytes(context.memory().pool(Part.WATCHES).limit() / 2)));
    try {
      return new EtcdGateway(context, process, client);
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

  /**
   * Creates the handler of an HTTP/1.1 connection whose requests go to other services than these.
   */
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
   * Ends all streams and waiting calls with the message that the process stops. Called before their
   * connections are closed.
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
