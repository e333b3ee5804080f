package io.quorate.server;

import io.quorate.health.ClusterHealth;
import io.quorate.health.PlacementVoters;
import io.quorate.health.RegionState;
import io.quorate.model.KeyRange;
import io.quorate.model.NotAdmitted;
import io.quorate.model.Peer;
import io.quorate.model.Protocol;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.cluster.ReplayResult;
import io.quorate.placement.cluster.UpdateServers;
import io.quorate.placement.node.member.AdmissionRule;
import io.quorate.placement.node.member.AdmissionRule.Refusal;
import io.quorate.placement.node.member.MemberChangeRule;
import io.quorate.placement.node.member.OfferRule;
import io.quorate.placement.node.member.ServerChangeRule;
import io.quorate.placement.registry.AddressClaim;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.PlacementOffer;
import io.quorate.proto.PlacementPlan;
import io.quorate.proto.Replication;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerTable;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import io.quorate.server.ServerIdentity.Placement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What PD's leader does for simulated servers, and what they do with its responses. The cluster has
 * one region.
 */
final class SimLeader {
  private static final int REPLICAS = 3;
  private static final int DISCONNECTED_ROUNDS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final SimCluster cluster;
  private final SimPlacement placement;

  /** The stores that vote in the region. */
  private final Set<Long> replicas = new TreeSet<>();

  /** By store: the rounds since its last heartbeat to the present leader. */
  private final Map<Long, Integer> silence = new HashMap<>();

  private long leadingProcess;
  private int downAfterRounds = Integer.MAX_VALUE;

  SimLeader(SimCluster cluster) {
    this.cluster = cluster;
    this.placement = cluster.placement();
  }

  void setDownAfter(int rounds) {
    downAfterRounds = rounds;
  }

  /** The part of an address before a dot, if it has one. */
  static String zoneOf(String address) {
    return address.substring(0, Math.max(0, address.indexOf('.')));
  }

  private StoreState liveness(long store) {
    int rounds = silence.getOrDefault(store, 0);
    return rounds >= downAfterRounds
        ? StoreState.DOWN
        : rounds >= DISCONNECTED_ROUNDS ? StoreState.DISCONNECTED : StoreState.UP;
  }

  private ClusterImage image() {
    return placement.state().image();
  }

  private OptionalLong restoreEpoch() {
    return placement.leader().orElseThrow().start.restoreEpoch();
  }

  /** Returns the admitted servers whose heartbeats reach the leader. */
  List<SimServer> connected() {
    SimServer leader = placement.leader().orElseThrow();
    return cluster.running().stream()
        .filter(server -> server.is(StartState.ADMITTED) && cluster.reachesByRelay(server, leader))
        .toList();
  }

  ListStoresResponse listing() {
    Set<Long> connected =
        connected().stream().map(server -> server.disk.store).collect(Collectors.toSet());
    ListStoresResponse.Builder listing = ListStoresResponse.newBuilder()
        .setReplication(Replication.newBuilder().setMaxReplicas(REPLICAS).addLocationLabels("zone"))
        .addAllServers(image().servers().getServersList())
        .addAllPlacementMembers(placement.members());
    ServerTable table = image().servers();
    if (!cluster.hasOldRules() && table.getServersCount() > 0) {
      listing.setPlacementPlan(
          table.getPlacement().getSize() > 0
              ? table.getPlacement()
              : PlacementVoters.firstPlan(placement.members()));
    }
    image()
        .stores()
        .forEach((id, store) -> listing.addStores(StoreStatus.newBuilder()
            .setStore(
                store.state() == State.UP && !connected.contains(id.value())
                    ? Wire.store(store).toBuilder()
                        .setState(liveness(id.value()))
                        .build()
                    : Wire.store(store))
            .setStats(StoreStats.getDefaultInstance())
            .setUnresponsive(!connected.contains(id.value()))
            .setSilenceMs(connected.contains(id.value()) ? 0 : TIMEOUT.toMillis())));
    return listing.build();
  }

  ClusterHealth health() {
    List<Peer> peers = replicas.stream().map(store -> Peer.voter(store, store)).toList();
    return new ClusterHealth(
        listing(),
        peers.isEmpty()
            ? List.of()
            : List.of(new RegionState(
                new RegionDescriptor(new RegionId(1), KeyRange.ALL, RegionEpoch.FIRST, peers),
                List.of(),
                List.of(),
                regionSurvives(0),
                /* readOnly= */ false)));
  }

  Set<Long> replicas() {
    return replicas;
  }

  /** Returns whether a majority of the region runs without this store. */
  boolean regionSurvives(long without) {
    return connected().stream()
            .map(server -> server.disk.store)
            .filter(store -> store != without && replicas.contains(store))
            .distinct()
            .count()
        > replicas.size() / 2;
  }

  /** In version 0.5, a server sent only its name, its URLs and its ids. */
  private ServerMember claim(SimServer server) {
    ServerMember claim = server.start.claim();
    return cluster.hasOldRules()
        ? ServerMember.newBuilder()
            .setName(claim.getName())
            .addAllPeerUrls(claim.getPeerUrlsList())
            .setStoreId(claim.getStoreId())
            .setPlacementId(claim.getPlacementId())
            .build()
        : claim;
  }

