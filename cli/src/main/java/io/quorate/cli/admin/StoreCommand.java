package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.server.StoreRunCommand;
import io.quorate.console.json.StoreJson;
import io.quorate.model.StoreId;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate store …}. */
@Command(
    name = "store",
    description = "Run, show, drain or maintain stores.",
    subcommands = {StoreRunCommand.class, StoreListCommand.class})
public final class StoreCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a command is missing: run, list, show, drain, undrain, maintenance or why");
  }

  @Command(name = "show", description = "Prints one store and its state.")
  int show(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "STORE", description = "Store id.") long id) {
    record Shown(List<StoreStatus> stores, List<String> lines) {}
    Shown shown = cluster.withPlacement(pd -> {
      List<StoreStatus> stores = pd.listStores().join().stream()
          .filter(store -> store.getStore().getStoreId() == id)
          .toList();
      return new Shown(
          stores, stores.isEmpty() ? List.of() : pd.admin().why(new StoreId(id)).join());
    });
    if (shown.stores().isEmpty()) {
      output.print(Map.of(), out -> out.println("no such store: " + id));
      return ExitCode.NO;
    }
    Map<String, Object> json = StoreJson.of(shown.stores().get(0));
    json.put("why", List.copyOf(shown.lines()));
    output.print(json, out -> {
      StoreListCommand.print(out, shown.stores());
      shown.lines().forEach(out::println);
    });
    return ExitCode.OK;
  }

  @Command(
      name = "drain",
      description = {
        "Drains a store permanently: its replicas are recreated on other stores, then it is retired automatically.",
        "'store why' shows the remaining replicas. 'store undrain' cancels the drain until the store is retired. The data directory of a retired store cannot be used again."
      })
  int drain(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(paramLabel = "STORE", description = "Store id.") long id) {
    return change(
        cluster,
        output,
        id,
        ChangeStoreRequest.Change.DRAIN,
        wait,
        loop -> loop.retired(new StoreId(id)));
  }

  @Command(name = "undrain", description = "Cancels the drain of a store.")
  int undrain(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "STORE", description = "Store id.") long id) {
    return change(
        cluster, output, id, ChangeStoreRequest.Change.UNDO_DRAIN, new WaitOptions(), loop -> true);
  }

  @Command(
      name = "maintenance",
      description = {
        "Puts a store into maintenance: its leaders move to other stores, it receives no new replicas, and its replicas are not recreated elsewhere while it is down.",
        "--off ends the maintenance."
      })
  int maintenance(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(paramLabel = "STORE", description = "Store id.") long id,
      @Option(names = "--off", description = "End the maintenance.") boolean off) {
    return change(
        cluster,
        output,
        id,
        off ? ChangeStoreRequest.Change.MAINTENANCE_OFF : ChangeStoreRequest.Change.MAINTENANCE_ON,
        wait,
        loop -> off || loop.leadsNothing(new StoreId(id)));
  }

  @Command(
      name = "why",
      description = {
        "Prints whether a store accepts replicas and leaders, or why not, and its balance. For a draining store it also prints the remaining replicas and why they remain."
      })
  int why(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "STORE", description = "Store id.") long id) {
    List<String> lines =
        cluster.withPlacement(pd -> pd.admin().why(new StoreId(id)).join());
    output.print(List.copyOf(lines), out -> lines.forEach(out::println));
    return ExitCode.OK;
  }

  private int change(
      ClientOptions cluster,
      Output output,
      long id,
      ChangeStoreRequest.Change change,
      WaitOptions wait,
      Predicate<WaitLoop> done) {
    record Changed(StoreState state, boolean done) {}
    Changed changed = cluster.withPlacement(pd -> {
      StoreState state = PlacementChange.await(pd.admin().changeStore(new StoreId(id), change));
      cluster.markWritten("store " + id + " is " + state + " nevertheless");
      boolean over = !wait.wanted()
          || done.test(new WaitLoop(pd, spec.commandLine().getErr(), wait.timeout()));
      return new Changed(
          !wait.wanted()
              ? state
              : pd.listStores().join().stream()
                  .filter(store -> store.getStore().getStoreId() == id)
                  .map(store -> store.getStore().getState())
                  .findFirst()
                  .orElse(state),
          over);
    });
    output.print(
        Map.of("store", id, "state", changed.state().name(), "done", changed.done()),
        out -> out.println("store " + id + " is " + changed.state()
            + (changed.done() ? "" : ", timed out: 'quorate store why " + id + "'")));
    return changed.done() ? ExitCode.OK : ExitCode.NO;
  }
}
