package io.quorate.placement.node.member;

import io.grpc.stub.StreamObserver;
import io.quorate.concurrent.Futures;
import io.quorate.health.PlacementVoters;
import io.quorate.model.Diverged;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.RegisterStore;
import io.quorate.placement.cluster.UpdateServers;
import io.quorate.placement.node.group.PlacementErrors;
import io.quorate.placement.node.group.PlacementGroup;
import io.quorate.placement.node.member.MemberChangeRule.Step;
import io.quorate.placement.registry.Envelopes;
import io.quorate.proto.ChangeMemberRequest;
import io.quorate.proto.ChangeMemberResponse;
import io.quorate.proto.DivergenceRequest;
import io.quorate.proto.DivergenceResponse;
import io.quorate.proto.Envelope;
import io.quorate.proto.ListMembersRequest;
import io.quorate.proto.ListMembersResponse;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberAdminGrpc;
import io.quorate.proto.MemberDisk;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.MemberStatus.Role;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementPlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerTable;
import io.quorate.raft.Membership;
import io.quorate.raft.MembershipChange;
import io.quorate.raft.ReplicaId;
import io.quorate.raft.ReplicaProgress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists and changes the members of the PD group on its leader. A request starts at most one step
 * and keeps no state, so any later leader can continue the change. Thread-safe; never blocks.
 */
public final class MemberService extends MemberAdminGrpc.MemberAdminImplBase {
  private static final Logger LOG = LoggerFactory.getLogger(MemberService.class);

  private final PlacementGroup group;
  private final MemberAddresses addresses;
  private final MemberDiskLoop disks;
  private final Supplier<Identity> identity;
  private final Duration maxSilence;

  /**
   * @param disks has the recent heartbeats, also of placement drivers that are not members
   * @param maxSilence a voter that has not responded for longer counts as down
   */
  public MemberService(
      PlacementGroup group,
      MemberAddresses addresses,
      MemberDiskLoop disks,
      Supplier<Identity> identity,
      Duration maxSilence) {
    this.group = group;
    this.addresses = addresses;
    this.disks = disks;
    this.identity = identity;
    this.maxSilence = maxSilence;
  }

  @Override
  public void listMembers(ListMembersRequest request, StreamObserver<ListMembersResponse> out) {
    asLeader(
        request.getEnvelope(),
        out,
        error -> ListMembersResponse.newBuilder().setError(error).build(),
        () -> CompletableFuture.completedFuture(
            ListMembersResponse.newBuilder().addAllMembers(members()).build()));
  }

  @Override
  public void changeMember(ChangeMemberRequest request, StreamObserver<ChangeMemberResponse> out) {
    asLeader(request.getEnvelope(), out, MemberService::refused, () -> {
      long id = request.getMemberId();
      Step step = request.getRemove() ? rule().remove(id) : rule().add(id, roleOfServer(id));
      return resizedBefore(step, id)
          .map(this::resize)
          .orElseGet(() -> CompletableFuture.completedFuture(start(step, id)));
    });
  }

  /**
   * Returns the table with the size that an operator's step gives the group, unless it is recorded.
   * Otherwise the leader would replace a PD that was removed on purpose.
   */
  private Optional<ServerTable> resizedBefore(Step step, long id) {
    ClusterImage image = group.image();
    ListStoresResponse.Builder cluster =
        ListStoresResponse.newBuilder().addAllServers(image.servers().getServersList());
    HealthHost.addPlacement(cluster, image, members());
    PlacementVoters voters = new PlacementVoters(cluster.build());
    PlacementPlan plan = cluster.getPlacementPlan();
    if (step.equals(new Step.Change(MembershipChange.Kind.PROMOTE))) {
      plan = voters.beforePromotion();
    } else if (step.equals(new Step.Change(MembershipChange.Kind.REMOVE))
        || step instanceof Step.TransferLeadership) {
      plan = voters.beforeRemoval(id);
    }
    return cluster.hasPlacementPlan() && !plan.equals(cluster.getPlacementPlan())
        ? Optional.of(image.servers().toBuilder()
            .setVersion(image.servers().getVersion() + 1)
            .setPlacement(plan)
            .build())
        : Optional.empty();
  }

