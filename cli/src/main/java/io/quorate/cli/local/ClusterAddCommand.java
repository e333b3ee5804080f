package io.quorate.cli.local;

import io.quorate.cli.admin.BalanceLoop;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.option.Output;
import io.quorate.client.QuorateClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.embedded.NotServingException;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate cluster add}. */
@Command(
    name = "add",
    sortOptions = false,
    description = {
      "Adds stores to a running local cluster of 'cluster start' or 'dev', and prints the progress until it is balanced.",
      "Exits with 1 if it is not balanced after --wait-timeout. Balancing continues without this command."
    })
final class ClusterAddCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      description = "Directory of the cluster. 'dev' prints its own.")
  private Path directory = Path.of("");

  @Option(
      names = "--stores",
      paramLabel = "N",
      defaultValue = "1",
      description =
          "Number of stores to add. 0: only print the progress. Default: ${DEFAULT-VALUE}.")
  private int stores;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "90s",
      description = "Maximum time until the stores have joined. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--wait-timeout",
      paramLabel = "TIME",
      defaultValue = "30m",
      description = "Maximum time until the cluster is balanced. Default: ${DEFAULT-VALUE}.")
  private Duration waitTimeout = Duration.ZERO;

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    if (stores < 0) {
      throw new IllegalArgumentException("--stores must be 0 or more, not " + stores);
    }
    ClusterHost cluster = new ClusterHost(directory.toAbsolutePath().normalize());
    DevDirectory dev = new DevDirectory(cluster);
    Optional<ClusterLayout> ofDev = dev.running();
    ClusterLayout before = ofDev
        .or(cluster::layout)
        .orElseThrow(() -> new IllegalArgumentException(
            "no running cluster found in " + directory + ": check --dir"));
    if (before.basePort() == 0) {
      throw new IllegalArgumentException(
          "a cluster on any free ports cannot grow: start 'dev' with another --port than 0");
    }
    ClusterLayout layout = before.withStores(before.stores() + stores);
    List<String> added = IntStream.rangeClosed(before.stores() + 1, layout.stores())
        .mapToObj(layout::storeName)
        .toList();
    ClusterWatchLoop watch = new ClusterWatchLoop(cluster, layout);
    PrintWriter progress = spec.commandLine().getErr();
    try (QuorateClient client = watch.open()) {
      requireResponse(client);
      List<String> missing = cluster.missing(layout, added);
      if (ofDev.isPresent()) {
        dev.update(layout);
        cluster.writeStores(layout, before.stores() + 1);
      } else {
        cluster.write(layout);
      }
      watch.startInOrder(
          missing, ofDev.isPresent() ? dev.storeCommand() : JavaCommand.likeThisProcess(), timeout);
      watch.awaitJoined(added, List.of(), timeout);
      added.forEach(name -> progress.println(
          name + " has joined on " + layout.storeAddress(ClusterLayout.numberOf(name))));
      boolean balanced = new BalanceLoop(client.placement(), progress)
          .await(waitTimeout, () -> watch.requireRunning(client, added));
      explainEmptyStores(client.placement(), layout, added, progress);
      output.print(
          Map.of("added", added, "balanced", balanced),
          out -> out.println(
              balanced
                  ? "balanced"
                  : "not balanced yet: 'quorate store why ID' shows what a store waits for"));
      return balanced ? ExitCode.OK : ExitCode.NO;
    }
  }

  private static void explainEmptyStores(
      PlacementClient placement, ClusterLayout layout, List<String> added, PrintWriter progress) {
    try {
      List<StoreStatus> stores = placement.listStores().join();
      for (String name : added) {
        String address = layout.storeAddress(ClusterLayout.numberOf(name));
        stores.stream()
            .filter(store -> store.getStore().getClientAddress().equals(address))
            .filter(store -> store.getStore().getState() != StoreState.RETIRED)
            .filter(store -> store.getStats().getRegionCount() == 0)
            .forEach(store -> progress.println(
                name + " holds no replica: " + whyEmpty(placement, stores, store)));
      }
    } catch (CompletionException e) {
      progress.println("no response from the placement driver: " + Failure.of(e).message());
    }
    progress.flush();
  }

  private static String whyEmpty(
      PlacementClient placement, List<StoreStatus> stores, StoreStatus empty) {
    int regions = placement.listAllRegions().join().size();
    if (stores.stream().allMatch(store -> store.getStats().getRegionCount() <= 1)) {
      return "no store has more than one, so a move would gain nothing. It receives some when the "
          + (regions == 1 ? "region has" : "regions have")
          + " grown and split, or after 'quorate region split'";
    }
    return new StoreNames(stores)
        .addTo(String.join(
            "; ",
            placement.admin().why(new StoreId(empty.getStore().getStoreId())).join()));
  }

  private void requireResponse(QuorateClient client) {
    try {
      client.placement().listStores().join();
    } catch (CompletionException e) {
      throw new NotServingException("the cluster in " + directory + " does not respond ("
          + Failure.of(e).message() + "): start it first");
    }
  }
}
