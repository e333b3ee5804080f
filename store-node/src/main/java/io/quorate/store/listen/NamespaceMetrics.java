package io.quorate.store.listen;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.namespace.NamespaceSizes;
import io.quorate.proto.NamespaceStatus;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The metrics on the port of one namespace: its own calls and sizes, under etcd's names. A size
 * that is not known is NaN. Thread-safe.
 */
final class NamespaceMetrics {
  /** Scrapes within this time share one request to PD, since they need no login. */
  private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long TIMEOUT_SECONDS = 2;

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final GrpcMetrics calls = new GrpcMetrics(registry);
  private final Supplier<CompletableFuture<NamespaceStatus>> source;
  private volatile Optional<NamespaceStatus> status = Optional.empty();

  @GuardedBy("this")
  private @Nullable CompletableFuture<Void> request;

  @GuardedBy("this")
  private long requestedNanos;

  NamespaceMetrics(Supplier<CompletableFuture<NamespaceStatus>> source) {
    this.source = source;
    Gauge.builder("etcd.server.has.leader", () -> status.isPresent() ? 1 : 0)
        .description("1 if PD's leader responds")
        .register(registry);
    measured(
        "etcd.mvcc.db.total.size.in.bytes",
        "size of all versions of the namespace",
        NamespaceSizes::stored);
    measured(
        "etcd.mvcc.db.total.size.in.use.in.bytes",
        "size of its live keys and values",
        NamespaceStatus::getLiveBytes);
    measured(
        "etcd.server.quota.backend.bytes",
        "size of all versions at which it would refuse writes; +Inf without a quota",
        own -> NamespaceSizes.storedLimit(own).stream()
            .asDoubleStream()
            .findFirst()
            .orElse(Double.POSITIVE_INFINITY));
    measured("etcd.debugging.mvcc.keys.total", "its live keys", NamespaceStatus::getKeys);
    Gauge.builder(
            "etcd.debugging.mvcc.compact.revision",
            () -> status.map(own -> (double) own.getInfo().getCompacted()).orElse(Double.NaN))
        .description("its compacted revision")
        .register(registry);
  }

  private void measured(String name, String description, ToDoubleFunction<NamespaceStatus> value) {
    Gauge.builder(
            name,
            () -> status
                .filter(NamespaceStatus::getMeasured)
                .map(value::applyAsDouble)
                .orElse(Double.NaN))
        .description(description)
        .register(registry);
  }

  ServerServiceDefinition observe(ServerServiceDefinition service) {
    return calls.observe(service);
  }

  /** Returns the page. */
  CompletableFuture<String> scrape() {
    // The registry removes the suffix _total from gauges, but etcd's name has it.
    return refresh()
        .thenApplyAsync(done -> registry
            .scrape()
            .replace("etcd_debugging_mvcc_keys ", "etcd_debugging_mvcc_keys_total "));
  }

  private synchronized CompletableFuture<Void> refresh() {
    long now = System.nanoTime();
    if (request == null || (request.isDone() && now - requestedNanos >= REUSE_NANOS)) {
      requestedNanos = now;
      request = source
          .get()
          .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .handle((own, failure) -> Optional.ofNullable(own))
          .thenAccept(own -> status = own);
    }
    return request;
  }
}
