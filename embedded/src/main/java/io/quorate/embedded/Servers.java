package io.quorate.embedded;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.client.transport.Endpoint;
import io.quorate.concurrent.Futures;
import io.quorate.model.HostPort;
import io.quorate.placement.node.PlacementConfig;
import io.quorate.proto.ServerMember;
import io.quorate.region.engine.StoreEngineConfig;
import io.quorate.server.ClusterSettings;
import io.quorate.server.ServerConfig;
import io.quorate.server.ServerDirectory;
import io.quorate.server.ServerNode;
import io.quorate.store.StoreAddresses;
import io.quorate.store.StoreConfig;
import io.quorate.store.StoreNode;
import io.quorate.store.StoreStartException;
import io.quorate.store.listen.ListenAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs each store in a server, as {@code server run} does. The first three servers create the
 * cluster, or the first one if there are fewer. Their directories are {@code server-N}.
 *
 * <p>Stopping stores must not stop PD. So a stopped server that PD needs for its majority starts
 * again at once, but without its store.
 */
final class Servers implements Nodes {
  private final NodePlan plan;
  private final StoreEngineConfig limits;
  private final int founders;
  /** The addresses that the user's configuration receives at each start. */
  private final Map<Integer, StoreAddresses> reserved = new ConcurrentSkipListMap<>();

  private final Map<Integer, StoreAddresses> announced = new ConcurrentSkipListMap<>();
  private final Map<Integer, ServerNode> running = new ConcurrentSkipListMap<>();
  private final Map<Integer, ServerConfig> lastConfigs = new ConcurrentSkipListMap<>();
  private final Map<Integer, PlacementConfig> pdConfigs = new ConcurrentSkipListMap<>();
  private final Map<Integer, StartingServer> withoutStore = new ConcurrentSkipListMap<>();
  private final Set<Integer> stopped = ConcurrentHashMap.newKeySet();
  private volatile boolean pdStopped;

  Servers(NodePlan plan, StoreEngineConfig limits) {
    this.plan = plan;
    this.limits = limits;
    founders = plan.stores() < 3 ? 1 : 3;
  }

  static boolean existIn(Path directory) {
    return Files.exists(directory.resolve(name(1)));
  }

  private static String name(int server) {
    return "server-" + server;
  }

  @Override
  public void startAll() {
    // A store that was drained in an earlier run holds no replicas.
    start(IntStream.rangeClosed(1, plan.stores()).boxed().toList(), Servers::isRetired);
  }

  private static boolean isRetired(Throwable failure) {
    return failure instanceof StoreStartException refusal
        && refusal.retiredStore().isPresent();
  }

  @Override
  public void startStore(int store) {
    stopped.remove(store);
    Optional.ofNullable(withoutStore.remove(store)).ifPresent(StartingServer::abort);
    try {
      start(List.of(store), _ -> false);
    } catch (RuntimeException e) {
      onStopped(store);
      throw e;
    }
  }

  /**
   * Starts servers together, since none finds a PD leader without the others. New stores join in
   * turn, so that PD gives each the number of its server.
   */
  private void start(List<Integer> servers, Predicate<Throwable> isTolerated) {
    long deadline = System.nanoTime() + plan.timeout().toNanos();
    List<StoreConfig> stores = servers.stream().map(this::storeConfig).toList();
    Map<Integer, StartingServer> starts = new TreeMap<>();
    CompletableFuture<ServerNode> anyFailed = new CompletableFuture<>();
    try {
      for (int i = 0; i < servers.size(); i++) {
        boolean isNew = !Files.exists(stores.get(i).dataDir());
        ServerConfig config = config(servers.get(i), stores.get(i));
        StartingServer start = new StartingServer(config, plan.meters().get());
        lastConfigs.put(servers.get(i), config);
        starts.put(servers.get(i), start);
        Futures.onComplete(start.node(), (_, failure) -> {
          if (failure != null && !isTolerated.test(Futures.cause(failure))) {
            anyFailed.completeExceptionally(failure);
          }
        });
        if (!isNew) {
          start.allowStore();
        }
      }
      for (int server : servers) {
        StartingServer start = Objects.requireNonNull(starts.get(server));
        start.allowStore();
        await(server, start.node().applyToEither(anyFailed, node -> node), deadline, isTolerated)
            .ifPresent(node -> running.put(server, node));
        starts.remove(server);
      }
    } finally {
      Parallel.forEach(starts.values(), StartingServer::abort);
    }
  }

  private Optional<ServerNode> await(
      int server, Future<ServerNode> start, long deadline, Predicate<Throwable> isTolerated) {
    try {
      return Optional.of(start.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        if (isTolerated.test(cause)) {
          return Optional.empty();
        }
        throw cause;
      }
      throw new IllegalStateException(e);
    } catch (TimeoutException _) {
      throw new NotServingException("the cluster is not ready after "
          + plan.timeout().toSeconds() + " s: " + name(server) + " has not joined it");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NotServingException("the start of " + name(server) + " was interrupted");
    }
  }

  private void onStopped(int server) {
    stopped.add(server);
    keepPdMajority();
  }

