package io.quorate.placement.node.member;

import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.Futures;
import io.quorate.concurrent.TaskScheduler;
import io.quorate.health.ClusterHealth;
import io.quorate.health.PlacementVoters;
import io.quorate.model.Protocol;
import io.quorate.model.ServerMembers;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreDescriptor.State;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ChangeStoreState;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.UpdateServers;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.member.ServerChangeRule.Decision;
import io.quorate.placement.settings.ReleasedSettings;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ChangeServerResponse.Refusal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementPlan;
import io.quorate.proto.ServerAdminGrpc;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerTable;
import io.quorate.raft.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the servers of the cluster on PD's leader, completes their removals, and keeps the size
 * of the PD group. All state is in the log, so any later leader continues a change. Thread-safe;
 * never blocks.
 */
public final class ServerService extends ServerAdminGrpc.ServerAdminImplBase
    implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServerService.class);
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(1);
  private static final Duration REMOVAL_PERIOD = Duration.ofMillis(100);

  /** An invited server that does not vote after this time must not keep the others waiting. */
  private static final Duration INVITATION_TIMEOUT = Duration.ofMinutes(2);

  private final PlacementGroup group;
  private final MemberService members;
  private final HealthHost health;
  private final TaskScheduler thread;

  /** The draining stores whose servers had no vote to hand over in the last round. */
  private volatile Set<Long> retirable = Set.of();

  // Confined to the thread.
  private long seenInvitation;
  private long seenInvitationNanos;

  /** Starts the thread that evaluates the health and continues the changes. */
  public ServerService(
      PlacementGroup group, MemberService members, HealthHost health, Runnable schedule) {
    this.group = group;
    this.members = members;
    this.health = health;
    thread = new TaskScheduler("pd-" + group.log().self().store() + "-servers");
    thread.task("health check", health::check).every(HealthHost.PERIOD);
    health.refreshWith(thread.task("early health check", health::publish)::wake);
    thread
        .task("change of servers", () -> continueChanges(schedule))
        .every(() -> leaving().isEmpty() ? IDLE_PERIOD : REMOVAL_PERIOD);
  }

  /**
   * Returns whether a drained store may be retired. An operator switches its machine off then, so
   * its server must have handed over its PD if it can.
   */
  public boolean mayRetire(StoreId store) {
    return group.image().servers().getServersCount() == 0 || retirable.contains(store.value());
  }

  @Override
  public void changeServer(ChangeServerRequest request, StreamObserver<ChangeServerResponse> out) {
    members.asLeader(request.getEnvelope(), out, ServerService::failed, () -> {
      CompletableFuture<ChangeServerResponse> response = new CompletableFuture<>();
      // Not on the thread that has confirmed the leadership: a decision may read all regions.
      thread.execute(() -> change(request, response));
      return response;
    });
  }

  private void change(
      ChangeServerRequest request, CompletableFuture<ChangeServerResponse> response) {
    try {
      // Read before the listing, so that a concurrent change makes the record stale.
      long version = group.image().servers().getVersion();
      ServerChangeRule rule = new ServerChangeRule(health.listing().orElseThrow());
      Decision decision = decide(request, rule);
      PlacementPlan plan = request.hasResize() && decision.response().getDone()
          ? rule.cluster().getPlacementPlan().toBuilder()
              .setSize(request.getResize())
              .setSizeChosen(true)
              .build()
          : rule.cluster().getPlacementPlan();
      ChangeServerResponse result = request.hasRegister() || request.hasRefresh()
          ? withTable(decision, version, rule)
          : decision.response();
      if (request.hasOptions() && result.hasMember()) {
        group.settings().onServer(result.getMember().getStoreId(), request.getOptions());
      }
      if (result.getRefusal() == Refusal.UNHEALTHY) {
        LOG.info(
            "removal of a server refused: member={} cause={}",
            Long.toHexString(request.getRemove()),
            result.getReason());
      } else if (request.hasMoveLeader() && result.hasMember() && !result.getDone()) {
        long to = result.getMember().getPlacementId();
        Futures.ignore(group.log().transferLeadership(new ReplicaId(to, to)));
      }
      record(
          version,
          rule,
          decision.servers(),
          plan,
          error -> response.complete(failed(error)),
          () -> response.complete(result));
    } catch (NoSuchElementException deposed) {
      response.complete(failed(group.notLeader()));
    }
  }

  /** Servers keep the table, so that they can refuse each other before a leader exists. */
  private ChangeServerResponse withTable(Decision decision, long version, ServerChangeRule rule) {
    boolean changed = !decision.servers().equals(rule.cluster().getServersList());
    ChangeServerResponse.Builder response = decision.response().toBuilder();
    health.restoreEpoch().ifPresent(response::setRestoreEpoch);
    PlacementPlan plan = rule.cluster().getPlacementPlan();
    if (group.image().featureLevel() < Protocol.CLUSTER_SETTINGS) {
      response.setSettings(ReleasedSettings.write(group.settings().current()));
    }
    return response
        .setTable(table(changed ? version + 1 : version, decision.servers(), plan))
        .build();
  }

  private static ServerTable table(long version, List<ServerMember> servers, PlacementPlan plan) {
    ServerTable.Builder table = ServerTable.newBuilder().setVersion(version).addAllServers(servers);
    return (plan.getSize() == 0 ? table : table.setPlacement(plan)).build();
  }

  private Decision decide(ChangeServerRequest request, ServerChangeRule rule) {
    if (!group.image().isBootstrapped()) {
      return rule.refuse(
          Refusal.UNSUPPORTED,
          "members can be changed when the cluster has its first regions, and no rebuild of PD is in progress: retry");
    }
    Supplier<ClusterHealth> now = () -> health.evaluate().orElseThrow();
    return switch (request.getChangeCase()) {
      case ADD -> rule.add(request.getAdd());
      case UPDATE -> rule.update(request.getUpdate());
      case PROMOTE -> rule.promote(request.getPromote(), now.get());
      case REMOVE -> rule.remove(request.getRemove(), now);
      case MOVE_LEADER -> rule.moveLeader(request.getMoveLeader());
      case REGISTER -> rule.register(request.getRegister(), /* started= */ true);
      case REFRESH -> rule.refresh(request.getRefresh(), health.restoreEpoch());
      case OFFER -> {
        members.start(new OfferRule(rule.cluster()).decide(request.getOffer()));
        yield rule.accept();
      }
      case RESIZE -> {
        String refusal = rule.resizeRefusal(request.getResize());
        yield refusal.isEmpty() ? rule.accept() : rule.refuse(Refusal.UNSUPPORTED, refusal);
      }
      case CHANGE_NOT_SET ->
        rule.refuse(Refusal.UNSUPPORTED, "the change is unknown: upgrade PD first");
    };
  }

  private void record(
      long version,
      ServerChangeRule rule,
      List<ServerMember> next,
      PlacementPlan plan,
      Consumer<PlacementError> refuse,
      Runnable done) {
    List<ServerMember> before = rule.cluster().getServersList();
    boolean samePlan = plan.equals(rule.cluster().getPlacementPlan());
    if (next.equals(before) && samePlan) {
      done.run();
      return;
    }
    group.propose(
        new UpdateServers(table(version + 1, next, plan)),
        error -> refuse.accept(
            error.getCode() == PlacementError.Code.STALE
                ? error.toBuilder().setCode(PlacementError.Code.BUSY).build()
                : error),
        result -> {
          List<ServerMember> logged =
              before.stream().map(ServerService::withoutGeneration).toList();
          next.stream()
              .filter(server -> !logged.contains(withoutGeneration(server)))
              .forEach(ServerService::log);
          if (!samePlan) {
            LOG.info(
                "plan of the PD group changed: size={} invited_store={}",
                plan.getSize(),
                plan.getInvitedStore());
            health.publishSoon();
          }
          done.run();
        });
  }

  private static ServerMember withoutGeneration(ServerMember server) {
    return server.toBuilder()
        .clearGeneration()
        .clearGenerationNonce()
        .clearRuns()
        .build();
  }

  private static void log(ServerMember server) {
    LOG.info(
        "server changed: member={} name={} role={} store={} pd={} peer_urls={}",
        Long.toHexString(server.getMemberId()),
        server.getName(),
        server.getRole(),
        server.getStoreId(),
        server.getPlacementId(),
        server.getPeerUrlsList());
  }

  private List<ServerMember> leaving() {
    return group.image().servers().getServersList().stream()
        .filter(ServerMembers::isLeaving)
        .toList();
  }

  /** A step that fails is repeated by the next round. */
  private void continueChanges(Runnable schedule) {
    ClusterImage image = group.image();
    long version = image.servers().getVersion();
    Optional<ListStoresResponse> cluster =
        image.servers().getServersCount() == 0 ? Optional.empty() : health.listing();
    if (cluster.isEmpty() || !group.log().leadership().leading()) {
      retirable = Set.of();
      seenInvitation = 0;
      return;
    }
    ServerChangeRule rule = new ServerChangeRule(cluster.get());
    PlacementVoters voters = new PlacementVoters(cluster.get());
    List<ServerMember> leaving = leaving();
    leaving.forEach(server -> drain(new StoreId(server.getStoreId())));
    voters.removals().forEach(members::remove);
    Set<Long> before = retirable;
    retirable = image.stores().values().stream()
        .filter(store -> store.state() == State.DRAINING)
        .map(store -> store.id().value())
        .filter(store -> !cluster.get().hasPlacementPlan() || !voters.handsOver(store))
        .collect(Collectors.toSet());
    if (!leaving.isEmpty() || !retirable.equals(before)) {
      schedule.run();
    }
    PlacementPlan plan = voters.nextPlan(version + 1, isOverdue(cluster.get().getPlacementPlan()));
    record(version, rule, rule.withFinishedRemovals(), plan, error -> {}, () -> {});
  }

  private boolean isOverdue(PlacementPlan plan) {
    if (plan.getInvitation() != seenInvitation) {
      seenInvitation = plan.getInvitation();
      seenInvitationNanos = System.nanoTime();
    }
    return seenInvitation != 0
        && System.nanoTime() - seenInvitationNanos > INVITATION_TIMEOUT.toNanos();
  }

  private void drain(StoreId id) {
    StoreDescriptor store = group.image().stores().get(id);
    if (store != null && (store.state() == State.UP || store.state() == State.MAINTENANCE)) {
      State next = store.state() == State.UP ? State.DRAINING : State.UP;
      group.propose(new ChangeStoreState(id, store.state(), next), error -> {}, result -> {});
    }
  }

  private static ChangeServerResponse failed(PlacementError error) {
    return ChangeServerResponse.newBuilder().setError(error).build();
  }

  @Override
  public void close() {
    thread.close();
  }
}