  /** Registers the store of a server, and then the server. */
  void admit(SimServer server) {
    ListStoresResponse before = listing();
    Optional<Refusal> refusal = cluster.hasOldRules()
        ? Optional.empty()
        : AdmissionRule.refusalOfEpoch(restoreEpoch(), claim(server))
            .or(() -> AdmissionRule.refusal(before, claim(server)));
    if (refusal.isPresent()) {
      cluster.refuse(server, refusal.get());
    } else if (registerStore(server, before)
        && register(server, /* started= */ true).isPresent()) {
      server.start.onAdmitted();
      if (server.disk.seat != server.disk.identity.placementId()) {
        server.disk.seat = server.disk.identity.placementId();
        server.disk.abstains = placement.state().voters().contains(server.disk.seat);
      }
      cluster.onAdmitted(server, before);
    }
  }

  private boolean registerStore(SimServer server, ListStoresResponse listing) {
    SimDisk disk = server.disk;
    StoreDescriptor store = new StoreDescriptor(
        new StoreId(disk.store),
        disk.storeIncarnation,
        server.address(),
        server.address(),
        Map.of(ServerMembers.LABEL, server.line.name(), "zone", zoneOf(server.address())),
        State.UP);
    Duration waited = Duration.ofSeconds(server.waitedSeconds++);
    Map<Long, StoreStatus> reported = listing.getStoresList().stream()
        .collect(Collectors.toMap(status -> status.getStore().getStoreId(), status -> status));
    while (true) {
      AddressClaim claim = new AddressClaim.Free();
      if (disk.store == 0) {
        claim = AddressClaim.judge(
            image(),
            store,
            id -> new AddressClaim.Contact(
                true,
                Duration.ofMillis(
                    Objects.requireNonNull(reported.get(id.value())).getSilenceMs())),
            waited,
            TIMEOUT);
      } else if (!cluster.hasOldRules() && reported.containsKey(disk.store)) {
        claim = AddressClaim.judgeMove(store, reported.get(disk.store), waited);
      }
      if (claim instanceof AddressClaim.Release release) {
        placement.commit(image().with(release.next()).image());
      } else if (claim instanceof AddressClaim.Undecided) {
        return false;
      } else {
        ReplayResult result = image().with(new RegisterStore(store));
        if (claim instanceof AddressClaim.Free
            && result.proposalResult() instanceof ProposalResult.Given given) {
          placement.commit(result.image());
          disk.store = given.value();
          server.start.onStore(server.storeIdentity());
          cluster.changed(disk);
          return true;
        }
        cluster.kill(server);
        return false;
      }
    }
  }

  /** Returns nothing if the server has stopped. */
  private Optional<ServerMember> register(SimServer server, boolean started) {
    ChangeServerResponse response = apply(rule -> {
      if (cluster.hasOldRules()) {
        return rule.recordAdmitted(claim(server), started);
      }
      return started
          ? rule.register(claim(server), /* started= */ true)
          : rule.refresh(claim(server), restoreEpoch());
    });
    Optional<NotAdmitted> refusal = NotAdmitted.in(response);
    if (refusal.isPresent()) {
      cluster.refuse(
          server,
          Stream.of(Refusal.values())
              .filter(each -> each.notAdmitted().equals(refusal.get()))
              .findFirst()
              .orElseThrow());
    } else if (response.getMember().getRole() == ServerMember.Role.REMOVED) {
      cluster.kill(server);
    } else {
      return Optional.of(response.getMember());
    }
    return Optional.empty();
  }

  ChangeServerResponse apply(Function<ServerChangeRule, ServerChangeRule.Decision> change) {
    ServerChangeRule.Decision decision = change.apply(new ServerChangeRule(listing()));
    record(decision.servers());
    return decision.response();
  }

  private void record(List<ServerMember> servers) {
    record(servers, listing().getPlacementPlan());
  }

  private void record(List<ServerMember> servers, PlacementPlan plan) {
    if (!servers.equals(image().servers().getServersList())
        || !plan.equals(listing().getPlacementPlan())) {
      placement.commit(image()
          .with(new UpdateServers(ServerTable.newBuilder()
              .setVersion(image().servers().getVersion() + 1)
              .addAllServers(servers)
              .setPlacement(plan)
              .build()))
          .image());
    }
  }

