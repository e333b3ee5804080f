package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.StoreNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What PD says about a store or a region, with the names of the servers. */
record Explanation(List<String> lines, StoreNames names) {
  /** Requests and prints it, and returns the exit code. */
  static int print(
      ClientOptions cluster,
      Output output,
      Function<PlacementClient, CompletableFuture<List<String>>> request) {
    Explanation found = cluster.withPlacement(
        pd -> new Explanation(List.copyOf(request.apply(pd).join()), StoreArguments.names(pd)));
    output.print(
        found.lines, out -> found.lines.forEach(line -> out.println(found.names.addTo(line))));
    return ExitCode.OK;
  }
}
