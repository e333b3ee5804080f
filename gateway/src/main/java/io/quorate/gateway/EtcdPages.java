package io.quorate.gateway;

import io.quorate.gateway.http.HttpPages;
import io.quorate.gateway.maintenance.MaintenanceService;
import io.quorate.health.HealthProbe;
import io.quorate.health.HealthQuestion;
import io.quorate.health.ProcessHealth;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Serves etcd's HTTP pages (etcd server/etcdserver/api/etcdhttp). Owned by a gateway. Thread-safe.
 */
final class EtcdPages implements HttpPages {
  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  private static final String VERSION = "{\"etcdserver\":\"" + MaintenanceService.VERSION
      + "\",\"etcdcluster\":\"" + MaintenanceService.CLUSTER_VERSION + "\"}";

  private final HealthProbe health;
  private final Optional<Supplier<String>> metrics;

  EtcdPages(HealthProbe health, Optional<Supplier<String>> metrics) {
    this.health = health;
    this.metrics = metrics;
  }

  @Override
  public Optional<CompletableFuture<Page>> find(String path) {
    return find(path, Map.of());
  }

  @Override
  public Optional<CompletableFuture<Page>> find(String path, Map<String, List<String>> query) {
    return switch (path) {
      case "/version" -> now(new Page(OK, JSON, VERSION));
      case "/metrics" ->
        metrics.flatMap(text -> now(new Page(OK, "text/plain; version=0.0.4", text.get())));
      default ->
        HealthQuestion.ofPage(path, query)
            .map(question ->
                health.check(question).thenApply(found -> page(path, query, question, found)));
    };
  }

  private static Optional<CompletableFuture<Page>> now(Page page) {
    return Optional.of(CompletableFuture.completedFuture(page));
  }

  private static Page page(
      String path, Map<String, List<String>> query, HealthQuestion question, ProcessHealth found) {
    String problem = found.problem(question);
    int status = problem.isEmpty() ? OK : UNAVAILABLE;
    if (path.equals("/health")) {
      return new Page(status, JSON, found.toJson(question));
    }
    if (!problem.isEmpty()) {
      return new Page(status, TEXT, problem);
    }
    StringBuilder text = new StringBuilder();
    if (query.containsKey("verbose")) {
      HealthQuestion.checksOfPage(path, query)
          .ifPresent(checks ->
              checks.keySet().forEach(name -> text.append("[+]").append(name).append(" ok\n")));
    }
    return new Page(status, TEXT, text + "ok\n");
  }
}
