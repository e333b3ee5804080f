package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.health.HealthProbe;
import io.quorate.health.ProcessHealth;
import io.quorate.health.ProcessHealth.Condition;
import io.quorate.model.HostPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the endpoints for Prometheus and load balancers over a real port. */
class MetricsHostIT {
  private static final String LIVENESS = "/health?exclude=NOSPACE&serializable=true";

  private final MetricsHost host = MetricsHost.listen(List.of(HostPort.parse("127.0.0.1:0")));
  private final HttpClient client = HttpClient.newHttpClient();

  @AfterEach
  void close() {
    host.close();
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://" + host.address() + path))
            .timeout(Duration.ofSeconds(20))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private void report(Condition condition, String reason) {
    host.follow(HealthProbe.of(() -> ProcessHealth.GOOD.with(condition, reason)));
  }

  private List<String> failingPages() throws Exception {
    List<String> failing = new ArrayList<>();
    for (String page : List.of("/livez", LIVENESS, "/ready", "/readyz", "/health", "/can-stop")) {
      int status = get(page).statusCode();
      assertThat(status).isIn(200, 503);
      if (status == 503) {
        failing.add(page);
      }
    }
    return failing;
  }

  @Test
  void eachPageFailsOnItsConditions() throws Exception {
    assertThat(failingPages())
        .as("while it waits for its cluster")
        .containsExactly("/ready", "/readyz", "/health", "/can-stop");
    report(Condition.NO_LEADER, "x");
    assertThat(failingPages()).containsExactly("/ready", "/readyz", "/health", "/can-stop");
    report(Condition.STARTING, "x");
    assertThat(failingPages()).containsExactly("/ready", "/readyz", "/health");
    report(Condition.KEYS_UNAVAILABLE, "x");
    assertThat(failingPages()).containsExactly("/readyz", "/health");
    report(Condition.NO_SPACE, "x");
    assertThat(failingPages()).containsExactly("/health");
    report(Condition.NEEDED, "x");
    assertThat(failingPages()).containsExactly("/can-stop");
    report(Condition.FAULT, "x");
    assertThat(failingPages()).containsExactly(LIVENESS, "/ready", "/readyz", "/health");
    assertThat(get("/other").statusCode()).isEqualTo(404);
  }

  @Test
  void healthReportsTheReasonWheneverUnhealthy() throws Exception {
    assertThat(get("/health").body()).isEqualTo("{\"health\":\"false\",\"reason\":\"starting\"}");

    report(Condition.DEGRADED, "");
    HttpResponse<String> well = get("/health");
    assertThat(well.statusCode()).isEqualTo(200);
    assertThat(well.headers().firstValue("content-type")).contains("application/json");
    assertThat(well.body()).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");

    report(Condition.DEGRADED, "region 7 stopped on this store: \"entry\\3\"\nis damaged");
    assertThat(get("/health").statusCode()).as("the others go on").isEqualTo(200);
    assertThat(get("/health").body())
        .isEqualTo(
            "{\"health\":\"true\",\"reason\":\"region 7 stopped on this store: \\\"entry\\\\3\\\" is damaged\"}");

    host.unhealthy("the disk has failed");
    assertThat(get("/health").statusCode()).isEqualTo(503);
    assertThat(get("/health").body()).contains("\"health\":\"false\"", "the disk has failed");
  }

  @Test
  void probesThatWaitForTheClusterDoNotDelayLiveness() throws Exception {
    CompletableFuture<ProcessHealth> silent = new CompletableFuture<>();
    Semaphore waiting = new Semaphore(0);
    host.follow(question -> {
      waiting.release();
      return question.needsCluster()
          ? silent
          : CompletableFuture.completedFuture(ProcessHealth.GOOD);
    });
    List<CompletableFuture<HttpResponse<String>>> probes = Stream.generate(() -> client.sendAsync(
            HttpRequest.newBuilder(URI.create("http://" + host.address() + "/readyz"))
                .build(),
            HttpResponse.BodyHandlers.ofString()))
        .limit(4)
        .toList();
    waiting.acquire(probes.size());

    assertThat(get(LIVENESS).statusCode()).isEqualTo(200);
    silent.complete(ProcessHealth.GOOD.with(Condition.NO_LEADER, "x"));
    assertThat(probes).allMatch(probe -> probe.join().statusCode() == 503);
  }

  @Test
  void metersAreExportedInPrometheusFormat() throws Exception {
    host.registry().counter("quorate.test.things", "kind", "small").increment(3);
    HttpResponse<String> metrics = get("/metrics");
    assertThat(metrics.statusCode()).isEqualTo(200);
    assertThat(metrics.headers().firstValue("content-type").orElse("")).startsWith("text/plain");
    assertThat(metrics.body())
        .contains("# TYPE quorate_test_things_total counter")
        .contains("quorate_test_things_total{kind=\"small\"} 3.0")
        .contains("jvm_threads_live_threads")
        .contains("process_uptime_seconds");
    if (Files.isReadable(Path.of("/proc/self/status"))) {
      assertThat(metrics.body()).containsPattern("(?m)^process_resident_memory_bytes [0-9.E]+$");
    }
  }

  @Test
  void headResponseHasNoBody() throws Exception {
    report(Condition.DEGRADED, "");
    HttpResponse<String> head = client.send(
        HttpRequest.newBuilder(URI.create("http://" + host.address() + "/health"))
            .method("HEAD", HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.body()).isEmpty();
  }
}
