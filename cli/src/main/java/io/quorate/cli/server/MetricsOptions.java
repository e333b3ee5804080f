package io.quorate.cli.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.health.HealthProbe;
import io.quorate.model.HostPort;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Option for the address of the metrics. Filled in by picocli. */
public final class MetricsOptions {
  @Option(
      names = "--metrics-listen",
      paramLabel = "HOST:PORT,…",
      description =
          "Addresses that serve /metrics (Prometheus) and /health over plain HTTP. Do not expose them to untrusted networks. Default: disabled.")
  private @Nullable String listen;

  /**
   * Starts a process with a metric registry, and serves the metrics if the option is set.
   *
   * @param failure returns a future that completes with the reason when the process cannot continue
   * @param health returns the probe of the health pages
   */
  public <T extends AutoCloseable> Observed<T> start(
      Function<MeterRegistry, T> start,
      Function<T, CompletableFuture<String>> failure,
      Function<T, HealthProbe> health) {
    List<HostPort> addresses = listen == null
        ? List.of()
        : Stream.of(listen.split(",", -1))
            .map(address -> HostPort.parse("--metrics-listen", address))
            .distinct()
            .toList();
    return Observed.start(addresses, start, failure, health);
  }
}
