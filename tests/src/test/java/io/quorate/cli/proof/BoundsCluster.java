package io.quorate.cli.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.quorate.cli.Quorate;
import io.quorate.client.ClientConfig;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.memory.MemoryBudget;
import io.quorate.memory.MemoryBudget.Role;
import io.quorate.model.Bytes;
import io.quorate.testing.FreeBase;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Three stores and a placement driver as processes with the least memory. They keep two regions,
 * divided at {@code m}.
 */
final class BoundsCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int STORES = 3;
  private static final String USED = "quorate_request_memory_used_bytes";

  private final BudgetedProcesses processes;
  private final long storeMemory =
      Long.getLong("bounds.memory", Role.STORE.leastBytes() >> 20) << 20;
  private final int basePort = FreeBase.port();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final QuorateClient client;

  BoundsCluster(Path directory) {
    processes = new BudgetedProcesses(directory);
    processes.start(
        "pd",
        MemoryBudget.ofPlacementDriver(Role.PLACEMENT_DRIVER.leastBytes()),
        "pd",
        "run",
        "--listen=" + address(0),
        "--split-keys=m",
        "--bootstrap-stores=" + STORES);
    IntStream.rangeClosed(1, STORES).forEach(this::startStore);
    processes.awaitReady("store-1", TIMEOUT);
    client = newClient();
  }

  private String address(int offset) {
    return "127.0.0.1:" + (basePort + offset);
  }

  void killStore(int store) {
    processes.kill("store-" + store);
  }

  void startStore(int store) {
    processes.start(
        "store-" + store,
        MemoryBudget.ofStore(storeMemory),
        "store",
        "run",
        "--pd=" + address(0),
        "--listen=" + address(5 * store),
        "--peer-listen=" + address(5 * store + 1),
        "--metrics-listen=" + address(5 * store + 2),
        "--region-split-size=1GiB",
        "--split-load-bytes=100GiB");
  }

  QuorateClient client() {
    return client;
  }

  /** The caller must close it. */
  QuorateClient newClient() {
    return QuorateClient.open(
        ClientConfig.of(address(0)).withTimeouts(TIMEOUT, Duration.ofSeconds(20)));
  }

  /** Opens a connection to etcd's API of the first store. It is closed after the current load. */
  ManagedChannel connect() {
    channels.add(ManagedChannelBuilder.forTarget(address(5))
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build());
    return channels.get(channels.size() - 1);
  }

  /** Calls etcd's API of the first store by JSON, and returns the HTTP status. */
  CompletableFuture<Integer> post(String path, String body) {
    HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address(5) + path))
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .thenApply(HttpResponse::statusCode);
  }

  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
    channels.clear();
  }

  void assertAllAlive() throws IOException {
    processes.assertAllAlive();
  }

  /** Waits until both regions serve a client. */
  void assertServing() {
    await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
      for (Bytes key : List.of(Bytes.utf8("a-neighbour"), Bytes.utf8("z-neighbour"))) {
        long revision = client.blocking().put(key, key).revision();
        assertThat(client.blocking().get(key).map(KeyValue::modRevision)).hasValue(revision);
      }
    });
  }

  /** Only replicas, the connections of the processes, and the leases of a load outlive it. */
  void assertAccountsEmpty() {
    awaitZero(USED + "(?!.*\"(leases|replicas|connections|open calls)\")", Duration.ofSeconds(30));
    for (int store = 1; store <= STORES; store++) {
      int id = store;
      await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(metrics(id, USED + ".*\"(connections|open calls)\""))
              .hasSize(2)
              .allMatch(
                  line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))) < 256 << 10));
    }
  }

  /**
   * Finds memory that no account has: after a full collection, the heap holds only the charged
   * state and the caches.
   */
  void assertHeapIsCharged() throws IOException, InterruptedException {
    long heap = MemoryBudget.ofStore(storeMemory).heap();
    long uncharged = MemoryBudget.HEAP_BASE
        + MemoryBudget.newestVersionBytes(heap)
        + 2 * MemoryBudget.indexCacheBytes(heap);
    for (int store = 1; store <= STORES; store++) {
      String line = metrics(store, "quorate_state_memory_used_bytes").get(0);
      long charged = (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1));
      List<String> histogram = processes.liveObjects("store-" + store);
      String total = histogram.get(histogram.size() - 1);
      assertThat(Long.parseLong(total.substring(total.lastIndexOf(' ') + 1)))
          .as("heap of store %d:%n%s", store, String.join("\n", histogram.subList(0, 16)))
          .isLessThanOrEqualTo(charged + uncharged);
    }
  }

  /**
   * Waits until the stores have written the data of earlier loads. Those writes can stall the syncs
   * of the next load on the shared disk.
   */
  void awaitIdleDisks() {
    awaitZero("quorate_rocksdb_(flushes|compactions)_running", TIMEOUT);
  }

  private void awaitZero(String metricPattern, Duration timeout) {
    IntStream.rangeClosed(1, STORES)
        .forEach(store -> await()
            .atMost(timeout)
            .ignoreException(IOException.class)
            .untilAsserted(() -> assertThat(metrics(store, metricPattern))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" 0.0"))));
  }

  /** Returns the lines of a store's metrics that begin with the pattern. */
  private List<String> metrics(int store, String pattern) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(
            URI.create("http://" + address(5 * store + 2) + "/metrics"))
        .build();
    return http.send(request, HttpResponse.BodyHandlers.ofLines())
        .body()
        .filter(line -> line.matches(pattern + ".*"))
        .toList();
  }

  /** Kills all stores and starts them again, so that they replay their logs. */
  void restartStores() {
    for (int store = 1; store <= STORES; store++) {
      killStore(store);
      startStore(store);
    }
  }

  void assertReplicasEqual() {
    await().atMost(TIMEOUT).untilAsserted(() -> {
      StringWriter out = new StringWriter();
      PrintWriter both = new PrintWriter(out, true);
      assertThat(Quorate.execute(
              both, both, "region", "check", "--wait", "--timeout=30s", "--pd=" + address(0)))
          .as("%s", out)
          .isZero();
    });
  }

  @Override
  public void close() {
    disconnect();
    client.close();
    processes.close();
  }
}
