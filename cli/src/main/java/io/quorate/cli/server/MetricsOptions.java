package io.quorate.cli.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.model.HostPort;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Option for the address of the metrics. Filled in by picocli. */
public final class MetricsOptions {
  @Option(
      names = "--metrics-listen",
      paramLabel = "HOST:PORT",
      description =
          "Address that serves /metrics (Prometheus) and /health over plain HTTP. Do not expose it to untrusted networks. Default: disabled.")
  private @Nullable String listen;

  /**
   * Starts a process with a metric registry, and serves the metrics if the option is set.
   *
   * @param failure returns a future that completes with the reason when the process cannot continue
   * @param detail describes a failure with which the process continues; empty if there is none
   */
  public <T extends AutoCloseable> Observed<T> start(
      Function<MeterRegistry, T> start,
      Function<T, CompletableFuture<String>> failure,
      Function<T, String> detail) {
    return start(start, failure, detail, node -> "", node -> "");
  }

  /**
   * Same, for a process that can be out of service for a while.
   *
   * @param outage describes why the process does not serve now; empty if it does
   * @param pendingStartup describes why the process is not ready yet; empty if it is
   */
  <T extends AutoCloseable> Observed<T> start(
      Function<MeterRegistry, T> start,
      Function<T, CompletableFuture<String>> failure,
      Function<T, String> detail,
      Function<T, String> outage,
      Function<T, String> pendingStartup) {
    return Observed.start(
        listen == null ? null : HostPort.parse("--metrics-listen", listen),
        start,
        failure,
        detail,
        outage,
        pendingStartup);
  }
}
