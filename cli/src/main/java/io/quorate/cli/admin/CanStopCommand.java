package io.quorate.cli.admin;

import io.quorate.cli.exit.ExitCode;
import io.quorate.cli.option.ClientOptions;
import io.quorate.cli.option.Output;
import io.quorate.client.placement.HealthQuery;
import io.quorate.health.ClusterHealth;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ServerMember;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate server can-stop}. */
@Command(
    name = "can-stop",
    description =
        "Prints whether a server may be stopped now. Exits with 1 if a region or the placement drivers would have no majority without it.")
public final class CanStopCommand implements Callable<Integer> {
  @Mixin
  private ClientOptions cluster = new ClientOptions();

  @Mixin
  private Output output = new Output();

  @Parameters(
      paramLabel = "NAME",
      description =
          "Name, id or client address (HOST:PORT) of the member, as in 'etcdctl member list'. A separate store is store-ID.")
  private String name = "";

  @Override
  public Integer call() {
    ClusterHealth health = cluster.withPlacement(placement -> {
      // Only an operator sees all regions and the PD group, and only a confirmed leader responds to
      // this.
      placement.group().list().join();
      return HealthQuery.request(placement);
    });
    if (health.cluster().getPlacementMembersCount() == 0) {
      throw new IllegalArgumentException(
          "a namespace sees only a part of the cluster: omit --namespace");
    }
    String refusal = health.majorities().stopRefusal(find(ServerMembers.of(health.cluster())));
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("can_stop", refusal.isEmpty());
    json.put("reason", refusal);
    output.print(
        json,
        out ->
            out.println(name + (refusal.isEmpty() ? " can stop" : " must not stop: " + refusal)));
    return refusal.isEmpty() ? ExitCode.OK : ExitCode.NO;
  }

  private ServerMember find(List<ServerMember> members) {
    List<ServerMember> named =
        members.stream().filter(member -> member.getName().equals(name)).toList();
    List<ServerMember> found = named.isEmpty()
        ? members.stream()
            .filter(member -> id(member).equals(name) || addresses(member).contains(name))
            .toList()
        : named;
    if (found.size() != 1) {
      throw new IllegalArgumentException((found.isEmpty() ? "no member is" : "several members are")
          + " named '" + name + "': use a name, an id or an address of "
          + members.stream()
              .map(member -> member.getName() + " (" + id(member) + " at "
                  + String.join(" ", addresses(member)) + ")")
              .toList());
    }
    return found.get(0);
  }

  private static List<String> addresses(ServerMember member) {
    return member.getClientUrlsList().stream()
        .map(url -> url.replaceFirst("^\\w+://", ""))
        .toList();
  }

  private static String id(ServerMember member) {
    return Long.toHexString(member.getMemberId());
  }
}
