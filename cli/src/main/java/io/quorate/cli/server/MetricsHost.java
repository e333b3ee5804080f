package io.quorate.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.Termination;
import io.quorate.health.HealthProbe;
import io.quorate.health.HealthQuestion;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.model.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves the metrics of a process over HTTP: {@code /metrics} in the Prometheus format, and the
 * pages of {@link HealthQuestion}. Owned by {@link Observed}. Has two threads and a queue. Requests
 * beyond it are refused.
 */
final class MetricsHost implements AutoCloseable {
  private static final int THREADS = 2;
  private static final int WAITING_MAX = 16;
  private static final long CLOSE_SECONDS_MAX = 2;
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
  private static final String JSON = "application/json";
  private static final ProcessHealth STARTING = ProcessHealth.GOOD
      .with(Condition.STARTING, "starting")
      .with(Condition.NEEDED, "starting")
      .with(Condition.DEGRADED, "starting");

  private final ProcessMeters meters = new ProcessMeters();
  private final List<HttpServer> servers = new ArrayList<>();
  private final List<HostPort> addresses = new ArrayList<>();
  private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
      THREADS,
      THREADS,
      0,
      TimeUnit.SECONDS,
      new ArrayBlockingQueue<>(WAITING_MAX),
      DaemonThreads.numbered("metrics"));
  private volatile HealthProbe probe = HealthProbe.of(() -> STARTING);

  private MetricsHost() {}

  private void bind(HostPort listen) throws IOException {
    HttpServer server = HttpServer.create(listen.toSocketAddress(), WAITING_MAX);
    servers.add(server);
    addresses.add(listen.withPort(server.getAddress().getPort()));
    server.createContext(
        "/metrics",
        exchange -> respond(exchange, 200, PROMETHEUS, meters.registry().scrape()));
    server.createContext("/", this::health);
    server.setExecutor(threads);
    server.start();
  }

  /**
   * Listens on all addresses or on none. The process is not healthy yet.
   *
   * @throws CommandFailedException if the port cannot be bound
   */
  static MetricsHost listen(List<HostPort> addresses) {
    MetricsHost host = new MetricsHost();
    for (HostPort address : addresses) {
      try {
        host.bind(address);
      } catch (IOException e) {
        host.close();
        throw new CommandFailedException(new Failure(
            "cannot listen on " + address + " (" + e.getMessage()
                + "): stop the process that uses the port, or choose another --metrics-listen",
            ExitCode.NOT_STARTED));
      }
    }
    return host;
  }

  MeterRegistry registry() {
    return meters.registry();
  }

  String address() {
    return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
  }

  /** Serves the health of the process, which has started. */
  void follow(HealthProbe running) {
    probe = running;
  }

  /** Reports from now on that the process has failed or stops. */
  void unhealthy(String reason) {
    probe = HealthProbe.of(
        () -> ProcessHealth.GOOD.with(Condition.FAULT, reason).with(Condition.NEEDED, reason));
  }

  /** No thread waits for the cluster, so probes that time out cannot delay the liveness probe. */
  private void health(HttpExchange exchange) throws IOException {
    URI uri = exchange.getRequestURI();
    Optional<HealthQuestion> page = HealthQuestion.ofPage(uri.getPath(), parameters(uri));
    if (page.isEmpty()) {
      respond(exchange, 404, "text/plain", "");
      return;
    }
    Futures.onComplete(
        probe
            .check(page.get())
            .thenAcceptAsync(found -> report(exchange, page.get(), found), threads),
        (sent, failure) -> exchange.close());
  }

  private static Map<String, List<String>> parameters(URI uri) {
    return Stream.of(Objects.requireNonNullElse(uri.getQuery(), "").split("&", -1))
        .map(parameter -> parameter.split("=", 2))
        .filter(parts -> parts.length == 2)
        .collect(Collectors.groupingBy(
            parts -> parts[0], Collectors.mapping(parts -> parts[1], Collectors.toList())));
  }

  private static void report(HttpExchange exchange, HealthQuestion question, ProcessHealth found) {
    try {
      respond(
          exchange, found.problem(question).isEmpty() ? 200 : 503, JSON, found.toJson(question));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void respond(HttpExchange exchange, int status, String type, String text)
      throws IOException {
    try (exchange) {
      byte[] body = text.getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", type);
      boolean head = exchange.getRequestMethod().equals("HEAD");
      exchange.sendResponseHeaders(status, head || body.length == 0 ? -1 : body.length);
      if (!head) {
        exchange.getResponseBody().write(body);
      }
    }
  }

  @Override
  public void close() {
    servers.forEach(server -> server.stop(0));
    Termination.interrupt(threads, Duration.ofSeconds(CLOSE_SECONDS_MAX));
    meters.close();
  }
}
