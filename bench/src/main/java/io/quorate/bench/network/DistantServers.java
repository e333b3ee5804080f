package io.quorate.bench.network;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.soak.etcd.EtcdCalls;
import io.quorate.soak.network.FaultyNetwork;
import io.quorate.soak.network.Link;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three processes of etcd or Quorate, numbered from 0, whose links pass a simulated network.
 * Clients reach each directly. Blocks.
 */
final class DistantServers implements AutoCloseable {
  static final int COUNT = 3;
  private static final Duration WAIT_MAX = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(250);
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

  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private final List<ManagedChannel> channels;
  private final Path directory;
  private final int basePort;

  DistantServers(Path directory, int basePort) {
    this.directory = directory;
    this.basePort = basePort;
    // A signal ends this process without closing anything.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> processes.forEach(Process::destroyForcibly)));
    this.channels = IntStream.range(0, COUNT)
        .mapToObj(server -> factory.open(Endpoint.parse(address(server))).channel())
        .toList();
    IntStream.range(0, COUNT)
        .forEach(server ->
            network.listen(name(server), List.of(peerPort(server) - 1, peerPort(server))));
  }

  void startEtcd(String program) throws IOException {
    List<Integer> forwarded = IntStream.range(0, COUNT)
        .mapToObj(server -> network.forward(PEERS, peerPort(server)).getPort())
        .toList();
    for (int server = 0; server < COUNT; server++) {
      processes.add(
          member(List.of(program, "--pre-vote"), server, forwarded::get).start());
    }
    awaitServing();
  }

  void startQuorate(String launcher, List<String> options) throws IOException {
    for (int server = 0; server < COUNT; server++) {
      ProcessBuilder builder = member(List.of(launcher, "server", "run"), server, this::peerPort);
      builder.command().addAll(options);
      builder.environment().put("JDK_JAVA_OPTIONS", network.javaOptionsOf(name(server)));
      processes.add(builder.start());
    }
    awaitServing();
  }

  private ProcessBuilder member(List<String> program, int server, IntUnaryOperator advertisedPort) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(
        "--name=" + name(server),
        "--data-dir=" + directory.resolve(name(server)),
        "--listen-client-urls=http://" + address(server),
        "--advertise-client-urls=http://" + address(server),
        "--listen-peer-urls=" + url(peerPort(server)),
        "--initial-advertise-peer-urls=" + url(advertisedPort.applyAsInt(server)),
        "--initial-cluster="
            + IntStream.range(0, COUNT)
                .mapToObj(each -> name(each) + "=" + url(advertisedPort.applyAsInt(each)))
                .collect(Collectors.joining(","))));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(directory.resolve(name(server) + ".log").toFile());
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
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0 || !processes.stream().allMatch(Process::isAlive)) {
        throw new IllegalStateException(
            "a server has stopped, or the time is over, before " + what + lastLogLines());
      }
      Waits.pause(POLL);
    }
  }

  private String lastLogLines() {
    StringBuilder text = new StringBuilder();
    for (int server = 0; server < processes.size(); server++) {
      try (Stream<String> log = Files.lines(directory.resolve(name(server) + ".log"))) {
        text.append('\n').append(log.reduce("", (before, line) -> line));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return text.toString();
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
    return "127.0.0.1:" + (peerPort(server) - 1);
  }

  private int peerPort(int server) {
    return basePort + 2 * server + 1;
  }

  private static String name(int server) {
    return "m" + server;
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    factory.close();
    processes.forEach(Process::destroyForcibly);
    processes.forEach(process -> process.onExit().join());
    network.close();
  }
}
