package io.quorate.server;

import io.quorate.model.PlacementTraffic;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementMember;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDescription.Stage;
import io.quorate.server.ServerIdentity.Placement;
import io.quorate.store.StoreStartException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides whether a server creates a cluster or joins one, and whether it runs a PD member. Pure.
 *
 * <p>A new directory may replace a lost one, so a majority of new directories proves nothing. The
 * first server of the list creates a cluster only if all listed servers are new, and records their
 * incarnations. Any other directory can only join.
 *
 * @param newId for a PD member that this server adds
 * @param newKey for a cluster that this server creates
 */
record StartRule(ClusterSettings settings, long newId, String newKey) {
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

    /** Starts with this identity. The key is empty if the cluster has no generated one */
    record Start(ServerIdentity identity, String key) implements Step {}
  }

  Step discover(ServerIdentity own, Findings found) {
    Optional<ServerDescription> member = found.servers().values().stream()
        .filter(server -> server.getStage() == Stage.MEMBER)
        .max(Comparator.comparing(
                (ServerDescription server) -> server.getFoundersList().contains(own.incarnation()))
            .thenComparing(ServerDescription::getClusterKey));
    String key = member
        .filter(server -> settings.sharesKey())
        .map(ServerDescription::getClusterKey)
        .orElse("");
    List<Long> founders = member.map(ServerDescription::getFoundersList).orElse(List.of());
    if (founders.contains(own.incarnation()) && settings.isListed()) {
      return new Step.Start(own.inNewGroup(settings, founders), key);
    }
    if (own.stage() == Stage.NEW && settings.mayCreateCluster() && !showsCluster(found)) {
      return create(own, found);
    }
    boolean knowsKey = member.isPresent() || !settings.sharesKey();
    if (!settings.rebuild().isEmpty()) {
      return knowsKey
          ? new Step.Start(own.inNewGroup(settings, List.of()), key)
          : new Step.Wait(
              Stage.JOINING,
              "no server with the cluster key responds: start one, or set --cluster-key");
    }
    return found.placement().stream()
        .filter(group -> group.getLeaderId() != 0)
        .max(Comparator.comparingLong(MembersResponse::getTerm))
        .filter(group -> knowsKey
            || group.getMembersList().stream()
                .allMatch(each -> each.getPeerAddress().isEmpty()))
        .<Step>map(group -> new Step.Start(join(own, group), key))
        .orElseGet(
            () -> new Step.Wait(
                showsCluster(found) ? Stage.JOINING : own.stage(),
                "this server must join an existing cluster, but finds no PD leader: start the other servers"));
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
        ? new Step.Start(own.inNewGroup(settings, founders), settings.sharesKey() ? newKey : "")
        : new Step.Wait(
            Stage.NEW, "the first server listens for an existing cluster before it creates one");
  }

  private ServerIdentity join(ServerIdentity own, MembersResponse group) {
    Map<Long, String> members = group.getMembersList().stream()
        .collect(Collectors.toMap(PlacementMember::getMemberId, PlacementTraffic::peerAddress));
    ServerIdentity joined = own.withMembers(members);
    long id = settings.idIn(members);
    if (id != 0) {
      // As a candidate, it also completes an addition that the loss of its directory has
      // interrupted.
      return joined.withPlacement(Placement.CANDIDATE, id);
    }
    return settings.isListed() && settings.existing()
        ? joined.withPlacement(Placement.CANDIDATE, newId)
        : joined;
  }

  /**
   * Applies the settings of this start to a server that has a cluster.
   *
   * @param lacksPlacementData whether only the store has data
   * @throws StoreStartException if the server must not start
   */
  ServerIdentity resume(ServerIdentity own, boolean lacksPlacementData) {
    if (!settings.rebuild().isEmpty() && !settings.rebuild().equals(own.rebuild())) {
      return own.inNewGroup(settings, List.of());
    }
    if (own.placement() == Placement.NONE) {
      return settings.addPlacement() ? own.withPlacement(Placement.CANDIDATE, newId) : own;
    }
    boolean alone = own.members().keySet().equals(Set.of(own.placementId()));

    boolean rebuilding =
        own.placement() == Placement.INITIAL && !settings.rebuild().isEmpty();
    boolean lost = lacksPlacementData && !rebuilding;
    if (lost && alone) {
      throw new StoreStartException(
          "the data of the only placement driver is missing: restore its directory, or start with --rebuild");
    }
    return lost && own.placement() == Placement.INITIAL
        ? own.withPlacement(Placement.JOINED, own.placementId())
        : own;
  }
}
