package io.quorate.gateway;

import com.google.gson.JsonPrimitive;
import io.quorate.client.QuorateClient;
import io.quorate.gateway.http.HttpPages;
import io.quorate.gateway.maintenance.Alarms;
import io.quorate.gateway.maintenance.MaintenanceService;
import io.quorate.proto.etcd.AlarmType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves etcd's HTTP pages (etcd server/etcdserver/api/etcdhttp). Owned by a gateway. Thread-safe.
 * <p>A process is healthy if it can get a revision from the PD leader and accepts writes. With {@code
 * serializable=true} only the process itself is checked, not PD. As in etcd, the readiness page ignores a full disk,
 * since reads are served.
 */
final class EtcdPages implements HttpPages {
  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain; charset=utf-8";
  private static final Optional<String> TRUE = Optional.of("true");
  private static final int OK = 200;
  private static final int UNAVAILABLE = 503;

  /** Timeout of a health check. */
  private static final Duration HEALTH_WAIT = Duration.ofSeconds(2);

  private static final String VERSION = "{\"etcdserver\":\"" + MaintenanceService.VERSION
      + "\",\"etcdcluster\":\"" + MaintenanceService.CLUSTER_VERSION + "\"}";

  private final QuorateClient client;
  private final Supplier<String> problem;
  private final Optional<Supplier<String>> alarm;
  private final Optional<Supplier<String>> metrics;

  EtcdPages(
      QuorateClient client,
      Supplier<String> problem,
      Optional<Supplier<String>> alarm,
      Optional<Supplier<String>> metrics) {
    this.client = client;
    this.problem = problem;
    this.alarm = alarm;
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
      case "/health" ->
        Optional.of(
            (isSerializable(query) ? CompletableFuture.completedFuture(problem.get()) : health())
                .thenCompose(wrong ->
                    wrong.isEmpty() ? alarm(query) : CompletableFuture.completedFuture(wrong))
                .thenApply(EtcdPages::report));
      case "/readyz" -> Optional.of(health().thenApply(EtcdPages::word));
      case "/livez" -> now(new Page(OK, TEXT, "ok"));
      case "/metrics" ->
        metrics.flatMap(text -> now(new Page(OK, "text/plain; version=0.0.4", text.get())));
      default -> Optional.empty();
    };
  }

  /** Returns whether the request only concerns this process, as {@code /health?serializable=true} does. */
  private static boolean isSerializable(Map<String, List<String>> query) {
    return query.getOrDefault("serializable", List.of()).stream().findFirst().equals(TRUE);
  }

  /** Why writes are refused, unless the alarm is excluded, as by {@code /health?exclude=NOSPACE}; empty if they are not. */
  private CompletableFuture<String> alarm(Map<String, List<String>> query) {
    boolean excluded = query.getOrDefault("exclude", List.of()).contains(AlarmType.NOSPACE.name());
    // Without a store here, only the placement driver knows.
    if (excluded || (alarm.isEmpty() && isSerializable(query))) {
      return CompletableFuture.completedFuture("");
    }
    return alarm
        .map(own -> CompletableFuture.completedFuture(own.get()))
        .orElseGet(() -> client
            .placement()
            .stores()
            .orTimeout(HEALTH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
            .handle((stores, failure) ->
                failure == null && !Alarms.of(stores).isEmpty() ? EtcdGateway.NO_SPACE_ALARM : ""));
  }

  private static Optional<CompletableFuture<Page>> now(Page page) {
    return Optional.of(CompletableFuture.completedFuture(page));
  }

  /** Returns the reason why the process is not healthy; empty if it is. */
  private CompletableFuture<String> health() {
    String wrong = problem.get();
    if (!wrong.isEmpty()) {
      return CompletableFuture.completedFuture(wrong);
    }
    return client
        .placement()
        .oracle()
        .current()
        .orTimeout(HEALTH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((state, failure) -> failure == null ? "" : "no placement driver is the leader");
  }

  private static Page report(String wrong) {
    return wrong.isEmpty()
        ? new Page(OK, JSON, "{\"health\":\"true\",\"reason\":\"\"}")
        : new Page(
            UNAVAILABLE,
            JSON,
            "{\"health\":\"false\",\"reason\":" + new JsonPrimitive(wrong) + "}");
  }

  private static Page word(String wrong) {
    return wrong.isEmpty() ? new Page(OK, TEXT, "ok") : new Page(UNAVAILABLE, TEXT, wrong);
  }
}
