package io.quorate.embedded;

import io.quorate.client.transport.Endpoint;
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
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs each store in a server, as {@code server run} does. The first three servers create the
 * cluster, or the first one if there are fewer. Their directories are {@code server-N}.
 */
final class Servers implements Nodes {
  private final NodePlan plan;
  private final StoreEngineConfig limits;
  private final int founders;
  /** The addresses that the user's configuration receives at each start. */
  private final Map<Integer, StoreAddresses> reserved = new ConcurrentSkipListMap<>();

  private final Map<Integer, StoreAddresses> announced = new ConcurrentSkipListMap<>();
  private final Map<Integer, ServerNode> running = new ConcurrentSkipListMap<>();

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

  /** The servers start together, since none finds a PD leader without the others. */
  @Override
  public void startAll(Duration timeout) {
    List<StoreConfig> stores =
        IntStream.rangeClosed(1, plan.stores()).mapToObj(this::storeConfig).toList();
    ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread::new);
    try {
      CompletionService<Boolean> starts = new ExecutorCompletionService<>(threads);
      CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);
      for (int server = 1; server <= plan.stores(); server++) {
        CompletableFuture<Void> joined = new CompletableFuture<>();
        var _ = starts.submit(
            startAfter(server, config(server, stores.get(server - 1)), previous, joined));
        previous = joined;
      }
      awaitAll(starts, timeout);
    } finally {
      // After a failure, the other servers would wait for the missing one without a limit.
      threads.shutdownNow();
      threads.close();
    }
  }

  /** A new store joins after the one before it, so that PD gives it the number of its server. */
  private Callable<Boolean> startAfter(
      int server,
      ServerConfig config,
      CompletableFuture<Void> previous,
      CompletableFuture<Void> joined) {
    boolean isNew = !Files.exists(ServerDirectory.store(directory(server)));
    return () -> {
      try {
        start(server, config, store -> {
          if (isNew) {
            previous.join();
          }
          StoreNode started = store.get();
          joined.complete(null);
          return started;
        });
        return true;
      } catch (StoreStartException e) {
        if (e.retiredStore().isEmpty()) {
          joined.completeExceptionally(e);
          throw e;
        }
        // The store was drained in an earlier run, and holds no replicas.
        return joined.complete(null);
      } catch (RuntimeException e) {
        joined.completeExceptionally(e);
        throw e;
      }
    };
  }

  private void awaitAll(CompletionService<Boolean> starts, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      for (int left = plan.stores(); left > 0; left--) {
        Future<Boolean> start = starts.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (start == null) {
          throw new NotServingException("the cluster is not ready after " + timeout.toSeconds()
              + " s: " + left + " of its servers have not joined it");
        }
        start.get();
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotServingException("the start of the cluster was interrupted");
    }
  }

  @Override
  public void startStore(int store) {
    start(store, config(store, storeConfig(store)), Supplier::get);
  }

  private void start(
      int server, ServerConfig config, Function<Supplier<StoreNode>, StoreNode> startStore) {
    running.put(server, ServerNode.start(config, plan.meters().get(), startStore));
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
        plan.pd(PlacementConfig.defaults(directory(server)))::withDataDir,
        Map.of(),
        // Its servers start together, so none replaces one that an existing cluster still calls.
        Duration.ZERO);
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
  }

  @Override
  public void killStore(int store) {
    Optional.ofNullable(running.remove(store)).ifPresent(ServerNode::kill);
  }

  @Override
  public void startPd(int member) {
    requireOnlyPd(member);
    Parallel.forEach(running.values(), ServerNode::resumePlacement);
  }

  @Override
  public void stopPd(int member) {
    requireOnlyPd(member);
    Parallel.forEach(running.values(), ServerNode::suspendPlacement);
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
    Parallel.forEach(List.copyOf(running.keySet()), this::killStore);
  }
}
