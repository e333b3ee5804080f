package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.cli.option.Passwords;
import io.quorate.model.Wire;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RebuildResponse;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorate recover pd}. */
@Command(
    name = "pd",
    description = {
      "Prints the progress of placement drivers that were started with --rebuild, and completes the rebuild with --finish.",
      "Exits with 0 if the rebuild is complete."
    })
final class RecoverPdCommand implements Callable<Integer> {
  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Option(
      names = "--finish",
      description =
          "Complete the rebuild with these stores. Users, roles, GC barriers and paused schedulers are lost.")
  private boolean finish;

  @Option(
      names = "--lost-stores",
      split = ",",
      paramLabel = "STORE",
      description = "Ids of the stores that hold replicas and are lost permanently.")
  private List<String> lost = new ArrayList<>();

  @Option(
      names = "--with-holes",
      description =
          "Complete the rebuild although no leader reported some keys. Run 'recover regions' afterwards.")
  private boolean withHoles;

  @Option(
      names = "--without-authentication",
      description =
          "Accept that authentication is off after the rebuild. If the placement drivers have a cluster key, --finish needs this option or --root-password-stdin.")
  private boolean withoutAuthentication;

  @Option(
      names = "--root-password-stdin",
      description =
          "Keep the cluster closed: its only user is root, with the first line of standard input as password.")
  private boolean rootPassword;

  @Override
  public Integer call() {
    RebuildRequest.Builder request = RebuildRequest.newBuilder()
        .setFinish(finish)
        .setWithoutAuthentication(withoutAuthentication)
        .setWithHoles(withHoles)
        .setRootPassword(rootPassword ? Passwords.firstLine(System.in) : "");
    RebuildResponse found = cluster.withPlacement(pd -> {
      StoreArguments.findAll(pd, lost).forEach(store -> request.addLostStores(store.value()));
      return PlacementChange.await(pd.recovery().rebuild(request.build()));
    });
    output.print(json(found), out -> print(out, found));
    return found.getFinished() ? ExitCode.OK : ExitCode.NO;
  }

  private void print(PrintWriter out, RebuildResponse found) {
    out.println("cluster " + String.format(Locale.ROOT, "%016x", found.getClusterId()) + ": "
        + found.getStoresCount() + " stores, " + found.getRegions() + " regions");
    if (found.getMissingStoresCount() > 0) {
      out.println("stores that have not joined: " + found.getMissingStoresList());
    }
    if (found.getSilentStoresCount() > 0) {
      out.println("stores that have not reported their replicas: " + found.getSilentStoresList());
    }
    found.getHolesList().forEach(hole -> out.println("no leader for " + Wire.range(hole)));
    out.println("newest revision seen: " + found.getHighestRevision()
        + "; new revisions start above " + found.getNextRevision());
    if (found.getFinished()) {
      out.println(
          rootPassword
              ? "done. Only root can log in: add the other users and roles again"
              : "done. Authentication is off");
      return;
    }
    out.println("the rebuild is not complete: add --finish"
        + (found.getAuthenticationLost() ? " --root-password-stdin" : "")
        + " when all stores and keys are present");
  }

  private static Map<String, Object> json(RebuildResponse found) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("cluster", String.format(Locale.ROOT, "%016x", found.getClusterId()));
    json.put(
        "stores",
        found.getStoresList().stream().map(store -> store.getStoreId()).toList());
    json.put("missing_stores", List.copyOf(found.getMissingStoresList()));
    json.put("silent_stores", List.copyOf(found.getSilentStoresList()));
    json.put("regions", found.getRegions());
    json.put(
        "holes",
        found.getHolesList().stream().map(hole -> Wire.range(hole).toString()).toList());
    json.put("highest_revision", found.getHighestRevision());
    json.put("next_revision", found.getNextRevision());
    json.put("finished", found.getFinished());
    return json;
  }
}
