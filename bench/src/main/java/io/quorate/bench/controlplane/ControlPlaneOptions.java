package io.quorate.bench.controlplane;

import picocli.CommandLine.Option;

/** Size and timing of a simulated control plane. Filled in by picocli. */
public final class ControlPlaneOptions {
  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "10000",
      description =
          "Number of nodes. Each has a lease object. Pods and events have a tenth as many names (default ${DEFAULT-VALUE}).")
  int nodes;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of API servers. Each watches all resources (default ${DEFAULT-VALUE}).")
  int watchers;

  @Option(
      names = "--prefix",
      defaultValue = "/bench/registry/",
      description = "Prefix of all keys (default ${DEFAULT-VALUE}).")
  String prefix = "";

  @Option(
      names = "--list-seconds",
      paramLabel = "N",
      defaultValue = "10",
      description = "Seconds between two lists of all pods (default ${DEFAULT-VALUE}).")
  int listSeconds;

  @Option(
      names = "--compact-seconds",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Seconds between two compactions, which remove the older history of ALL keys. Kubernetes has 300. Default: no compaction.")
  int compactSeconds;

  @Option(
      names = "--drain-seconds",
      paramLabel = "N",
      defaultValue = "60",
      description =
          "Seconds after the last write until an event counts as missing (default ${DEFAULT-VALUE}).")
  int drainSeconds;

  void check() {
    if (nodes < 1 || nodes > Resource.OBJECTS_MAX) {
      throw new IllegalArgumentException("--nodes must be 1 to " + Resource.OBJECTS_MAX);
    }
    if (watchers < 0 || listSeconds < 1 || compactSeconds < 0 || drainSeconds < 0) {
      throw new IllegalArgumentException(
          "--list-seconds must be positive; --watchers, --compact-seconds and --drain-seconds must not be negative");
    }
  }
}