  private synchronized void keepPdMajority() {
    for (int server = 1; server <= founders && !pdStopped; server++) {
      long members = IntStream.rangeClosed(1, founders)
          .filter(each -> running.containsKey(each) || withoutStore.containsKey(each))
          .count();
      if (members <= founders / 2 && stopped.contains(server)) {
        withoutStore.computeIfAbsent(
            server,
            each -> new StartingServer(
                Objects.requireNonNull(lastConfigs.get(each)), new SimpleMeterRegistry()));
      }
    }
  }

  private Path directory(int server) {
    return plan.directory().resolve(name(server));
  }

  /** Applies the user's changes once for each start, and records the resulting addresses. */
  private StoreConfig storeConfig(int server) {
    StoreAddresses offered = reserved.computeIfAbsent(server, plan::newAddresses);
    StoreConfig store = plan.store(
        offered,
        List.of(Endpoint.parse(offered.peer().toString())),
        ServerDirectory.store(directory(server)));
    StoreAddresses own = store.addresses();
    HostPort client = own.advertisedClient().orElse(own.client());
    HostPort peer = own.advertisedPeer().orElse(own.peer());
    if (client.port() == 0 || peer.port() == 0) {
      throw new IllegalArgumentException(
          "a server must know its ports before it starts: choose them, or build the cluster with pds(1)");
    }
    announced.put(server, StoreAddresses.of(client, peer));
    return store.withAddresses(new StoreAddresses(
        own.client(), own.peer(), Optional.of(client), Optional.of(peer), own.clientKeepAlive()));
  }

  private ServerConfig config(int server, StoreConfig store) {
    configurePd(server);
    StoreAddresses own = addresses(server);
    List<ListenAddress> clients = new ArrayList<>(
        List.of(new ListenAddress(store.addresses().client(), store.security().clients())));
    if (server <= founders && plan.ports().base() != 0) {
      clients.add(new ListenAddress(pdAddress(server), store.security().clients()));
    }
    return new ServerConfig(
        directory(server),
        cluster(own),
        ServerMember.newBuilder()
            .setName(name(server))
            .addPeerUrls("http://" + own.peer())
            .addClientUrls("http://" + own.client())
            .build(),
        clients,
        List.of(new ListenAddress(store.addresses().peer(), store.security().peers())),
        Optional.empty(),
        store::withPd,
        limits,
        directory -> Objects.requireNonNull(pdConfigs.get(server)).withDataDir(directory),
        Map.of(),
        // Its servers start together, so none replaces one that an existing cluster still calls.
        Duration.ZERO);
  }

  private void configurePd(int server) {
    pdConfigs.put(server, plan.pd(PlacementConfig.defaults(directory(server))));
  }

  private ClusterSettings cluster(StoreAddresses own) {
    return new ClusterSettings(
        own.peer().toString(),
        IntStream.rangeClosed(1, founders)
            .boxed()
            .collect(
                Collectors.toMap(Integer::longValue, id -> addresses(id).peer().toString())),
        ClusterSettings.DEFAULT_TOKEN,
        List.of(),
        /* existing= */ false,
        /* addPlacement= */ false,
        "");
  }

  private HostPort pdAddress(int server) {
    return plan.ports().base() == 0
        ? addresses(server).client()
        : new HostPort(NodePlan.HOST, plan.ports().pd(server));
  }

  @Override
  public void stopStore(int store) {
    Optional.ofNullable(running.remove(store)).ifPresent(ServerNode::close);
    onStopped(store);
  }

  @Override
  public void killStore(int store) {
    Optional.ofNullable(running.remove(store)).ifPresent(ServerNode::kill);
    onStopped(store);
  }

  @Override
  public void startPd(int member) {
    requireOnlyPd(member);
    lastConfigs.keySet().forEach(this::configurePd);
    Parallel.forEach(running.values(), ServerNode::resumePlacement);
    pdStopped = false;
    keepPdMajority();
  }

  @Override
  public void stopPd(int member) {
    requireOnlyPd(member);
    abortServersWithoutStore();
    Parallel.forEach(running.values(), ServerNode::suspendPlacement);
  }

  private synchronized void abortServersWithoutStore() {
    pdStopped = true;
    Parallel.forEach(withoutStore.values(), StartingServer::abort);
    withoutStore.clear();
  }

  private static void requireOnlyPd(int member) {
    if (member != 1) {
      throw new IllegalArgumentException(
          "the servers stop and start their PD together, as number 1: for single members, build the cluster with pds(3)");
    }
  }

  @Override
  public Optional<StoreNode> store(int store) {
    return Optional.ofNullable(running.get(store)).map(ServerNode::store);
  }

  @Override
  public List<StoreNode> runningStores() {
    return running.values().stream().map(ServerNode::store).toList();
  }

  @Override
  public StoreAddresses addresses(int store) {
    return Optional.ofNullable(announced.get(store)).orElseThrow();
  }

  @Override
  public List<String> pdAddresses() {
    return IntStream.rangeClosed(1, founders)
        .mapToObj(server -> pdAddress(server).toString())
        .toList();
  }

  @Override
  public void killAll() {
    abortServersWithoutStore();
    Parallel.forEach(List.copyOf(running.keySet()), this::killStore);
  }
}
