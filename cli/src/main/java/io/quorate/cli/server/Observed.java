package io.quorate.cli.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.concurrent.Futures;
import io.quorate.health.HealthProbe;
import io.quorate.model.HostPort;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A running process and its metrics server, if there is one. Both are closed together. Owned by
 * {@link ProcessLoop}.
 *
 * @param metrics closed after the node, to report meanwhile that it is stopping
 */
public record Observed<T extends AutoCloseable>(T node, Optional<MetricsHost> metrics)
    implements AutoCloseable {
  static <T extends AutoCloseable> Observed<T> start(
      List<HostPort> listen,
      Function<MeterRegistry, T> start,
      Function<T, CompletableFuture<String>> failure,
      Function<T, HealthProbe> health) {
    if (listen.isEmpty()) {
      return new Observed<>(start.apply(new SimpleMeterRegistry()), Optional.empty());
    }
    MetricsHost metrics = MetricsHost.listen(listen);
    try {
      T node = start.apply(metrics.registry());
      metrics.follow(health.apply(node));
      Futures.ignore(failure.apply(node).thenAccept(metrics::unhealthy));
      return new Observed<>(node, Optional.of(metrics));
    } catch (RuntimeException e) {
      metrics.close();
      throw e;
    }
  }

  /** Returns the address of the metrics for the startup message. */
  public String metricsText() {
    return metrics.map(host -> ", metrics on " + host.address()).orElse("");
  }

  @Override
  public void close() {
    metrics.ifPresent(host -> host.unhealthy("stopping"));
    try {
      node.close();
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    } finally {
      metrics.ifPresent(MetricsHost::close);
    }
  }
}
