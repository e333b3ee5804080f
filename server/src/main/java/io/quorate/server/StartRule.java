package io.quorate.server;

import io.quorate.model.PlacementTraffic;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerTable;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.store.StoreStartException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a server creates a cluster or joins one, and whether it runs a PD member. Pure.
 *
 * <p>A new directory may replace a lost one, so a majority of new directories proves nothing. The
 * first server of the list creates a cluster only if all listed servers are new, and records their
 * incarnations. Any other directory can only join. If the leader invites it, its PD member gets a
 * new id, so that the lost one can never vote beside it.
 *
 * @param claim of this server, without its directories
 */
record StartRule(ClusterSettings settings, ServerMember claim) {
  /**
   * What one round of requests has found.
   *
   * @param servers the responses of other servers, by address
   * @param placement the responses of PD members
   * @param called whether a store or a PD member has called this server's address
   * @param listened whether they have had the time for that
   */
  record Findings(
      Map<String, ServerDescription> servers,
      List<MembersResponse> placement,
      boolean called,
      boolean listened) {}

  /** What a server without a cluster does next. */
  sealed interface Step {
    /**
     * Stores the stage and tries again, so that a later start remembers a cluster that has become
     * silent
     */
    record Wait(Stage stage, String reason) implements Step {}

    /** Starts with this identity. */
    record Start(ServerIdentity identity) implements Step {}

    /** Stops, and leaves the directory without a cluster. */
    record Refuse(AdmissionRule.Refusal cause) implements Step {}
  }

  Step discover(ServerIdentity own, Findings found) {
    Optional<List<Long>> founders = members(found)
        .map(ServerDescription::getFoundersList)
        .filter(incarnations -> incarnations.contains(own.incarnation()))
        .findFirst();
    if (founders.isPresent() && settings.isListed()) {
      return new Step.Start(own.inNewGroup(settings, founders.get()));
    }
    if (own.stage() == Stage.NEW && settings.mayCreateCluster() && !showsCluster(found)) {
      return create(own, found);
    }
    if (hasOtherToken(found)) {
      return new Step.Refuse(AdmissionRule.Refusal.OTHER_TOKEN);
    }
    if (!settings.rebuild().isEmpty()) {
      return new Step.Start(own.inNewGroup(settings, List.of()));
    }
    return found.placement().stream()
        .filter(group -> group.getLeaderId() != 0)
        .max(Comparator.comparingLong(MembersResponse::getTerm))
        .<Step>map(group -> new Step.Start(join(own, group)))
        .orElseGet(
            () -> new Step.Wait(
                showsCluster(found) ? Stage.JOINING : own.stage(),
                "this server must join an existing cluster, but finds no PD leader: start the other servers"));
  }

  /**
   * PD's leader checks the token, too, but has none before it records the servers. Only it knows
   * who was just added.
   */
  private boolean hasOtherToken(Findings found) {
    List<ServerMember> known = records(found).stream().anyMatch(server -> server.getToken() != 0)
        ? records(found)
        : members(found).map(ServerDescription::getClaim).toList();
    return claim.getEntry() != ServerMember.Entry.LISTED_EXISTING
        && !new AdmissionRule(known).acceptsToken(claim);
  }

  private static Stream<ServerDescription> members(Findings found) {
    return found.servers().values().stream().filter(server -> server.getStage() == Stage.MEMBER);
  }

  /** Returns the newest records of the servers; empty if no server has sent any. */
  private static List<ServerMember> records(Findings found) {
    return table(found).getServersList();
  }

  private static ServerTable table(Findings found) {
    return members(found)
        .map(ServerDescription::getTable)
        .max(Comparator.comparingLong(ServerTable::getVersion))
        .orElse(ServerTable.getDefaultInstance());
  }

  private static boolean showsCluster(Findings found) {
    return found.called()
        || !found.placement().isEmpty()
        || found.servers().values().stream().anyMatch(server -> server.getStage() != Stage.NEW);
  }

  private Step create(ServerIdentity own, Findings found) {
    List<Long> founders = new ArrayList<>(List.of(own.incarnation()));
    for (String address : settings.contacts()) {
      ServerDescription other = found.servers().get(address);
      if (other == null) {
        return new Step.Wait(
            Stage.NEW, "a new cluster needs all servers of --initial-cluster: start " + address);
      }
      if (!other.getInitialCluster().equals(settings.fingerprint())) {
        return new Step.Wait(
            Stage.NEW,
            address + " has '" + other.getInitialCluster() + "', this server has '"
                + settings.fingerprint() + "': use the same settings on all servers");
      }
      founders.add(other.getIncarnation());
    }
    return settings.idIn(settings.initial()) == 1 && found.listened()
        ? new Step.Start(own.inNewGroup(settings, founders))
        : new Step.Wait(
            Stage.NEW, "the first server listens for an existing cluster before it creates one");
  }

  /** Only PD's leader gives the server a vote. */
  private static ServerIdentity join(ServerIdentity own, MembersResponse group) {
    return own.withMembers(group.getMembersList().stream()
        .collect(Collectors.toMap(PlacementMember::getMemberId, PlacementTraffic::peerAddress)));
  }

  /**
   * Applies the settings of this start to a server that has a cluster.
   *
   * @param lacksPlacementData whether the server has run before, and its PD member has no data
   * @throws StoreStartException if the server must not start
   */
  ServerIdentity resume(ServerIdentity own, boolean lacksPlacementData) {
    if (!settings.rebuild().isEmpty() && !settings.rebuild().equals(own.rebuild())) {
      return own.inNewGroup(settings, List.of());
    }
    if (own.placement() == Placement.NONE
        || (own.placement() == Placement.INVITED && lacksPlacementData)) {
      // If the invitation is still open, the server follows it again with a new id.
      return own.withPlacement(Placement.NONE, 0);
    }
    boolean alone = own.members().keySet().equals(Set.of(own.placementId()));

    boolean rebuilding =
        own.placement() == Placement.INITIAL && !settings.rebuild().isEmpty();
    boolean lost = lacksPlacementData && !rebuilding;
    if (lost && alone) {
      throw new StoreStartException(
          "the data of the only placement driver is missing: restore its directory, or start with --rebuild");
    }
    return lost ? own.withPlacement(Placement.NONE, 0) : own;
  }
}
