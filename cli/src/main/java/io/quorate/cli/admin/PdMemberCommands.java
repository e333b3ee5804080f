package io.quorate.cli.admin;

import io.quorate.cli.exit.CommandFailedException;
import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.exit.Failure;
import io.quorate.cli.exit.PlacementChange;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.MembersClient;
import io.quorate.client.placement.PlacementClient;
import io.quorate.health.PlacementVoters;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreNames;
import io.quorate.proto.ChangeMemberResponse;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code quorate pd list}, {@code add}, {@code remove} and {@code resize}. */
public final class PdMemberCommands {
  private PdMemberCommands() {}

  /** Adds the commands to {@code quorate pd}. */
  public static void addTo(CommandLine pd) {
    pd.addSubcommand(new ListCommand())
        .addSubcommand(new AddCommand())
        .addSubcommand(new RemoveCommand())
        .addSubcommand(new ResizeCommand());
  }

  private static void print(Output output, PlacementClient pd) {
    List<MemberStatus> members = pd.group().list().join();
    ListStoresResponse cluster = pd.stores().join();
    StoreNames names = new StoreNames(cluster.getStoresList());
    int size = cluster.getPlacementPlan().getSize();
    output.print(members.stream().map(member -> json(member, names)).toList(), out -> {
      Table table =
          new Table("%-7s %-8s %-5s %s").row("pd", "role", "state", "address").last("server");
      members.forEach(member -> table
          .row(
              member.getMemberId(),
              role(member),
              member.getUp() ? "up" : "down",
              member.getAddress())
          .last(names.at(member.getAddress())));
      table.print(out);
      if (new PlacementVoters(cluster).target() < size) {
        out.println(
            "the group grows to " + size + " voters when its servers and their zones allow it");
      }
    });
  }

  private static Map<String, Object> json(MemberStatus member, StoreNames names) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("id", member.getMemberId());
    json.put("address", member.getAddress());
    json.put("role", role(member));
    json.put("up", member.getUp());
    if (!names.at(member.getAddress()).isEmpty()) {
      json.put("name", names.at(member.getAddress()));
    }
    return json;
  }

  private static String role(MemberStatus member) {
    return member.getRole().name().toLowerCase(Locale.ROOT);
  }

  @Command(
      name = "list",
      description =
          "Prints the placement drivers, also running ones that wait for 'pd add' or were removed.")
  private static final class ListCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions cluster = new ClientOptions();

    @Mixin
    private Output output = new Output();

    @Override
    public Integer call() {
      return cluster.withPlacement(pd -> {
        print(output, pd);
        return ExitCode.OK;
      });
    }
  }

  /** Changes members one after the other. */
  private abstract static class ChangeCommand implements Callable<Integer> {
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
        defaultValue = "1m",
        description =
            "Maximum time for each placement driver. Exits with 1 after it. Default: ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ZERO;

    @Parameters(
        arity = "1..*",
        paramLabel = "ID",
        description = "The id of a placement driver or the name of its server, see 'pd list'.")
    private List<String> members = new ArrayList<>();

    abstract CompletableFuture<ChangeMemberResponse> step(MembersClient group, long id);

    @Override
    public Integer call() {
      return cluster.withPlacement(pd ->
          change(pd, members.stream().map(member -> find(pd, member)).toList()));
    }

    private static long find(PlacementClient pd, String member) {
      if (StoreNames.isId(member)) {
        return Long.parseLong(member);
      }
      ListStoresResponse listed = pd.stores().join();
      long store = new StoreNames(listed.getStoresList()).find(member).value();
      return ServerMembers.of(listed).stream()
          .filter(server -> server.getStoreId() == store && server.getPlacementId() != 0)
          .map(ServerMember::getPlacementId)
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException(
              member + " has no placement driver: see 'quorate pd list'"));
    }

    private ChangeMemberResponse marked(ChangeMemberResponse step) {
      cluster.markWritten("members may have changed: see 'quorate pd list'");
      return step;
    }

    int change(PlacementClient pd, List<Long> ids) {
      PrintWriter err = spec.commandLine().getErr();
      WaitLoop wait = new WaitLoop(pd, err, timeout);
      for (long id : ids) {
        if (!wait.member(() -> step(pd.group(), id).thenApply(this::marked))) {
          err.println("quorate: the change of PD member " + id
              + " is not complete: run the command again to continue it");
          return ExitCode.NO;
        }
      }
      print(output, pd);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "add",
      description =
          "Adds placement drivers that were started with 'pd run --join'. Each copies the log before it votes.")
  private static final class AddCommand extends ChangeCommand {
    @Override
    CompletableFuture<ChangeMemberResponse> step(MembersClient group, long id) {
      return group.add(id);
    }
  }

  @Command(
      name = "remove",
      description =
          "Removes placement drivers permanently. Stop their processes 10 seconds later, when all clients know the others.")
  private static final class RemoveCommand extends ChangeCommand {
    @Override
    int change(PlacementClient pd, List<Long> ids) {
      List<Long> known =
          pd.group().list().join().stream().map(MemberStatus::getMemberId).toList();
      if (!known.containsAll(ids)) {
        throw new IllegalArgumentException(
            "the placement drivers are " + known + ", which do not include all of " + ids);
      }
      return super.change(pd, ids);
    }

    @Override
    CompletableFuture<ChangeMemberResponse> step(MembersClient group, long id) {
      return group.remove(id);
    }
  }

  @Command(
      name = "resize",
      description =
          "Sets the number of placement drivers that a cluster of servers keeps. It has fewer while its servers allow no more.")
  private static final class ResizeCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions cluster = new ClientOptions();

    @Mixin
    private Output output = new Output();

    @Parameters(paramLabel = "N", description = "1, 3, 5 or 7.")
    private int size;

    @Override
    public Integer call() {
      ChangeServerResponse response = cluster.withPlacement(pd -> PlacementChange.await(
          pd.group().servers().change(ChangeServerRequest.newBuilder().setResize(size))));
      if (!response.getDone()) {
        throw new CommandFailedException(new Failure(response.getReason(), ExitCode.REFUSED));
      }
      output.print(
          Map.of("size", size),
          out -> out.println("the size of the PD group is " + size + ": see 'quorate pd list'"));
      return ExitCode.OK;
    }
  }
}
