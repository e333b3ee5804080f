package io.quorate.lab.network;

import static io.quorate.lab.servers.ServerProcesses.name;

import io.quorate.bench.ycsb.EtcdStore;
import io.quorate.lab.servers.ServerProcesses;
import io.quorate.soak.network.FaultyNetwork;
import io.quorate.soak.network.Link;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Three processes of etcd or Quorate, numbered from 0, whose links pass a simulated network.
 * Clients reach each directly. Blocks.
 */
final class DistantServers implements AutoCloseable {
  static final int COUNT = ServerProcesses.INITIAL;

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The source of all connections between members of etcd, which use no proxy on the loopback
   * interface.
   */
  private static final String PEERS = "peers";

  private final FaultyNetwork network = new FaultyNetwork();

  private final ServerProcesses processes;
  private final List<EtcdStore> clients;

  DistantServers(Path directory, int basePort) {
    this.processes = new ServerProcesses(directory, basePort);
    this.clients = IntStream.range(0, COUNT).mapToObj(this::connect).toList();
    IntStream.range(0, COUNT)
        .forEach(server -> network.listen(
            name(server), List.of(processes.peerPort(server) - 1, processes.peerPort(server))));
  }

  void startEtcd(String program) throws IOException {
    List<Integer> forwarded = IntStream.range(0, COUNT)
        .mapToObj(server -> network.forward(PEERS, processes.peerPort(server)).getPort())
        .toList();
    for (int server = 0; server < COUNT; server++) {
      processes.start(
          server, processes.command(List.of(program, "--pre-vote"), server, forwarded::get));
    }
    awaitServing();
  }

  void startQuorate(String launcher, List<String> options) throws IOException {
    for (int server = 0; server < COUNT; server++) {
      ProcessBuilder builder =
          processes.command(List.of(launcher, "server", "run"), server, processes::peerPort);
      builder.command().addAll(options);
      builder.environment().put("JDK_JAVA_OPTIONS", network.javaOptionsOf(name(server)));
      processes.start(server, builder);
    }
    awaitServing();
  }

  private EtcdStore connect(int server) {
    return new EtcdStore(List.of(address(server)), REQUEST_TIMEOUT);
  }

  private void awaitServing() {
    IntStream.range(0, COUNT).forEach(server -> await("the servers serve", () -> serves(server)));
  }

  /** Uses a new connection, because one that was refused waits before its next attempt. */
  private boolean serves(int server) {
    try (EtcdStore client = connect(server)) {
      return RoundTrips.put(client, "ready") > 0;
    } catch (CompletionException notYet) {
      return false;
    }
  }

  void await(String what, BooleanSupplier condition) {
    processes.await(what, condition);
  }

  /** Sets all links between the servers. */
  void setLinks(Link link) {
    for (int one = 0; one < COUNT; one++) {
      network.set(PEERS, name(one), link);
      network.set(name(one), PEERS, link);
      for (int step = 1; step < COUNT; step++) {
        network.set(name(one), name((one + step) % COUNT), link);
      }
    }
  }

  EtcdStore at(int server) {
    return clients.get(server);
  }

  String address(int server) {
    return processes.address(server);
  }

  @Override
  public void close() {
    clients.forEach(EtcdStore::close);
    processes.close();
    network.close();
  }
}