  /** If the record is refused, the next request repeats it. */
  private CompletableFuture<ChangeMemberResponse> resize(ServerTable table) {
    ChangeMemberResponse progress = ChangeMemberResponse.newBuilder()
        .setProgress("the size of the PD group becomes " + table.getPlacement().getSize())
        .build();
    CompletableFuture<ChangeMemberResponse> response = new CompletableFuture<>();
    group.propose(
        new UpdateServers(table),
        error -> response.complete(progress),
        result -> response.complete(progress));
    return response;
  }

  @Override
  public void reportDivergence(DivergenceRequest request, StreamObserver<DivergenceResponse> out) {
    Envelope sender = request.getEnvelope();
    if (!request.getPeerAddress().isEmpty()) {
      asLeader(sender, out, MemberService::reported, () -> markStore(request));
      return;
    }
    if (sender.getClusterId() == identity.get().groupName()
        && identity.get().knownVoters().contains(sender.getFromStore())) {
      disks.onDiverged(sender.getFromStore());
    }
    out.onNext(DivergenceResponse.getDefaultInstance());
    out.onCompleted();
  }

  private CompletableFuture<DivergenceResponse> markStore(DivergenceRequest request) {
    Envelope sender = request.getEnvelope();
    StoreDescriptor store = group.image().stores().get(new StoreId(sender.getFromStore()));
    if (store == null
        || store.incarnation() != sender.getFromIncarnation()
        || !store.peerAddress().equals(request.getPeerAddress())
        || Diverged.isIn(store.labels())) {
      return CompletableFuture.completedFuture(DivergenceResponse.getDefaultInstance());
    }
    LOG.warn("store has another history than the cluster, and stays out: store={}", store.id());
    CompletableFuture<DivergenceResponse> response = new CompletableFuture<>();
    group.propose(
        new RegisterStore(Diverged.mark(store)),
        error -> response.complete(reported(error)),
        result -> response.complete(DivergenceResponse.getDefaultInstance()));
    return response;
  }

  private static DivergenceResponse reported(PlacementError error) {
    return DivergenceResponse.newBuilder().setError(error).build();
  }

  /** Starts the next step of removing a member, if it is safe. */
  void remove(long id) {
    start(rule().remove(id), id);
  }

  /** Starts the next step for the PD of an invited server. */
  void start(OfferRule.Decision decision) {
    if (decision.transfersLeadership()) {
      transferLeadership();
    } else if (!decision.changes().isEmpty()) {
      change(decision.changes());
    }
  }

  private MemberChangeRule rule() {
    return new MemberChangeRule(members(), group.image().featureLevel());
  }

  private ServerMember.Role roleOfServer(long id) {
    return group.image().servers().getServersList().stream()
        .filter(server -> server.getPlacementId() == id)
        .map(ServerMember::getRole)
        .min(Comparator.naturalOrder())
        .orElse(ServerMember.Role.VOTER);
  }

  /** A deposed leader must not report a change as done, so a ReadIndex comes first. */
  <T> void asLeader(
      Envelope envelope,
      StreamObserver<T> out,
      Function<PlacementError, T> refusal,
      Supplier<CompletableFuture<T>> response) {
    CompletableFuture<T> result = Envelopes.refusal(envelope, group.image())
        .map(refusal.andThen(CompletableFuture::completedFuture))
        .orElseGet(() -> group
            .log()
            .readIndex()
            .handle((confirmed, failure) ->
                failure == null && group.log().leadership().leading())
            .thenCompose(leading -> leading
                ? response.get()
                : CompletableFuture.completedFuture(refusal.apply(group.notLeader()))));
    Futures.onComplete(result, (message, failure) -> {
      if (failure == null) {
        out.onNext(message);
        out.onCompleted();
      } else {
        out.onError(failure);
      }
    });
  }

