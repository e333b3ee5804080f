package io.quorate.server;

import io.quorate.model.PlacementTraffic;
import io.quorate.model.Protocol;
import io.quorate.model.ServerMembers;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.InitCluster;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.proto.ServerMember;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.server.SimServer.Phase;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Takes simulated servers through the start of {@link ServerNode}, until they call the leader. */
final class SimStarts {
  private final SimCluster cluster;

  SimStarts(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** Makes one round of requests for a server that is not admitted yet. */
  void advance(SimServer server) {
    if (server.disk.identity.stage() != Stage.MEMBER) {
      discover(server);
    } else if (cluster.hasOldRules()) {
      start(server);
    } else {
      RestartRule rule = new RestartRule(describe(server), server.disk.identity.members());
      Map<String, ServerDescription> found = query(
          server,
          RestartLoop.contacts(
              server.line.settings(), server.disk.identity, server.disk.membership.getTable()));
      if (server.phase == Phase.REGISTERING) {
        rule.refusal(found).ifPresent(cause -> cluster.refuse(server, cause));
        return;
      }
      RestartRule.Step step = rule.decide(found);
      if (step instanceof RestartRule.Step.Refuse refuse) {
        cluster.refuse(server, refuse.cause());
      } else if (step instanceof RestartRule.Step.SetExcluded set) {
        server.disk.excluded = set.excluded();
      } else if (step instanceof RestartRule.Step.Start) {
        server.disk.identity =
            server.disk.identity.withMembers(server.disk.identity.group(server.address()));
        start(server);
      }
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
                other -> other.phase == Phase.ADMITTED && servers.containsKey(other.address())));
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
    StartRule.Step step = new StartRule(settings, claim, newId, "")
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
      start(server);
    }
  }

  /** In version 0.5, a new directory took the id of the PD member at its address. */
  private static ServerIdentity oldPlacement(
      ClusterSettings settings, ServerIdentity joined, long newId) {
    long id = settings.idIn(joined.members());
    if (id != 0) {
      return joined.withPlacement(Placement.CANDIDATE, id);
    }
    return settings.isListed() && settings.existing()
        ? joined.withPlacement(Placement.CANDIDATE, newId)
        : joined.withPlacement(Placement.NONE, 0);
  }

  private void start(SimServer server) {
    if (server.phase != Phase.CHECKING) {
      return;
    }
    SimDisk disk = server.disk;
    server.phase = Phase.REGISTERING;
    if (cluster.running().stream()
        .noneMatch(other ->
            other != server && other.disk.identity.incarnation() == disk.identity.incarnation())) {
      cluster.changed(disk);
    }
    if (disk.identity.placement() == Placement.INITIAL && disk.seat == 0) {
      disk.seat = disk.identity.placementId();
      disk.log = new SimPlacement.State(
          0,
          0,
          0,
          disk.identity.members().keySet(),
          ClusterImage.EMPTY
              .with(new InitCluster(1, Protocol.FEATURE_LEVEL_MAX))
              .image());
    }
  }

  private Map<String, ServerDescription> query(SimServer caller, Collection<String> addresses) {
    return cluster.running().stream()
        .filter(other -> addresses.contains(other.address()) && cluster.reaches(caller, other))
        .collect(Collectors.toMap(SimServer::address, this::describe));
  }

  private ServerDescription describe(SimServer server) {
    ServerIdentity identity = server.disk.identity;
    ServerDescription.Builder description = ServerDescription.newBuilder()
        .setStage(identity.stage())
        .setIncarnation(identity.incarnation())
        .setInitialCluster(server.line.settings().fingerprint())
        .addAllFounders(identity.founders());
    if (cluster.hasOldRules()) {
      return description.build();
    }
    cluster.running().stream()
        .filter(other -> other != server
            && server.seat() != 0
            && other.seat() != 0
            && cluster.reaches(other, server))
        .forEach(other -> description.putRunningPlacement(other.seat(), other.address()));
    if (server.disk.excluded) {
      description.getRestoreBuilder().setExcluded(true);
    }
    return description
        .setClaim(server.claim())
        .setTable(server.disk.membership.getTable())
        .setProcess(server.process)
        .setLeading(cluster.placement().leader().equals(Optional.of(server)))
        .build();
  }
}