  /** One round of {@link MembershipLoop}. */
  void refresh(SimServer server) {
    Optional<ServerMember> member = register(server, /* started= */ false);
    if (member.isEmpty()) {
      return;
    }
    SimDisk disk = server.disk;
    ServerTable table = image().servers();
    ChangeServerResponse.Builder response =
        ChangeServerResponse.newBuilder().setTable(table).setMember(member.get());
    restoreEpoch().ifPresent(response::setRestoreEpoch);
    if (cluster.hasOldRules()) {
      // The checks need generations, which that version did not record.
      response.getMemberBuilder().setGeneration(disk.membership.getGeneration());
    }
    server.start.store(response.build(), /* due= */ true);
    cluster.changed(disk);
    if (register(server, /* started= */ false).isEmpty()) {
      return;
    }
    server.start.store(response.setTable(image().servers()).build(), /* due= */ false);
    cluster.onRecorded(disk);
    CandidateRule rule = new CandidateRule(placement.members());
    long invitation = CandidateRule.invitationIn(response.build());
    boolean wasInvited = disk.identity.placement() == Placement.INVITED;
    disk.identity = rule.follow(
        disk.identity,
        invitation != 0 || (wasInvited && cluster.hasOldRules()),
        cluster.nextNumber());
    if (cluster.hasOldRules() && disk.identity.placement() == Placement.INVITED) {
      // In version 0.5, a server added its PD by itself.
      if (groupRule().add(disk.seat, member.get().getRole())
          instanceof MemberChangeRule.Step.Change) {
        placement.change(disk.seat, /* add= */ true);
      }
    } else if (wasInvited && disk.identity.placement() == Placement.INVITED) {
      // A round later than the identity, so that a crash can come between them.
      offer(disk, invitation);
    } else if (wasInvited && disk.identity.placement() == Placement.NONE) {
      cluster.reached("withdrawn invitation");
    }
  }

  private void offer(SimDisk disk, long invitation) {
    if (disk.seat != disk.identity.placementId()) {
      disk.seat = disk.identity.placementId();
      disk.term = 0;
      disk.log = null;
      disk.abstains = false;
    }
    OfferRule.Decision decision = new OfferRule(listing())
        .decide(PlacementOffer.newBuilder()
            .setPlacementId(disk.seat)
            .setInvitation(invitation)
            .build());
    if (decision.transfersLeadership()) {
      cluster.handOver();
    } else if (!decision.changes().isEmpty()) {
      placement.change(decision.changes());
    }
  }

  private MemberChangeRule groupRule() {
    return new MemberChangeRule(placement.members(), Protocol.FEATURE_LEVEL_MAX);
  }

  private void removeSeat(long seat) {
    MemberChangeRule.Step step = groupRule().remove(seat);
    if (step instanceof MemberChangeRule.Step.Change) {
      placement.change(seat, /* add= */ false);
    } else if (step instanceof MemberChangeRule.Step.TransferLeadership) {
      cluster.handOver();
    }
  }

  /** Retires the store of a server at once. */
  void drain(SimServer server) {
    StoreId id = new StoreId(server.disk.store);
    replicas.remove(id.value());
    placement.commit(
        image().with(new ChangeStoreState(id, State.UP, State.DRAINING)).image());
    placement.commit(
        image().with(new ChangeStoreState(id, State.DRAINING, State.RETIRED)).image());
  }

  void beginDrain(long store) {
    placement.commit(image()
        .with(new ChangeStoreState(new StoreId(store), State.UP, State.DRAINING))
        .image());
  }

  /** One round of {@code ServerService}, and one step of the region's repair. */
  void schedule() {
    countSilence();
    image().servers().getServersList().stream()
        .filter(ServerMembers::isLeaving)
        .forEach(server -> beginDrain(server.getStoreId()));
    PlacementVoters voters = new PlacementVoters(listing());
    for (StoreDescriptor store : image().stores().values()) {
      long id = store.id().value();
      if (store.state() == State.DRAINING
          && !replicas.contains(id)
          && (cluster.hasOldRules() || !voters.handsOver(id))) {
        placement.commit(image()
            .with(new ChangeStoreState(store.id(), State.DRAINING, State.RETIRED))
            .image());
      }
    }
    for (long seat : voters.removals()) {
      if (placement.leader().isPresent()) {
        removeSeat(seat);
      }
    }
    if (placement.leader().isPresent()) {
      ListStoresResponse now = listing();
      record(
          new ServerChangeRule(now).withFinishedRemovals(),
          new PlacementVoters(now)
              .nextPlan(image().servers().getVersion() + 1, /* overdue= */ false));
      repair();
    }
  }

  private void countSilence() {
    long process = placement.leader().orElseThrow().process;
    if (process != leadingProcess) {
      leadingProcess = process;
      silence.clear();
    }
    image().stores().keySet().forEach(store -> silence.merge(store.value(), 1, Integer::sum));
    connected().forEach(server -> silence.remove(server.disk.store));
  }

  private void repair() {
    if (!replicas.isEmpty() && !regionSurvives(0)) {
      return;
    }
    Predicate<Long> inService =
        store -> Optional.ofNullable(image().stores().get(new StoreId(store)))
            .filter(known -> known.state() == State.UP && liveness(store) != StoreState.DOWN)
            .isPresent();
    Optional<Long> target = connected().stream()
        .map(server -> server.disk.store)
        .filter(inService.and(store -> !replicas.contains(store)))
        .findFirst();
    if (target.isPresent() && replicas.stream().filter(inService).count() < REPLICAS) {
      replicas.add(target.get());
    } else {
      replicas.stream()
          .filter(inService.negate())
          .findFirst()
          .filter(any -> replicas.size() > 1)
          .ifPresent(replicas::remove);
    }
  }
}
