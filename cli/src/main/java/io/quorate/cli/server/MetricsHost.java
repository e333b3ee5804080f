package io.quorate.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.concurrent.DaemonThreads;
import io.quorate.concurrent.Termination;
import io.quorate.model.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the metrics of a process over HTTP: {@code /metrics} in the Prometheus format, {@code /health} like etcd,
 * {@code /ready} for rolling restarts.
 * Owned by {@link Observed}. Has two threads and a queue. Requests beyond it are refused.
 */
final class MetricsHost implements AutoCloseable {
  private static final int THREADS = 2;
  private static final int WAITING_MAX = 16;
  private static final long CLOSE_SECONDS_MAX = 2;
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
  private static final String JSON = "application/json";
  private static final String STARTING = "starting";

  private final ProcessMeters meters = new ProcessMeters();
  private final HttpServer server;
  private final ThreadPoolExecutor threads;
  private final String address;
  /** Null if the process is healthy. */
  private volatile @Nullable String problem = STARTING;

  private volatile Supplier<String> outage = () -> "";

  private volatile Supplier<String> pendingStartup = () -> "";
  private volatile Supplier<String> remark = () -> "";

  private MetricsHost(HostPort listen) throws IOException {
    server = HttpServer.create(listen.toSocketAddress(), WAITING_MAX);
    address = listen.withPort(server.getAddress().getPort()).toString();
    threads = new ThreadPoolExecutor(
        THREADS,
        THREADS,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(WAITING_MAX),
        DaemonThreads.numbered("metrics"));
    server.createContext(
        "/metrics",
        exchange -> respond(exchange, 200, PROMETHEUS, meters.registry().scrape()));
    server.createContext("/health", exchange -> health(exchange, () -> ""));
    server.createContext("/ready", exchange -> health(exchange, pendingStartup));
    // The probes of etcd's pods. A process that waits for its cluster or its disk is alive.
    server.createContext("/readyz", exchange -> health(exchange, pendingStartup));
    server.createContext("/livez", exchange -> respond(exchange, 200, JSON, health(true, "")));
    server.setExecutor(threads);
  }

  /**
   * Starts the HTTP server. The process is not healthy yet.
   *
   * @throws CommandFailedException if the port cannot be bound
   */
  static MetricsHost listen(HostPort address) {
    try {
      MetricsHost host = new MetricsHost(address);
      host.server.start();
      return host;
    } catch (IOException e) {
      throw new CommandFailedException(new Failure(
          "cannot listen on " + address + " (" + e.getMessage()
              + "): stop the process that uses the port, or choose another --metrics-listen",
          ExitCode.NOT_STARTED));
    }
  }

  MeterRegistry registry() {
    return meters.registry();
  }

  String address() {
    return address;
  }

  /**
   * Marks the process as healthy.
   *
   * @param detail returns a remark for the health page; called for every request
   */
  void healthy(Supplier<String> detail) {
    remark = detail;
    problem = null;
  }

  /** Marks the process as unhealthy, with the reason. */
  void unhealthy(String reason) {
    problem = reason;
  }

  /**
   * Sets the source of temporary outages.
   *
   * @param reason called for every request; empty while the process serves
   */
  void unhealthyWhile(Supplier<String> reason) {
    outage = reason;
  }

  /** Sets the source of what a healthy process still waits for before it is ready. */
  void unreadyWhile(Supplier<String> reason) {
    pendingStartup = reason;
  }

  private void health(HttpExchange exchange, Supplier<String> pending) throws IOException {
    String unhealthy = Objects.requireNonNullElseGet(problem, outage);
    String reason = unhealthy.isEmpty() ? pending.get() : unhealthy;
    if (reason.isEmpty()) {
      respond(exchange, 200, JSON, health(true, remark.get()));
    } else {
      respond(exchange, 503, JSON, health(false, reason));
    }
  }

  private static String health(boolean healthy, String reason) {
    String quoted =
        reason.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("\\p{Cntrl}", " ");
    return "{\"health\":\"" + healthy + "\",\"reason\":\"" + quoted + "\"}";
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
    server.stop(0);
    Termination.interrupt(threads, Duration.ofSeconds(CLOSE_SECONDS_MAX));
    meters.close();
  }
}
