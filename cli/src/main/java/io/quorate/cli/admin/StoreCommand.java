package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.server.StoreRunCommand;
import io.quorate.client.placement.PlacementClient;
import io.quorate.console.json.StoreJson;
import io.quorate.health.DrainOutlook;
import io.quorate.model.StoreId;
import io.quorate.model.StoreNames;
import io.quorate.proto.ChangeStoreRequest;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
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
    subcommands = {StoreRunCommand.class, StoreListCommand.class, StoreWaitCommand.class})
public final class StoreCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init")
  private CommandSpec spec;

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "a command is missing: run, list, show, wait, drain, undrain, maintenance or why");
  }

  @Command(name = "show", description = "Prints one store and its state.")
  int show(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "STORE", description = StoreArguments.DESCRIPTION) String store) {
    record Shown(List<StoreStatus> stores, List<String> lines, StoreNames names) {}
    Shown shown = cluster.withPlacement(pd -> {
      StoreId id = StoreArguments.find(pd, store);
      List<StoreStatus> all = pd.listStores().join();
      List<StoreStatus> stores = all.stream()
          .filter(each -> each.getStore().getStoreId() == id.value())
          .toList();
      return new Shown(
          stores, stores.isEmpty() ? List.of() : pd.admin().why(id).join(), new StoreNames(all));
    });
    if (shown.stores().isEmpty()) {
      output.print(Map.of(), out -> out.println("no such store: " + store));
      return ExitCode.NO;
    }
    Map<String, Object> json = StoreJson.of(shown.stores().get(0));
    json.put("why", List.copyOf(shown.lines()));
    StoreJson.addName(json, shown.stores().get(0));
    output.print(json, out -> {
      StoreListCommand.print(out, shown.stores());
      shown.lines().forEach(line -> out.println(shown.names().addTo(line)));
    });
    return ExitCode.OK;
  }

  @Command(
      name = "drain",
      description = {
        "Drains a store permanently: its replicas are recreated on other stores, then it is retired automatically. A server also gives up its placement driver. Waits, and exits with 0 when the machine may be switched off.",
        "With --wait it also waits if the drain needs a further store. After a timeout the drain continues, and the command may be repeated.",
        "'store why' shows the remaining replicas. 'store undrain' cancels the drain until the store is retired. The data directory of a retired store cannot be used again."
      })
  int drain(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Mixin WaitOptions wait,
      @Parameters(paramLabel = "STORE", description = StoreArguments.DESCRIPTION) String store) {
    Changed changed = cluster.withPlacement(pd -> {
      StoreId id = StoreArguments.find(pd, store);
      StoreState state = begin(cluster, pd, id, ChangeStoreRequest.Change.DRAIN);
      ListStoresResponse begun = pd.stores().join();
      return warnIfEndless(begun, id.value()) && !wait.wanted()
          ? new Changed(id.value(), state, /* done= */ false, /* waited= */ false, begun)
          : await(pd, id, state, wait, WaitLoop::drained);
    });
    print(output, changed, /* drains= */ true);
    return changed.done() ? ExitCode.OK : ExitCode.NO;
  }

  private static StoreState begin(
      ClientOptions cluster, PlacementClient pd, StoreId id, ChangeStoreRequest.Change change) {
    StoreState state = StoreArguments.awaitChange(pd, () -> pd.admin().changeStore(id, change));
    cluster.markWritten("store " + id + " is " + state + " nevertheless");
    return state;
  }

  @Command(name = "undrain", description = "Cancels the drain of a store.")
  int undrain(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "STORE", description = StoreArguments.DESCRIPTION) String store) {
    return change(
        cluster,
        output,
        store,
        ChangeStoreRequest.Change.UNDO_DRAIN,
        new WaitOptions(),
        (loop, id) -> true);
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
      @Parameters(paramLabel = "STORE", description = StoreArguments.DESCRIPTION) String store,
      @Option(names = "--off", description = "End the maintenance.") boolean off) {
    return change(
        cluster,
        output,
        store,
        off ? ChangeStoreRequest.Change.MAINTENANCE_OFF : ChangeStoreRequest.Change.MAINTENANCE_ON,
        wait,
        (loop, id) -> off || loop.leadsNothing(id));
  }

  @Command(
      name = "why",
      description = {
        "Prints whether a store accepts replicas and leaders, or why not, and its balance. For a draining store it also prints the remaining replicas and why they remain."
      })
  int why(
      @Mixin ClientOptions cluster,
      @Mixin Output output,
      @Parameters(paramLabel = "STORE", description = StoreArguments.DESCRIPTION) String store) {
    return Explanation.print(cluster, output, pd -> pd.admin().why(StoreArguments.find(pd, store)));
  }

  /** @param cluster as it is afterwards */
  private record Changed(
      long id, StoreState state, boolean done, boolean waited, ListStoresResponse cluster) {}

  private int change(
      ClientOptions cluster,
      Output output,
      String store,
      ChangeStoreRequest.Change change,
      WaitOptions wait,
      BiPredicate<WaitLoop, StoreId> done) {
    Changed changed = cluster.withPlacement(pd -> {
      StoreId id = StoreArguments.find(pd, store);
      StoreState state = begin(cluster, pd, id, change);
      return wait.wanted()
          ? await(pd, id, state, wait, done)
          : new Changed(
              id.value(),
              state,
              /* done= */ true,
              /* waited= */ false,
              pd.stores().join());
    });
    print(output, changed, /* drains= */ false);
    return changed.done() ? ExitCode.OK : ExitCode.NO;
  }

  private Changed await(
      PlacementClient pd,
      StoreId id,
      StoreState state,
      WaitOptions wait,
      BiPredicate<WaitLoop, StoreId> done) {
    boolean over = done.test(new WaitLoop(pd, spec.commandLine().getErr(), wait.timeout()), id);
    ListStoresResponse now = pd.stores().join();
    Optional<StoreState> reached = now.getStoresList().stream()
        .filter(each -> each.getStore().getStoreId() == id.value())
        .map(each -> each.getStore().getState())
        .findFirst();
    return new Changed(id.value(), reached.orElse(state), over, /* waited= */ true, now);
  }

  /** The drain stays in force, since a new store may be about to join. */
  private boolean warnIfEndless(ListStoresResponse cluster, long id) {
    String cause = new DrainOutlook(cluster, id).whyEndless();
    if (!cause.isEmpty()) {
      PrintWriter err = spec.commandLine().getErr();
      err.println("warning: the drain of "
          + new StoreNames(cluster.getStoresList()).addTo("store " + id) + " cannot end: "
          + cause + ". Add a store or a server, or run 'quorate store undrain " + id + "'");
      err.flush();
    }
    return !cause.isEmpty();
  }

  private static void print(Output output, Changed changed, boolean drains) {
    long id = changed.id();
    String name = new StoreNames(changed.cluster().getStoresList()).of(id);
    boolean mustStay = drains && new DrainOutlook(changed.cluster(), id).mustStay();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("store", id);
    json.put("state", changed.state().name());
    json.put("done", changed.done());
    if (!name.isEmpty()) {
      json.put("name", name);
      json.put("must_stay", mustStay);
    }
    output.print(json, out -> {
      out.println("store " + id + " is " + changed.state()
          + (changed.done()
              ? ""
              : ", " + (changed.waited() ? "timed out" : "not complete") + ": 'quorate store why "
                  + id + "'")
          + (name.isEmpty() ? "" : " (server " + name + ")"));
      if (mustStay) {
        out.println(name + " must stay running: no other server can take its placement driver. "
            + "Add a server");
      } else if (!name.isEmpty() && drains && changed.done()) {
        out.println(name + " may be switched off");
      }
    });
  }
}
