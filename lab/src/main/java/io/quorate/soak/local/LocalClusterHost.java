package io.quorate.soak.local;

import io.quorate.cli.local.ClusterHost;
import io.quorate.cli.local.ClusterLayout;
import io.quorate.cli.local.ClusterWatchLoop;
import io.quorate.cli.local.HealthPage;
import io.quorate.cli.local.JavaCommand;
import io.quorate.cli.server.InitialRegions;
import io.quorate.soak.fault.LoopDisks;
import io.quorate.soak.fault.Processes;
import io.quorate.soak.network.FaultyNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A local cluster of processes, for load and fault tests. Not thread-safe. */
public final class LocalClusterHost implements Processes {
  private static final Duration SERVING_MAX = Duration.ofMinutes(3);

  private final ClusterHost cluster;
  private final ClusterLayout layout;

  private Optional<LoopDisks> disks = Optional.empty();
  private Optional<FaultyNetwork> network = Optional.empty();

  private LocalClusterHost(ClusterHost cluster, ClusterLayout layout) {
    this.cluster = cluster;
    this.layout = layout;
  }

  /**
   * Returns the cluster in the directory, or creates a new one with this layout. Does not start its
   * processes.
   *
   * @param splitKeys start keys of the regions of a new cluster
   */
  public static LocalClusterHost at(
      Path directory, int stores, int pds, int basePort, List<String> splitKeys) {
    return at(directory, stores, pds, basePort, splitKeys, Map.of());
  }

  /**
   * Same as {@link #at(Path, int, int, int, List)}.
   *
   * @param settings settings of a new cluster's processes, see {@link ClusterLayout}
   */
  public static LocalClusterHost at(
      Path directory,
      int stores,
      int pds,
      int basePort,
      List<String> splitKeys,
      Map<String, String> settings) {
    return at(
        directory,
        new ClusterLayout(
            stores,
            pds,
            basePort,
            stores,
            new InitialRegions(splitKeys, 0, "user", 3),
            settings,
            /* servers= */ false));
  }

  /** Returns the cluster in the directory, or creates one with this layout. */
  public static LocalClusterHost at(Path directory, ClusterLayout fresh) {
    ClusterHost cluster = new ClusterHost(directory.toAbsolutePath().normalize());
    ClusterLayout layout = cluster.layout().orElse(fresh);
    cluster.write(layout);
    return new LocalClusterHost(cluster, layout);
  }

  /**
   * Puts the data directory of each process on a loop device, until {@link #stop}. Call it before
   * {@link #start}.
   */
  public void useLoopDisks(long bytes) {
    LoopDisks opened = new LoopDisks(cluster.directory());
    opened.open(layout.names(), bytes);
    Runtime.getRuntime().addShutdownHook(new Thread(opened::thaw, "soak-thaw"));
    disks = Optional.of(opened);
  }

  /**
   * Sends the connections of all processes, also of this one, through proxies in this process,
   * until {@link #stop}. Call it before {@link #start}. Stops the processes that are running, since
   * they have other proxies or none.
   */
  public void useFaultyNetwork() {
    cluster.stop(layout, Duration.ofSeconds(20));
    FaultyNetwork links = new FaultyNetwork();
    layout.names().forEach(name -> links.listen(name, layout.portsOf(name)));
    links.propertiesOf(CLIENTS).forEach(System::setProperty);
    network = Optional.of(links);
  }

  /**
   * Puts the stores into zones in turn, and requires another zone for each replica. Call it before
   * the first {@link #start}. Returns the stores by zone.
   */
  public List<List<String>> useZones(int count) {
    List<String> stores = stores();
    Map<Integer, List<String>> zones = new TreeMap<>();
    for (int i = 0; i < stores.size(); i++) {
      configure(stores.get(i), "labels=zone=z" + i % count);
      zones.computeIfAbsent(i % count, any -> new ArrayList<>()).add(stores.get(i));
    }
    pds().forEach(pd -> configure(pd, "location-labels=zone\nisolation-level=zone"));
    return List.copyOf(zones.values());
  }

