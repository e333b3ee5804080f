package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.PlacementClient;
import io.quorate.console.json.StoreJson;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate store list}. */
@Command(
    name = "list",
    description = "Prints all registered stores, with the state of their last heartbeat.")
final class StoreListCommand implements Callable<Integer> {
  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    List<StoreStatus> stores =
        cluster.withPlacement((PlacementClient pd) -> pd.listStores().join());
    output.print(stores.stream().map(StoreJson::of).toList(), out -> print(out, stores));
    return ExitCode.OK;
  }

  static void print(PrintWriter out, List<StoreStatus> stores) {
    out.printf(
        "%-6s %-13s %-21s %-21s %-8s %-8s %-10s %s%n",
        "store", "state", "clients", "peers", "regions", "leaders", "used", "labels");
    stores.forEach(each -> out.printf(
        "%-6d %-13s %-21s %-21s %-8d %-8d %-10d %s%n",
        each.getStore().getStoreId(),
        each.getStore().getState(),
        each.getStore().getClientAddress(),
        each.getStore().getPeerAddress(),
        each.getStats().getRegionCount(),
        each.getStats().getLeaderCount(),
        each.getStats().getUsedBytes(),
        new TreeMap<>(each.getStore().getLabelsMap())
            + (each.getStats().getOutOfSpace() ? " out of disk space: refuses writes" : "")
            + (each.getStats().getDiskStalled() ? " disk stalled: serves no region" : "")));
  }
}
