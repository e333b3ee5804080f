package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.memory.MemoryBudget;
import io.quorate.testing.FreeBase;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One server as a process, whose live heap and direct memory are measured. Not thread-safe. */
final class MeasuredServer implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String NAME = "server";
  private static final String ACCOUNTS =
      "quorate_(request_memory_used|pd_auth_memory|pd_barrier_memory)_bytes.*";

  /**
   * The memory after a full collection.
   *
   * @param details the accounts and the largest classes
   */
  record Use(long heap, long direct, long accounts, String details) {}

  private final BudgetedProcesses processes;
  private final int port = FreeBase.port();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  MeasuredServer(Path directory) {
    this.processes = new BudgetedProcesses(directory);
  }

  /** Starts the server with this much memory. */
  void start(long memory, String... options) {
    List<String> arguments = new ArrayList<>(List.of(
        "server",
        "run",
        "--name=" + NAME,
        "--listen-client-urls=http://127.0.0.1:" + port,
        "--advertise-client-urls=http://127.0.0.1:" + port,
        "--listen-peer-urls=http://127.0.0.1:" + (port + 1),
        "--initial-advertise-peer-urls=http://127.0.0.1:" + (port + 1),
        "--metrics-listen=127.0.0.1:" + (port + 2),
        "--cache-bytes=0"));
    arguments.addAll(List.of(options));
    processes.start(NAME, MemoryBudget.ofStore(memory), arguments.toArray(String[]::new));
    await()
        .atMost(TIMEOUT)
        .failFast(processes::assertAllAlive)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> get(port, "/health").statusCode() == 200);
  }

  /** Kills the server, and starts it again. */
  void restart(long memory, String... options) {
    processes.kill(NAME);
    start(memory, options);
  }

  int port() {
    return port;
  }

  /** Returns the port of the tenant under test. */
  int tenantPort() {
    return port + 3;
  }

  void assertAlive() throws IOException {
    processes.assertAllAlive();
  }

  HttpResponse<String> get(int at, String path) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + at + path))
            .timeout(TIMEOUT)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  List<String> metrics(String pattern) throws IOException, InterruptedException {
    return get(port + 2, "/metrics")
        .body()
        .lines()
        .filter(line -> line.matches(pattern))
        .toList();
  }

  static long sum(List<String> metrics) {
    return metrics.stream()
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /** Returns the sum of all accounts. */
  long accounts() throws IOException, InterruptedException {
    return sum(metrics(ACCOUNTS));
  }

  Use measure() throws Exception {
    assertAlive();
    List<String> histogram = processes.liveObjects(NAME);
    List<String> buffers = metrics("jvm_buffer_memory_used_bytes.*\"direct\".*");
    assertThat(buffers).hasSize(1);

    List<String> accounts = metrics(ACCOUNTS);
    return new Use(
        sum(histogram.subList(histogram.size() - 1, histogram.size())),
        sum(buffers),
        sum(accounts),
        Stream.concat(
                accounts.stream().filter(line -> !line.endsWith(" 0.0")),
                histogram.stream().limit(Integer.getInteger("state.classes", 14)))
            .collect(Collectors.joining("\n")));
  }

  @Override
  public void close() {
    processes.close();
  }
}
