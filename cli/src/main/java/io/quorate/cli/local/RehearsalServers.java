package io.quorate.cli.local;

import io.quorate.cli.server.ProcessMeters;
import io.quorate.cli.server.ServerRunCommand;
import io.quorate.cli.text.Quantities;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.embedded.FreePorts;
import io.quorate.server.ServerConfig;
import io.quorate.server.ServerNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;

/**
 * Servers in this process, configured by the options of {@code server run} and numbered from 0. The
 * first three create the cluster. Blocks.
 */
final class RehearsalServers implements AutoCloseable {
  static final int INITIAL = 3;
  private static final int PORTS_OF_SERVER = 3;

  private record Running(ServerNode node, ProcessMeters meters) {}

  private final List<Integer> ports = FreePorts.take((INITIAL + 1) * PORTS_OF_SERVER);
  private final Map<Integer, Running> running = new ConcurrentHashMap<>();
  private final Path directory;
  private final RehearsalCertificate tls;

  RehearsalServers(Path directory, RehearsalCertificate tls) {
    this.directory = directory;
    this.tls = tls;
  }

  /** Starts the servers at the same time, since those of a new cluster wait for each other. */
  void start(int... servers) {
    inParallel(IntStream.of(servers), server -> {
      ProcessMeters meters = new ProcessMeters();
      running.put(
          server,
          new Running(ServerNode.start(config(server), meters.registry(), Supplier::get), meters));
    });
  }

  void stop(int server) {
    Running stopping = running.remove(server);
    if (stopping != null) {
      stopping.node().close();
      stopping.meters().close();
    }
  }

  private static void inParallel(IntStream servers, IntConsumer action) {
    CompletableFuture<?>[] all = servers
        .mapToObj(server -> CompletableFuture.runAsync(
            () -> action.accept(server),
            task -> DaemonThreads.unstarted(task, "rehearsal").start()))
        .toArray(CompletableFuture<?>[]::new);
    CompletableFuture.allOf(all).orTimeout(2, TimeUnit.MINUTES).join();
  }

  /** Parses the options as {@code server run} does, so that the rehearsal loads its classes. */
  private ServerConfig config(int server) {
    ServerRunCommand command = new ServerRunCommand();
    new CommandLine(command)
        .registerConverter(Duration.class, Quantities::duration)
        .parseArgs(
            "--name=m" + server,
            "--data-dir=" + directory.resolve("m" + server),
            "--memory=512MiB",
            "--shutdown-timeout=2s",
            "--listen-client-urls=http://" + address(server) + ",https://" + tlsAddress(server),
            "--advertise-client-urls=http://" + address(server),
            "--cert-file=" + tls.certificate(),
            "--key-file=" + tls.key(),
            "--listen-peer-urls=" + peerUrl(server),
            "--initial-cluster="
                + IntStream.range(0, INITIAL)
                    .mapToObj(each -> "m" + each + "=" + peerUrl(each))
                    .collect(Collectors.joining(",")));
    return command.config();
  }

  String address(int server) {
    return "127.0.0.1:" + ports.get(server * PORTS_OF_SERVER);
  }

  String tlsAddress(int server) {
    return "127.0.0.1:" + ports.get(server * PORTS_OF_SERVER + 1);
  }

  private String peerUrl(int server) {
    return "http://127.0.0.1:" + ports.get(server * PORTS_OF_SERVER + 2);
  }

  @Override
  public void close() {
    inParallel(IntStream.rangeClosed(0, INITIAL), this::stop);
  }
}