  private void configure(String name, String lines) {
    Path file = cluster.process(name).configFile();
    try {
      Files.writeString(file, ClusterHost.withoutOverridden(Files.readString(file) + lines));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the fewest voters of a Raft group that runs in the stores' processes. */
  public int smallestGroup() {
    Map<String, String> settings = layout.settings();
    String configured = settings.getOrDefault("pd.max-replicas", settings.get("pd.replicas"));
    int replicas = Math.min(
        layout.stores(),
        configured == null ? layout.initialRegions().replicas() : Integer.parseInt(configured));
    return layout.servers() ? Math.min(replicas, layout.pds()) : replicas;
  }

  @Override
  public Optional<FaultyNetwork> network() {
    return network;
  }

  /** Starts the processes that are not running, and waits until every region serves requests. */
  public void start() {
    startMissing();
    new ClusterWatchLoop(cluster, layout).awaitServing(SERVING_MAX);
  }

  /** Stops all processes cleanly. The data is kept. */
  public void stop() {
    cluster.stop(layout, Duration.ofSeconds(20));
    disks.ifPresent(opened -> opened.unmount(layout.names()));
    network.ifPresent(links -> {
      links.propertiesOf(CLIENTS).keySet().forEach(System::clearProperty);
      links.close();
    });
    network = Optional.empty();
  }

  /** Returns the data directory of a process. */
  public Path dataDirectory(String name) {
    return cluster.process(name).dataDirectory();
  }

  /** Returns the running processes by name. */
  public Map<String, ProcessHandle> allRunning() {
    return layout.names().stream().collect(Collectors.toMap(name -> name, this::running));
  }

  /**
   * Returns the ports of the gRPC servers in three lists: client ports of the stores, their peer
   * ports, and ports of the placement drivers.
   */
  public List<List<Integer>> serverPorts() {
    List<List<Integer>> stores = stores().stream().map(layout::portsOf).toList();
    return List.of(
        stores.stream().map(ports -> ports.get(0)).toList(),
        stores.stream().map(ports -> ports.get(1)).toList(),
        pds().stream().map(pd -> layout.portsOf(pd).get(0)).toList());
  }

  @Override
  public String pdAddresses() {
    return layout.pdAddresses();
  }

  @Override
  public List<String> stores() {
    return IntStream.rangeClosed(1, layout.stores()).mapToObj(layout::storeName).toList();
  }

  @Override
  public List<String> pds() {
    return IntStream.rangeClosed(1, layout.pds()).mapToObj(layout::pdName).toList();
  }

  @Override
  public String storeAt(String clientAddress) {
    return IntStream.rangeClosed(1, layout.stores())
        .filter(store -> layout.storeAddress(store).equals(clientAddress))
        .mapToObj(layout::storeName)
        .findFirst()
        .orElseThrow(() ->
            new IllegalStateException("no store of this cluster listens on " + clientAddress));
  }

  @Override
  public void kill(List<String> names) {
    killAfter(names, () -> {});
  }

  @Override
  public Optional<LoopDisks> disks() {
    return disks;
  }

  @Override
  public void killAfter(List<String> names, Runnable action) {
    List<ProcessHandle> running = names.stream().map(this::running).toList();
    action.run();
    running.forEach(ProcessHandle::destroyForcibly);
    running.forEach(process -> process.onExit().join());
  }

  @Override
  public void pause(String name) {
    signal("-STOP", name);
  }

  @Override
  public void resume(String name) {
    signal("-CONT", name);
  }

  @Override
  public void startMissing() {
    start(layout.names());
  }

  @Override
  public void start(List<String> names) {
    cluster.startMissing(
        layout,
        names,
        name -> network
            .map(links -> JavaCommand.likeThisProcess().with(links.javaOptionsOf(name)))
            .orElseGet(JavaCommand::likeThisProcess));
  }

  @Override
  public String address(String name) {
    int number = Integer.parseInt(name.substring(name.indexOf('-') + 1));
    return name.startsWith("pd-") ? layout.pdAddress(number) : layout.storeAddress(number);
  }

  @Override
  public String problem(String store) {
    int number = Integer.parseInt(store.substring(store.indexOf('-') + 1));
    return HealthPage.problem(layout.storeMetrics(number), "serializable=true");
  }

  private ProcessHandle running(String name) {
    return cluster
        .process(name)
        .running()
        .orElseThrow(() -> new IllegalStateException(
            name + " is not running: " + cluster.process(name).lastLogLine()));
  }

  private void signal(String signal, String name) {
    String pid = Long.toString(running(name).pid());
    try {
      int exit = new ProcessBuilder("kill", signal, pid).start().waitFor();
      if (exit != 0) {
        throw new IllegalStateException("kill " + signal + " of " + name + " ended with " + exit);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while signalling " + name, e);
    }
  }
}
