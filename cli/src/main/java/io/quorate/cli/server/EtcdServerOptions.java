package io.quorate.cli.server;

import io.quorate.model.HostPort;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Options of processes that serve clients and etcd's API: stores and gateways. Filled in by
 * picocli.
 */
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

  @Mixin
  private WatchOptions watches = new WatchOptions();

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
    return watches.progress();
  }
}
