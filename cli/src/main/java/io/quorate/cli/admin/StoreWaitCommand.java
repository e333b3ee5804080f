package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.console.json.StoreJson;
import io.quorate.health.StoreActivity;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate store wait}. */
@Command(
    name = "wait",
    description =
        "Waits until a store has joined and has its share of the replicas. Then prints each store's load before and after. Exits with 1 after the timeout.")
final class StoreWaitCommand implements Callable<Integer> {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Option(
      names = "--wait-timeout",
      paramLabel = "TIME",
      defaultValue = "30m",
      description = "Maximum time to join, and then to take the share. Default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Parameters(paramLabel = "STORE", description = StoreArguments.DESCRIPTION)
  private String store = "";

  @Override
  public Integer call() {
    return cluster.withPlacement(pd -> {
      PrintWriter progress = spec.commandLine().getErr();
      List<StoreStatus> before = pd.listStores().join();
      if (!new WaitLoop(pd, progress, timeout).joined(store)) {
        progress.println(
            "quorate: no running store is named '" + store + "': see 'quorate store list'");
        return ExitCode.NO;
      }
      StoreId id = StoreArguments.find(pd, store);
      boolean balanced = new BalanceLoop(pd, progress).await(timeout, () -> {});
      List<StoreStatus> after = pd.listStores().join();
      boolean runs = after.stream()
          .anyMatch(each -> each.getStore().getStoreId() == id.value() && WaitLoop.serves(each));
      boolean done = balanced && runs;
      output.print(
          new TreeMap<>(Map.of(
              "done",
              done,
              "before",
              before.stream().map(StoreJson::named).toList(),
              "after",
              after.stream().map(StoreJson::named).toList())),
          out -> {
            print(out, before, after);
            out.println(verdict(new StoreNames(after).addTo("store " + id), id, done, after));
          });
      return done ? ExitCode.OK : ExitCode.NO;
    });
  }

  private static String verdict(String name, StoreId id, boolean done, List<StoreStatus> after) {
    boolean empty = after.stream()
        .anyMatch(each ->
            each.getStore().getStoreId() == id.value() && each.getStats().getRegionCount() == 0);
    String why = ": 'quorate store why " + id + "'";
    return !done
        ? name + " does not have its share yet" + why
        : empty
            ? name + " holds no replica, since no move would gain anything" + why
            : name + " has its share";
  }

  private static void print(PrintWriter out, List<StoreStatus> before, List<StoreStatus> after) {
    Table table = new Table("%-6s %-12s %-12s %-18s %s")
        .row("store", "regions", "leaders", "requests/s", "busy")
        .last("server");
    for (StoreStatus now : after) {
      StoreStatus was = before.stream()
          .filter(each -> each.getStore().getStoreId() == now.getStore().getStoreId())
          .findFirst()
          .orElse(StoreStatus.getDefaultInstance());
      Function<Function<StoreStatus, Object>, String> change =
          value -> value.apply(was) + " -> " + value.apply(now);
      if (now.getStore().getState() != StoreState.RETIRED) {
        table
            .row(
                now.getStore().getStoreId(),
                change.apply(each -> each.getStats().getRegionCount()),
                change.apply(each -> each.getStats().getLeaderCount()),
                change.apply(each -> StoreActivity.of(each).requestsPerSecond()),
                change.apply(each -> StoreActivity.of(each).busyPercent() + "%"))
            .last(StoreNames.of(now.getStore()));
      }
    }
    table.print(out);
  }
}
