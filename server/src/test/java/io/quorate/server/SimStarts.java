package io.quorate.server;

import io.quorate.model.PlacementTraffic;
import io.quorate.model.ServerMembers;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerMember;
import io.quorate.server.RestartRule.Step;
import io.quorate.server.ServerIdentity.Placement;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Takes simulated servers through the start of {@link ServerNode}, until they call the leader. */
final class SimStarts {
  private static final int PATIENT_ROUNDS = 2;

  private final SimCluster cluster;

  SimStarts(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Makes one round of requests for a server that is not admitted yet. */
  void advance(SimServer server) {
    ServerStart.Network network = addresses -> query(server, addresses);
    if (server.is(StartState.DISCOVERING)) {
      discover(server);
    } else if (cluster.hasOldRules()) {
      if (!server.hasStarted()) {
        server.start.check(addresses -> Map.of(), /* patient= */ false);
        start(server);
      }
    } else if (server.is(StartState.REGISTERING)) {
      Step step = server.start.recheck(network);
      if (step instanceof Step.Refuse refuse) {
        cluster.refuse(server, refuse.cause());
      } else if (!(step instanceof Step.Start)) {
        cluster.reached("stop for a new comparison");
        server.start.onStopped();
      }
    } else {
      check(server, network);
    }
  }

  private void check(SimServer server, ServerStart.Network network) {
    Step step = server.start.check(
        network, /* patient= */ cluster.isPatient() && server.rounds++ < PATIENT_ROUNDS);
    cluster.reached(step.getClass().getSimpleName());
    if (step instanceof Step.Refuse refuse) {
      cluster.refuse(server, refuse.cause());
    } else if (step instanceof Step.Wait wait) {
      server.waitsBecause = wait.reason();
    } else if (step instanceof Step.Restore restore) {
      cluster.history().add(server + " stores the plan");
      cluster.onRestored(server.disk, restore.plan());
    } else if (step instanceof Step.Start) {
      ServerIdentity own = server.start.locatedIdentity();
      // A crash may have left an invited PD without data.
      server.disk.identity = own.placement() == Placement.INVITED
          ? new StartRule(server.line.settings(), server.attributes)
              .resume(own, /* lacksPlacementData= */ server.disk.seat != own.placementId())
          : own;
      start(server);
    }
  }

  private void discover(SimServer server) {
    ClusterSettings settings = server.line.settings();
    Map<String, ServerDescription> servers = new HashMap<>(query(server, settings.contacts()));
    // A member names the PD group, whose leader is then queried, too.
    Optional<SimServer> named = cluster
        .placement()
        .leader()
        .filter(leader -> cluster.reaches(server, leader))
        .filter(leader -> cluster.running().stream()
            .anyMatch(
                other -> other.is(StartState.ADMITTED) && servers.containsKey(other.address())));
    named.ifPresent(leader -> servers.put(leader.address(), describe(leader)));
    List<MembersResponse> groups = named
        .map(leader -> {
          MembersResponse.Builder group = MembersResponse.newBuilder().setLeaderId(leader.seat());
          cluster.placement().members().stream()
              .filter(ServerMembers::isInGroup)
              .forEach(member -> group.addMembers(PlacementTraffic.member(
                  member.getMemberId(), member.getAddress(), member.getAddress())));
          return group.build();
        })
        .stream()
        .toList();
    ServerMember claim =
        cluster.hasOldRules() ? ServerMember.getDefaultInstance() : server.attributes;
    long newId = cluster.nextNumber();
    // The operator creates no second cluster: only the first start of all servers waits long
    // enough.
    StartRule.Step step = new StartRule(settings, claim)
        .discover(
            server.disk.identity,
            new StartRule.Findings(
                servers, groups, /* called= */ false, /* listened= */ !cluster.isCreated()));
    if (step instanceof StartRule.Step.Refuse refuse) {
      cluster.refuse(server, refuse.cause());
    } else if (step instanceof StartRule.Step.Start start) {
      ServerIdentity found = start.identity();
      server.disk.identity = cluster.hasOldRules() && found.founders().isEmpty()
          ? oldPlacement(settings, found, newId)
          : found;
      server.start.onDiscovered();
      start(server);
    }
  }

  /** In version 0.5, a new directory took the id of the PD member at its address. */
  private static ServerIdentity oldPlacement(
      ClusterSettings settings, ServerIdentity joined, long newId) {
    long id = settings.idIn(joined.members());
    if (id != 0) {
      return joined.withPlacement(Placement.INVITED, id);
    }
    return settings.isListed() && settings.existing()
        ? joined.withPlacement(Placement.INVITED, newId)
        : joined.withPlacement(Placement.NONE, 0);
  }

  private void start(SimServer server) {
    SimDisk disk = server.disk;
    if (cluster.running().stream()
        .noneMatch(other ->
            other != server && other.disk.identity.incarnation() == disk.identity.incarnation())) {
      cluster.changed(disk);
    }
    if (disk.identity.placement() == Placement.INITIAL && disk.seat == 0) {
      disk.seat = disk.identity.placementId();
      disk.log = new SimPlacement.State(
          0, 0, 0, disk.identity.members().keySet(), cluster.firstImage(), null);
    }
  }

  private Map<String, ServerDescription> query(SimServer caller, Collection<String> addresses) {
    return cluster.running().stream()
        .filter(other -> addresses.contains(other.address()) && cluster.reaches(caller, other))
        .collect(Collectors.toMap(SimServer::address, this::describe));
  }

  private ServerDescription describe(SimServer server) {
    ServerDescription all = server.start.describe();
    return cluster.hasOldRules()
        ? ServerDescription.newBuilder()
            .setStage(all.getStage())
            .setIncarnation(all.getIncarnation())
            .setInitialCluster(all.getInitialCluster())
            .addAllFounders(all.getFoundersList())
            .build()
        : all;
  }
}
