package io.quorate.lab.network;

import static io.quorate.lab.servers.ServerProcesses.name;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.lab.servers.ServerProcesses;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.soak.etcd.EtcdCalls;
import io.quorate.soak.network.FaultyNetwork;
import io.quorate.soak.network.Link;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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

  /** Without pings, of which etcd allows only few. */
  private final ChannelFactory factory =
      new ChannelFactory(TransportConfig.defaults().withKeepAlive(Duration.ZERO), "bench-network");

  private final ServerProcesses processes;
  private final List<ManagedChannel> channels;

  DistantServers(Path directory, int basePort) {
    this.processes = new ServerProcesses(directory, basePort);
    this.channels = IntStream.range(0, COUNT)
        .mapToObj(server -> factory.open(Endpoint.parse(address(server))).channel())
        .toList();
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

  private void awaitServing() {
    for (ManagedChannel channel : channels) {
      await("the servers serve", () -> {
        try {
          channel.resetConnectBackoff();
          return new EtcdCalls(channel, REQUEST_TIMEOUT).put("ready") > 0;
        } catch (StatusRuntimeException notYet) {
          return false;
        }
      });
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

  EtcdCalls at(int server) {
    return new EtcdCalls(channels.get(server), REQUEST_TIMEOUT);
  }

  String address(int server) {
    return processes.address(server);
  }

  @Override
  public void close() {
    factory.close();
    processes.close();
    network.close();
  }
}
