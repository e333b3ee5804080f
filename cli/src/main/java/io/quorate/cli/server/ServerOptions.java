package io.quorate.cli.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.health.HealthProbe;
import io.quorate.model.KeepAlive;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options that all server processes share: TLS, authentication, metrics and the configuration file.
 * Filled in by picocli.
 */
final class ServerOptions {
  @Mixin
  private ServerTlsOptions tls = new ServerTlsOptions();

  @Mixin
  private KeyOptions key = new KeyOptions();

  @Mixin
  private MetricsOptions metrics = new MetricsOptions();

  @Option(
      names = "--grpc-keepalive-interval",
      paramLabel = "TIME",
      description =
          "Time without data on a connection after which a keepalive ping is sent. Default: 2s between the processes of the cluster, and 2h for clients, as in etcd.")
  private @Nullable Duration keepAliveInterval;

  @Option(
      names = "--grpc-keepalive-timeout",
      paramLabel = "TIME",
      defaultValue = "4s",
      description =
          "Time without a response to the ping after which a connection to another process is closed. With --grpc-keepalive-interval, client connections are closed after twice this time. Default: ${DEFAULT-VALUE}.")
  private Duration keepAliveTimeout = Duration.ZERO;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Properties file with any of these options as name=value. Command line options take precedence.")
  @SuppressWarnings("UnusedVariable") // Used by ConfigFile before the command line is parsed.
  private @Nullable Path config;

  ServerTlsOptions tls() {
    if (key.file().isPresent()) {
      tls.setKeyed();
    }
    return tls;
  }

  KeyOptions key() {
    return key;
  }

  KeepAlive keepAlive() {
    return new KeepAlive(
        Objects.requireNonNullElse(keepAliveInterval, KeepAlive.defaults().interval()),
        keepAliveTimeout);
  }

  /** Returns the pings of clients; empty if they have etcd's defaults. */
  Optional<KeepAlive> clientKeepAlive() {
    return Optional.ofNullable(keepAliveInterval).map(given -> keepAlive());
  }

  /** Starts the process with its metrics, see {@link MetricsOptions#start}. */
  <T extends AutoCloseable> Observed<T> start(
      Function<MeterRegistry, T> start,
      Function<T, CompletableFuture<String>> failure,
      Function<T, HealthProbe> health) {
    return metrics.start(
        registry -> {
          tls().bind(registry);
          return start.apply(registry);
        },
        failure,
        health);
  }
}
