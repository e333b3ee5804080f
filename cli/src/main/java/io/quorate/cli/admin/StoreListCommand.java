package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.PlacementClient;
import io.quorate.console.json.StoreJson;
import io.quorate.health.StoreActivity;
import io.quorate.model.StoreNames;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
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
    output.print(stores.stream().map(StoreJson::named).toList(), out -> print(out, stores));
    return ExitCode.OK;
  }

  static void print(PrintWriter out, List<StoreStatus> stores) {
    Table table = new Table("%-6s %-13s %-21s %-21s %-8s %-8s %-10s %-10s %-5s %s")
        .row(
            "store",
            "state",
            "clients",
            "peers",
            "regions",
            "leaders",
            Table.text("used", "disk used"),
            "requests/s",
            "busy",
            "labels")
        .last("server");
    stores.forEach(each -> table
        .row(
            each.getStore().getStoreId(),
            each.getStore().getState(),
            each.getStore().getClientAddress(),
            each.getStore().getPeerAddress(),
            each.getStats().getRegionCount(),
            each.getStats().getLeaderCount(),
            Table.bytes(each.getStats().getUsedBytes()),
            StoreActivity.of(each).requestsPerSecond(),
            StoreActivity.of(each).busyPercent() + "%",
            labelsAndFaults(each))
        .last(StoreNames.of(each.getStore())));
    table.print(out);
  }

  private static Table.Cell labelsAndFaults(StoreStatus store) {
    Map<String, String> labels = new TreeMap<>(store.getStore().getLabelsMap());
    String faults = (store.getStats().getOutOfSpace() ? " out of disk space: refuses writes" : "")
        + (store.getStats().getDiskStalled() ? " disk stalled: serves no region" : "");
    String list = labels.entrySet().stream()
        .map(label -> label.getKey() + "=" + label.getValue())
        .collect(Collectors.joining(","));
    return Table.text(labels + faults, (list.isEmpty() ? "-" : list) + faults);
  }
}
