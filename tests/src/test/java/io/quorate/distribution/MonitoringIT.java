package io.quorate.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.CommandRun;
import io.quorate.cli.Launcher;
import io.quorate.testing.FreeBase;
import io.quorate.testing.StartsProcesses;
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
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Compares the dashboards and alert rules of the archive with what a server exports. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@StartsProcesses
class MonitoringIT {
  /** A metric in an expression; functions, labels and keywords have other names. */
  private static final Pattern METRIC = Pattern.compile("\\b(quorate|jvm|process)_[a-z0-9_]+");

  private static final Pattern SAMPLE = Pattern.compile("(?m)^[a-z][a-z0-9_]*");
  private static final Pattern ALERT =
      Pattern.compile("(?ms)^      - alert: (\\w+)$(.*?)(?=^ {2,6}- |\\z)");

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private UnpackedArchive archive;
  private Process server;
  private Set<String> exported;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    archive = UnpackedArchive.in(Files.createDirectory(directory.resolve("archive")));
    int port = FreeBase.port();
    String tls = Path.of("../client-sdk/src/test/resources/tls").toAbsolutePath() + "/ec.";
    server = Launcher.start(
        Launcher.quickStart(),
        List.of(
            "server",
            "run",
            "--name=m1",
            "--memory=512MiB",
            "--data-dir=" + directory.resolve("m1"),
            "--split-keys=m",
            "--listen-client-urls=https://127.0.0.1:" + port,
            "--listen-peer-urls=http://127.0.0.1:" + (port + 1),
            "--metrics-listen=127.0.0.1:" + (port + 2),
            "--cert-file=" + tls + "crt",
            "--key-file=" + tls + "key"),
        directory.resolve("server.log"));
    await()
        .atMost(TIMEOUT)
        .until(() ->
            CommandRun.of("put", "k", "v", "--pd=127.0.0.1:" + port, "--cacert=" + tls + "crt")
                    .exitCode()
                == 0);
    // The first round of scheduling registers the counters of operators.
    await()
        .atMost(TIMEOUT)
        .until(() -> scrape(port + 2).contains("quorate_pd_operators_ended_total"));
    exported = scrape(port + 2);
  }

  @AfterAll
  void stop() throws InterruptedException {
    server.destroyForcibly().waitFor();
  }

  private static Set<String> scrape(int port) throws IOException, InterruptedException {
    HttpResponse<String> metrics = HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .timeout(Duration.ofSeconds(20))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    return SAMPLE
        .matcher(metrics.body())
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }

  private static Set<String> metrics(String expression) {
    return METRIC.matcher(expression).results().map(MatchResult::group).collect(Collectors.toSet());
  }

  @Test
  void everyPanelShowsAnExportedMetric() throws Exception {
    List<Path> dashboards;
    try (Stream<Path> files = Files.list(archive.root().resolve("grafana"))) {
      dashboards = files.toList();
    }
    assertThat(dashboards).hasSize(2);
    for (Path dashboard : dashboards) {
      for (JsonNode panel : new ObjectMapper().readTree(dashboard.toFile()).get("panels")) {
        for (JsonNode target : panel.path("targets")) {
          String expression = target.get("expr").asText();
          assertThat(exported)
              .as(dashboard.getFileName() + ", " + panel.get("title") + ": " + expression)
              .containsAll(metrics(expression));
          assertThat(metrics(expression)).isNotEmpty();
        }
      }
    }
  }

  @Test
  void everyAlertUsesAnExportedMetricAndHasARemedy() throws Exception {
    String rules = Files.readString(archive.root().resolve("prometheus/quorate-alerts.yml"));
    List<String> alerts = new ArrayList<>();
    ALERT.matcher(rules).results().forEach(alert -> {
      alerts.add(alert.group(1));
      String expression = alert.group(2).replaceAll("(?s).*?expr: (.*?)\n.*", "$1");
      assertThat(metrics(expression)).as(alert.group(1)).isNotEmpty();
      assertThat(exported).as(alert.group(1)).containsAll(metrics(expression));
      assertThat(alert.group(2)).as(alert.group(1)).contains("summary: ", "action: ");
    });
    assertThat(alerts).hasSize(rules.split("- alert: ", -1).length - 1).doesNotHaveDuplicates();
  }

  @Test
  void theGaugesAndHistogramsOfEtcdsAlertsAreExported() {
    assertThat(exported)
        .contains(
            "etcd_server_has_leader",
            "etcd_disk_wal_fsync_duration_seconds_bucket",
            "etcd_mvcc_db_total_size_in_bytes",
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "etcd_server_quota_backend_bytes");
  }
}
