package io.quorate.cli.admin;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.grpc.Status;
import io.quorate.cli.option.Output;
import io.quorate.client.transport.ChannelFactory;
import io.quorate.client.transport.Endpoint;
import io.quorate.client.transport.TransportConfig;
import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.etcd.ClusterGrpc;
import io.quorate.proto.etcd.Member;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.MemberListResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Asks each known address of a cluster without a leader what it knows. Needs no login; without one,
 * a cluster with authentication does not say the names of its servers. Blocks; for a single use.
 */
final class AddressProbe {
  private static final long DEADLINE_SECONDS = 3;

  /**
   * What one address has said.
   *
   * @param name of its server; empty if it is not known
   */
  record Finding(String address, String name, boolean responds, String state) {}

  private record Calls(Future<MembersResponse> group, Future<MemberListResponse> servers) {}

  private final ChannelFactory channels;
  private final Map<String, Calls> calls = new TreeMap<>();

  /** By client address and by peer address. */
  private final Map<String, String> names = new HashMap<>();

  private AddressProbe(ChannelFactory channels) {
    this.channels = channels;
  }

  /** @param given the value of {@code --pd} */
  static List<Finding> query(
      TransportConfig transport, String given, List<PlacementMember> members) {
    Set<String> addresses = new TreeSet<>();
    Endpoint.parseList(given.replace("https://", ""))
        .forEach(endpoint -> addresses.add(endpoint.toString()));
    members.forEach(member -> addresses.add(member.getAddress()));
    try (ChannelFactory channels = new ChannelFactory(transport, "status")) {
      AddressProbe probe = new AddressProbe(channels);
      probe.send(addresses);
      probe.send(probe.listedServers(members));
      return probe.calls.keySet().stream().map(probe::finding).toList();
    }
  }

  private void send(Collection<String> addresses) {
    Deadline deadline = Deadline.after(DEADLINE_SECONDS, TimeUnit.SECONDS);
    for (String address : addresses) {
      calls.computeIfAbsent(address, any -> {
        Channel channel = channels.open(Endpoint.parse(address)).channel();
        return new Calls(
            PlacementServiceGrpc.newFutureStub(channel)
                .withDeadline(deadline)
                .members(MembersRequest.getDefaultInstance()),
            ClusterGrpc.newFutureStub(channel)
                .withDeadline(deadline)
                .memberList(MemberListRequest.getDefaultInstance()));
      });
    }
  }

  /** Returns the client addresses of the servers that have not been asked at any address. */
  private Set<String> listedServers(List<PlacementMember> members) {
    Set<String> further = new TreeSet<>();
    for (Calls each : calls.values()) {
      try {
        for (Member server : await(each.servers).getMembersList()) {
          List<String> clients = addresses(server.getClientURLsList());
          List<String> peers = addresses(server.getPeerURLsList());
          clients.forEach(address -> names.put(address, server.getName()));
          peers.forEach(address -> names.put(address, server.getName()));
          if (clients.stream().noneMatch(calls::containsKey)
              && members.stream().map(PlacementTraffic::peerAddress).noneMatch(peers::contains)) {
            clients.stream().limit(1).forEach(further::add);
          }
        }
      } catch (ExecutionException silentOrRefused) {
        // The finding of this address has the cause, and another one may list the servers.
      }
    }
    return further;
  }

  private static List<String> addresses(List<String> urls) {
    return urls.stream().map(url -> url.replaceFirst("^\\w+://", "")).toList();
  }

  private Finding finding(String address) {
    String name = names.getOrDefault(address, "");
    try {
      MembersResponse group = await(Objects.requireNonNull(calls.get(address)).group);
      String state = group.getTerm() == 0
          ? "runs, and has no placement driver"
          : group.getLeaderId() == 0
              ? "runs; its placement driver knows no leader in term " + group.getTerm()
              : "runs; its placement driver has the leader " + group.getLeaderId() + " in term "
                  + group.getTerm();
      return new Finding(address, name, /* responds= */ true, state);
    } catch (ExecutionException e) {
      String cause = channels.explain(Status.fromThrowable(e));
      return new Finding(address, name, /* responds= */ false, "does not respond: " + cause);
    }
  }

  private static <T> T await(Future<T> call) throws ExecutionException {
    try {
      return call.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ExecutionException(e);
    }
  }

  /** Prints nothing if no address responds, since the command's error then names them all. */
  static void print(Output output, List<Finding> findings) {
    if (findings.stream().noneMatch(Finding::responds)) {
      return;
    }
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("healthy", false);
    json.put("addresses", findings.stream().map(AddressProbe::json).toList());
    output.print(
        json,
        out -> findings.forEach(each -> out.println((each.responds ? "up        " : "down      ")
            + (each.name.isEmpty() ? "" : each.name + " at ") + each.address + " " + each.state)));
  }

  private static Map<String, Object> json(Finding finding) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("address", finding.address);
    json.put("name", finding.name);
    json.put("responds", finding.responds);
    json.put("state", finding.state);
    return json;
  }
}