  private ChangeMemberResponse start(Step step, long id) {
    ChangeMemberResponse.Builder response = ChangeMemberResponse.newBuilder();
    switch (step) {
      case Step.Refuse refuse -> {
        return refused(PlacementErrors.of(PlacementError.Code.INVALID, refuse.reason()));
      }
      case Step.Wait wait -> response.setProgress(wait.reason());
      case Step.Change change -> {
        change(List.of(new MembershipChange(change.kind(), new ReplicaId(id, id))));
        response.setProgress("PD member " + id
            + (change.kind() == MembershipChange.Kind.REMOVE
                ? " is being removed"
                : " copies the log"));
      }
      case Step.TransferLeadership _ -> {
        transferLeadership();
        response.setProgress("PD member " + id + " transfers its leadership");
      }
      default -> response.setDone(true);
    }
    return response.build();
  }

  /**
   * A failed step, such as one that meets the step in progress, is repeated by the next request.
   */
  private void change(List<MembershipChange> change) {
    Futures.onComplete(group.log().changeJointly(change), (membership, failure) -> {
      if (failure == null) {
        LOG.info("PD group changed: change={} members={}", change, membership);
      } else {
        LOG.debug("PD group change failed: change={}", change, failure);
      }
    });
  }

  private void transferLeadership() {
    List<ReplicaId> voters = group.log().membership().voters();
    responsive()
        .filter(other -> voters.contains(other.replica()))
        .max(Comparator.comparingLong(ReplicaProgress::matched))
        .ifPresent(successor -> {
          Futures.ignore(group.log().transferLeadership(successor.replica()));
        });
  }

  private Stream<ReplicaProgress> responsive() {
    return group.log().progress().stream()
        .filter(other -> other.silentMillis() <= maxSilence.toMillis());
  }

  /** Returns the members as this one sees them. Only the leader knows which of them respond. */
  public List<MemberStatus> members() {
    Membership membership = group.log().membership();
    Map<Long, MemberDisk> recent = disks.heartbeats().stream()
        .collect(Collectors.toMap(MemberDisk::getMemberId, Function.identity()));
    SortedSet<Long> ids = MemberAddresses.ids(membership);
    ids.addAll(recent.keySet());
    return ids.stream()
        .map(id -> status(id, role(id, membership), Optional.ofNullable(recent.get(id))))
        .toList();
  }

  private MemberStatus status(long id, Role role, Optional<MemberDisk> heartbeat) {
    boolean responds = role == Role.VOTER
        ? responsive().anyMatch(other -> other.replica().store() == id)
        : heartbeat.isPresent();
    return MemberStatus.newBuilder()
        .setMemberId(id)
        .setAddress(addresses.of(id).orElse(""))
        .setClientAddress(addresses.forClients(id, group.log().membership()).orElse(""))
        .setRole(role)
        .setDiverged(!responds && disks.hasDiverged(id))
        .setUp(responds && heartbeat.filter(MemberDisk::getJoining).isEmpty())
        .setFeatureLevel(heartbeat.map(MemberDisk::getFeatureLevel).orElse(0L))
        .build();
  }

  private Role role(long id, Membership membership) {
    ReplicaId replica = new ReplicaId(id, id);
    if (replica.equals(group.log().self())) {
      return Role.LEADER;
    } else if (membership.voters().contains(replica)) {
      return Role.VOTER;
    } else if (membership.learners().contains(replica)) {
      return Role.LEARNER;
    }
    return identity.get().knownVoters().contains(id) ? Role.REMOVED : Role.WAITING;
  }

  private static ChangeMemberResponse refused(PlacementError error) {
    return ChangeMemberResponse.newBuilder().setError(error).build();
  }
}
