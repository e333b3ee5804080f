package io.quorate.lab.failover;

import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.RegionListing;
import io.quorate.lab.servers.ServerProcesses;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.StoreId;
import io.quorate.proto.etcd.MaintenanceGrpc;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Three servers of etcd or Quorate under the light load. Server 0 gets the faults. Not thread-safe;
 * blocks.
 */
final class FailingCluster implements AutoCloseable {
  private static final String BALANCER = "balance-leader-scheduler";

  private final ServerProcesses servers;
  private final List<String> program;
  private final String faults;
  private final boolean quorate;
  private final Map<String, LightLoad> loads = new LinkedHashMap<>();
  private final EtcdStore client;
  private final ExpiringLeases leases;
  private Optional<QuorateClient> sdk = Optional.empty();

  /** @param faults the program that starts server 0 and gives it the faults */
  FailingCluster(Path directory, int basePort, List<String> program, String faults, boolean quorate)
      throws IOException {
    this.servers = new ServerProcesses(Files.createDirectories(directory), basePort);
    this.program = program;
    this.faults = faults;
    this.quorate = quorate;
    this.client = new EtcdStore(List.of(servers.address(1), servers.address(2)), LightLoad.TIMEOUT);
    this.leases = new ExpiringLeases(client);
  }

  void start() throws IOException {
    for (int server = 0; server < ServerProcesses.INITIAL; server++) {
      start(server);
    }
  }

  private void start(int server) throws IOException {
    List<String> command = new ArrayList<>(server == 0 ? step("run") : List.of());
    command.addAll(program);
    servers.start(server, servers.command(command, server, servers::peerPort));
  }

  private List<String> step(String name) {
    return List.of(
        faults,
        "--step",
        name,
        Integer.toString(servers.peerPort(0)),
        servers.dataDirectory(0).toString());
  }

  void startLoad(Cell data) {
    awaitServers();
    loads.put(
        quorate ? "etcd's API" : "etcd",
        new LightLoad(new EtcdLoad(client), quorate ? data.regions() : 1, data.valueBytes())
            .start());
    if (quorate) {
      QuorateClient opened = QuorateClient.connect(servers.address(1) + "," + servers.address(2));
      sdk = Optional.of(opened);
      loads.put(
          "SDK", new LightLoad(new SdkClient(opened), data.regions(), data.valueBytes()).start());
    }
    leases.start();
  }

  private void awaitServers() {
    IntStream.range(0, ServerProcesses.INITIAL)
        .forEach(quorate ? servers::awaitReady : servers::awaitHealthy);
  }

  /** Moves the leaders to their servers, and keeps them there. */
  void place(Cell.Victim victim) {
    awaitServers();
    sdk.ifPresent(admin ->
        admin.placement().admin().pauseScheduler(BALANCER, Duration.ZERO).join());
    servers.await("the leaders have moved", () -> {
      try {
        return isLeader(quorate ? victim.placementLeader : victim.etcdLeader())
            && sdk.map(admin -> leadsRegions(admin, victim.regionLeader)).orElse(true);
      } catch (CompletionException duringAnElection) {
        return false;
      }
    });
    leases.reset();
  }

  /** Requests the transfer if the server does not lead etcd or PD. */
  private boolean isLeader(int server) {
    try (EtcdStore target = connect(server);
        EtcdStore any = connect(ThreadLocalRandom.current().nextInt(ServerProcesses.INITIAL))) {
      StatusResponse status = target.status().join();
      long member = status.getHeader().getMemberId();
      if (status.getLeader() != member) {
        // Only etcd's leader accepts it; a later call will choose that one.
        any.endpoints()
            .call(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(member).build())
            .join();
      }
      return status.getLeader() == member;
    }
  }

  private EtcdStore connect(int server) {
    return new EtcdStore(List.of(servers.address(server)), LightLoad.TIMEOUT);
  }

  /** Requests the transfers of the regions that the server does not lead. */
  private boolean leadsRegions(QuorateClient admin, int server) {
    RegionListing listing =
        admin.placement().lookup(KeyRange.ALL, LightLoad.KEYS).join();
    StoreId store = listing.stores().stream()
        .filter(each -> each.clientAddress().equals(servers.address(server)))
        .findAny()
        .orElseThrow()
        .id();
    List<Located> others = listing.regions().stream()
        .filter(region -> !region.leader().map(Peer::store).equals(Optional.of(store)))
        .toList();
    others.forEach(region -> admin
        .placement()
        .admin()
        .transferLeader(region.region().id(), store)
        .exceptionally(busy -> List.of())
        .join());
    return others.isEmpty();
  }

  /** Starts a fault, which lasts until {@link #recover}. */
  Process begin(Cell.Fault fault) throws IOException {
    List<String> command = new ArrayList<>(step(fault.name().toLowerCase(Locale.ROOT)));
    command.add(Long.toString(servers.pid(0)));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Lets PD move leaders again, as by default. */
  void resumeBalancing() {
    sdk.ifPresent(admin -> admin.placement().admin().resumeScheduler(BALANCER).join());
  }

  /** Ends the fault, and starts the server again if it has stopped. */
  void recover(Cell.Fault fault, Process injector) throws IOException, InterruptedException {
    injector.getOutputStream().close();
    if (injector.waitFor() != 0) {
      throw new IllegalStateException("the fault " + fault + " could not be injected");
    }
    if (fault == Cell.Fault.TERM || fault == Cell.Fault.KILL) {
      servers.kill(0);
      start(0);
    }
  }

  /** Returns a row for each client. */
  List<String> rows(Cell cell, long from, long to) {
    double leaseDelay = leases.longestDelay(to);
    return loads.entrySet().stream()
        .map(load -> load.getValue()
            .evaluate(from, to, load.getKey().equals("SDK") ? Double.NaN : leaseDelay)
            .row(cell, load.getKey()))
        .toList();
  }

  void stopLoad() throws InterruptedException {
    leases.stop();
    for (LightLoad load : loads.values()) {
      load.stop();
    }
  }

  @Override
  public void close() {
    client.close();
    sdk.ifPresent(QuorateClient::close);
    servers.close();
  }
}
