package io.quorate.cli.local;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.Output;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate cluster start}. */
@Command(
    name = "start",
    sortOptions = false,
    description = {
      "Starts a local cluster of real processes and waits until it is ready. Processes that already run are kept.",
      "The directory contains NAME.pid, NAME.log, NAME.properties and the data of pd-1, …, store-1, …"
    })
final class ClusterStartCommand implements Callable<Integer> {
  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory of the cluster. An existing cluster is started again with its data.")
  private Path directory = Path.of("");

  @Option(
      names = "--stores",
      paramLabel = "N",
      description =
          "Number of stores. 'cluster add' or a later start increases it. Default: 3, or the previous value.")
  private @Nullable Integer stores;

  @Option(
      names = "--pds",
      paramLabel = "N",
      description = "Number of placement drivers: 1, 3 or 5. Default: 1, or the previous value.")
  private @Nullable Integer pds;

  @Option(
      names = "--servers",
      description =
          "Run a new cluster as processes of 'server run': server-1, …, of which the first --pds have a placement driver on their store's ports.")
  private boolean servers;

  @Option(
      names = "--base-port",
      paramLabel = "P",
      description =
          "Store i serves clients on P+10(i-1) and peers on the port after it, PD j listens on P+10(j-1)+2."
              + " Metrics: store i on P+10(i-1)+3, PD j on P+10(j-1)+4. Default: 2379, or the previous value.")
  private @Nullable Integer basePort;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description =
          "Additional option for the processes of a new cluster, pd.NAME or store.NAME, for example store.region-split-size=8MiB.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Mixin
  private NewClusterOptions fresh = new NewClusterOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    settings.putAll(fresh.retention().settings());
    settings.putAll(keySettings());
    ClusterHost cluster = new ClusterHost(directory.toAbsolutePath().normalize());
    DevDirectory dev = new DevDirectory(cluster);
    dev.requireStopped();
    if (dev.isAbandoned()) {
      dev.release();
    }
    ClusterLayout wanted = layout(cluster.layout(), dev.layout());
    ClusterLayout layout = wanted.withStores(Math.max(wanted.stores(), dev.stores()));
    layout.keyFile().ifPresent(ClusterKeyFile::makeIfOwn);
    cluster.write(layout);
    List<String> started = cluster.missing(layout, layout.names());
    ClusterWatchLoop watch = new ClusterWatchLoop(cluster, layout);
    watch.startInOrder(started, JavaCommand.likeThisProcess(), fresh.timeout());
    watch.awaitServing(fresh.timeout());
    List<String> retired = watch.retired();
    watch.awaitPlacementDrivers(started, fresh.timeout());
    output.print(
        new ClusterReport(layout, name -> cluster.process(name).running(), retired).toJson(),
        out -> out.println("cluster in " + cluster.directory() + ": "
            + started.stream().filter(name -> !retired.contains(name)).count() + " of "
            + layout.names().size() + " processes started"
            + (retired.isEmpty() ? "" : "; retired: " + String.join(", ", retired)) + "; --pd "
            + layout.pdAddresses()
            + "; ready"));
    return ExitCode.OK;
  }

  /**
   * Returns the settings for the cluster key. Validates the file now, although the processes read
   * it themselves, so that an error is reported here.
   */
  private Map<String, String> keySettings() {
    fresh.key().key();
    return fresh
        .key()
        .file()
        .map(file -> ClusterLayout.keySettings(file.toAbsolutePath().normalize()))
        .orElse(Map.of());
  }

  /** @param ofDev provides the defaults, if {@code dev} has created the cluster */
  private ClusterLayout layout(Optional<ClusterLayout> existing, Optional<ClusterLayout> ofDev) {
    if (existing.isEmpty()) {
      if (settings.keySet().stream().noneMatch(name -> name.endsWith(".cluster-key"))) {
        // An existing cluster without a key stays without one.
        settings.putAll(ClusterLayout.keySettings(
            ClusterKeyFile.path(directory.toAbsolutePath().normalize())));
      }
      int count = stores == null ? ofDev.map(ClusterLayout::stores).orElse(3) : stores;
      return new ClusterLayout(
          count,
          pds == null ? ofDev.map(ClusterLayout::pds).orElse(1) : pds,
          basePort == null
              ? ofDev.map(ClusterLayout::basePort).filter(port -> port != 0).orElse(2379)
              : basePort,
          count,
          fresh.initialRegions(),
          settings,
          ofDev.map(ClusterLayout::servers).orElse(servers));
    }
    ClusterLayout before = existing.get();
    if (!before.settings().entrySet().containsAll(settings.entrySet())) {
      throw new IllegalArgumentException("the cluster in " + directory
          + " already has settings: edit the properties files there, or choose another --dir");
    }
    if (servers && !before.servers()) {
      throw new IllegalArgumentException("the cluster in " + directory
          + " has separate processes: omit --servers, or choose another --dir");
    }
    refuseChange("--pds", pds, before.pds());
    refuseChange("--base-port", basePort, before.basePort());
    if (stores != null && stores < before.stores()) {
      refuseChange("--stores", stores, before.stores());
    }
    return before.withStores(stores == null ? before.stores() : stores);
  }

  private void refuseChange(String option, @Nullable Integer wanted, int before) {
    if (wanted != null && wanted != before) {
      throw new IllegalArgumentException("the cluster in " + directory + " has " + option + " "
          + before + ", which cannot be changed to " + wanted
          + ": omit the option, or choose another --dir");
    }
  }
}
