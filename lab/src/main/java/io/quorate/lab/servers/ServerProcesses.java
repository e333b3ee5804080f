package io.quorate.lab.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.bench.generator.ProcessCost;
import io.quorate.soak.time.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Processes of etcd or Quorate on loopback, numbered from 0. The first three create the cluster.
 * Thread-safe; blocks.
 */
public final class ServerProcesses implements AutoCloseable {
  public static final int INITIAL = 3;

  private static final Duration WAIT_MAX = Duration.ofMinutes(3);
  private static final int HTTP_TIMEOUT_MILLIS = 10_000;

  private final Map<Integer, Process> processes = new ConcurrentSkipListMap<>();
  private final Path directory;
  private final int basePort;
  private volatile boolean withMetrics;

  public ServerProcesses(Path directory, int basePort) {
    this.directory = directory;
    this.basePort = basePort;
    // A signal ends this process without closing anything.
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Returns a program with etcd's flags for a server. */
  public ProcessBuilder command(List<String> program, int server, IntUnaryOperator advertisedPort) {
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of(
        "--name=" + name(server),
        "--data-dir=" + dataDirectory(server),
        "--listen-client-urls=http://" + address(server),
        "--advertise-client-urls=http://" + address(server),
        "--listen-peer-urls=" + url(peerPort(server)),
        "--initial-advertise-peer-urls=" + url(advertisedPort.applyAsInt(server)),
        "--initial-cluster="
            + IntStream.range(0, INITIAL)
                .mapToObj(each -> name(each) + "=" + url(advertisedPort.applyAsInt(each)))
                .collect(Collectors.joining(","))));
    if (withMetrics) {
      command.add("--listen-metrics-urls=" + url(metricsPort(server)));
    }
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log(server).toFile()));
  }

  public void start(int server, ProcessBuilder command) throws IOException {
    processes.put(server, command.start());
  }

  void start(int server, List<String> program) throws IOException {
    start(server, command(program, server, this::peerPort));
  }

  /** Starts the first servers, and waits until they are ready. */
  void startInitial(List<String> program) throws IOException {
    for (int server = 0; server < INITIAL; server++) {
      start(server, program);
    }
    IntStream.range(0, INITIAL).forEach(this::awaitReady);
  }

  /** Stops a server by SIGTERM. */
  void stop(int server) {
    Process process = processes.get(server);
    if (process != null) {
      process.destroy();
      process.onExit().orTimeout(WAIT_MAX.toSeconds(), TimeUnit.SECONDS).join();
      processes.remove(server);
    }
  }

  /** Ends a server by SIGKILL. */
  public void kill(int server) {
    Process process = processes.remove(server);
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  ProcessCost cost() {
    return ProcessCost.of(processes.values().stream().map(Process::pid).toList());
  }

  public long pid(int server) {
    return Objects.requireNonNull(processes.get(server)).pid();
  }

  /** Older versions of etcd have no page for their readiness. */
  public void awaitHealthy(int server) {
    await(name(server) + " is healthy", () -> page(server, "/health").isPresent());
  }

  public void awaitReady(int server) {
    await(name(server) + " is ready", () -> page(server, "/readyz").isPresent());
  }

  /** Waits for a condition. Fails after three minutes, or as soon as a server has failed. */
  public void await(String what, BooleanSupplier condition) {
    if (!Waits.untilConfirmed(
        () -> {
          requireNoFailure();
          return condition.getAsBoolean();
        },
        WAIT_MAX)) {
      throw new IllegalStateException("the time was over before " + what + lastLogLines());
    }
  }

  /** A server that is removed from its cluster exits with 0. */
  void requireNoFailure() {
    if (processes.values().stream().anyMatch(each -> !each.isAlive() && each.exitValue() != 0)) {
      throw new IllegalStateException("a server has failed" + lastLogLines());
    }
  }

  private String lastLogLines() {
    StringBuilder text = new StringBuilder();
    for (int server : processes.keySet()) {
      try (Stream<String> log = Files.lines(log(server))) {
        text.append('\n').append(log.reduce("", (before, line) -> line));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return text.toString();
  }

  /**
   * Returns the sum of a metric over all servers and labels; NaN if a server does not report it.
   */
  double metric(String name) {
    return processes.keySet().stream()
        .mapToDouble(server -> page(url(metricsPort(server)) + "/metrics")
            .orElse("")
            .lines()
            .filter(line -> line.startsWith(name))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .reduce(Double::sum)
            .orElse(Double.NaN))
        .sum();
  }

  /** Returns an empty value unless the server responds with success. */
  private Optional<String> page(int server, String path) {
    return page("http://" + address(server) + path);
  }

  private static Optional<String> page(String url) {
    try {
      URLConnection connection = URI.create(url).toURL().openConnection();
      connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
      connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
      try (InputStream body = connection.getInputStream()) {
        return Optional.of(new String(body.readAllBytes(), UTF_8));
      }
    } catch (IOException unavailable) {
      return Optional.empty();
    }
  }

  public Path dataDirectory(int server) {
    return directory.resolve(name(server));
  }

  private Path log(int server) {
    return directory.resolve(name(server) + ".log");
  }

  /** Returns the address for clients. */
  public String address(int server) {
    return "127.0.0.1:" + (peerPort(server) - 1);
  }

  String initialAddresses() {
    return IntStream.range(0, INITIAL).mapToObj(this::address).collect(Collectors.joining(","));
  }

  public int peerPort(int server) {
    return basePort + 2 * server + 1;
  }

  /** Gives each server that starts later a port for {@link #metric}. */
  void enableMetrics() {
    withMetrics = true;
  }

  private int metricsPort(int server) {
    return basePort + 20 + server;
  }

  public static String name(int server) {
    return "m" + server;
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  @Override
  public void close() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(process -> process.onExit().join());
  }
}
