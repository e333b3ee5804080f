package io.quorate.cli.server;

import io.quorate.model.HostPort;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of processes that serve clients and etcd's API: stores and gateways. Filled in by picocli. */
final class EtcdServerOptions {
  @Option(
      names = "--pd",
      paramLabel = "HOST:PORT,…",
      defaultValue = "${env:QUORATE_PD:-127.0.0.1:2381}",
      description =
          "Placement drivers. One address is enough, the others are discovered. Default: QUORATE_PD, else 127.0.0.1:2381.")
  private String pd = "";

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      defaultValue = "127.0.0.1:2379",
      description = "Listen address for clients. Default: ${DEFAULT-VALUE}.")
  private String listen = "";

  @Option(
      names = "--advertise",
      paramLabel = "HOST:PORT",
      description =
          "Address that clients use. Required if --listen is a wildcard address. Default: --listen.")
  private @Nullable String advertise;

  @Option(
      names = {"--watch-progress", "--watch-progress-notify-interval"},
      paramLabel = "TIME",
      defaultValue = "10m",
      description =
          "Interval of progress notifications for idle etcd watches that request them. Default: ${DEFAULT-VALUE}, as in etcd.")
  private Duration watchProgress = Duration.ZERO;

  String placementDrivers() {
    return pd;
  }

  HostPort listen() {
    return HostPort.parse("--listen", listen);
  }

  Optional<HostPort> advertise() {
    return Optional.ofNullable(advertise).map(text -> HostPort.parse("--advertise", text));
  }

  Duration watchProgress() {
    return watchProgress;
  }
}
