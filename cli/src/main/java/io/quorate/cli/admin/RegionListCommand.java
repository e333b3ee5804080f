package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.Located;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.StoreNames;
import io.quorate.proto.LocatedRegion;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate region list}. */
@Command(
    name = "list",
    description = "Prints the regions in key order, with the state of their last heartbeat.")
final class RegionListCommand implements Callable<Integer> {
  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Override
  public Integer call() {
    record Listed(List<LocatedRegion> regions, StoreNames names) {}
    Listed listed = cluster.withPlacement(
        pd -> new Listed(pd.listAllRegionMessages().join(), StoreArguments.names(pd)));
    List<LocatedRegion> regions = listed.regions();
    RegionTable table =
        new RegionTable(cluster, regions.stream().map(Located::of).toList());
    output.print(
        regions.stream().map(table::json).toList(),
        out -> table.print(out, regions, listed.names()));
    return ExitCode.OK;
  }

  /** Returns all regions, read page by page. */
  static List<Located> all(PlacementClient placement) {
    return placement.listAllRegions().join();
  }
}
