package io.quorate.health;

import io.quorate.api.Internal;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.PlacementPlan;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStats;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides which servers vote in the PD group. {@code docs/protocols/servers.md} has the argument
 * for its safety. Without a plan it only removes the PDs of removed servers. Immutable.
 *
 * @hidden
 */
@Internal
public final class PlacementVoters {
  public static final int MAX_VOTERS = 7;

  /** A difference at one level of the location outweighs all differences at lower levels. */
  private static final double WIDER = 100;

  /** What becomes of a member of the group. */
  private enum Fate {
    STAYS,
    /** An operator has removed it, or its server continues with another directory. */
    GONE,
    /** Leaves even without a successor, as a member of etcd does. */
    REMOVED,
    DRAINED,
    /** May still return. */
    LOST
  }

  private final ListStoresResponse cluster;
  private final PlacementPlan plan;
  private final Stores stores;
  private final List<MemberStatus> voters;

  /** By the id of the PD member. A separate PD has none. */
  private final Map<Long, ServerMember> owners = new HashMap<>();

  private final int staying;
  private final boolean hasSeparate;

  /** The number of voters that the group is to have now. */
  private final int target;

  /** @param cluster as PD's leader lists it */
  public PlacementVoters(ListStoresResponse cluster) {
    this.cluster = cluster;
    plan = cluster.getPlacementPlan();
    stores = new Stores(cluster);
    voters = cluster.getPlacementMembersList().stream()
        .filter(ServerMembers::isVoter)
        .toList();
    Stream.concat(cluster.getServersList().stream(), ServerMembers.of(cluster).stream())
        .filter(server -> server.getPlacementId() != 0)
        .forEach(server -> owners.put(server.getPlacementId(), server));
    staying = (int) voters.stream().filter(pd -> fate(pd) == Fate.STAYS).count();
    hasSeparate = voters.stream().anyMatch(pd -> storeOf(pd) == 0 && fate(pd) == Fate.STAYS);
    target = findTarget();
  }

  /**
   * Returns the largest odd number that the size and the servers allow. An operator may have chosen
   * an even size, or manage separate PDs.
   */
  private int findTarget() {
    int size = plan.getSize();
    if (hasSeparate || !cluster.hasPlacementPlan()) {
      return size;
    }
    List<Long> usable =
        new ArrayList<>(candidates().map(ServerMember::getStoreId).toList());
    // A drain may never end, or be undone.
    voters.stream()
        .filter(pd -> fate(pd) == Fate.STAYS
            || (fate(pd) == Fate.DRAINED && stores.state(storeOf(pd)) == StoreState.DRAINING))
        .map(this::storeOf)
        .forEach(usable::add);
    if (plan.getSizeChosen() && size % 2 == 0 && usable.size() >= size) {
      return size;
    }
    // A single voter would have the only copy of the log, so a lost one that may return is better.
    long lost = voters.stream().filter(pd -> fate(pd) == Fate.LOST).count();
    int allowed = Math.max(withoutZoneMajority(usable, Math.min(size, usable.size())), (int)
        Math.min(3, usable.size() + lost));
    return odd(Math.max(1, Math.min(size, allowed)));
  }

  /** Returns the most voters of which no zone has a majority, if there are three zones. */
  private int withoutZoneMajority(List<Long> usable, int most) {
    Collection<Long> zones = usable.stream()
        .collect(Collectors.groupingBy(
            store -> cluster.getReplication().getLocationLabelsList().stream()
                .limit(1)
                .map(label -> stores.labels(store).getOrDefault(label, ""))
                .toList(),
            Collectors.counting()))
        .values();
    return zones.size() < 3
        ? most
        : IntStream.iterate(odd(most), count -> count > 0, count -> count - 2)
            .filter(count -> zones.stream()
                    .mapToLong(servers -> Math.min(servers, count / 2))
                    .sum()
                >= count)
            .findFirst()
            .orElse(most);
  }

  /** Returns the number of voters that the group is to have with its present servers. */
  public int target() {
    return target;
  }

  /** Returns the plan of a group that has none yet. */
  public static PlacementPlan firstPlan(List<MemberStatus> members) {
    int voters = (int) members.stream().filter(ServerMembers::isVoter).count();
    return PlacementPlan.newBuilder()
        .setSize(voters <= 2 ? voters : odd(voters))
        .build();
  }

  /** An even number of voters survives no more failures than one voter fewer. */
  private static int odd(int voters) {
    return voters - 1 + voters % 2;
  }

  private Fate fate(MemberStatus pd) {
    if (pd.getMemberId() == plan.getRemovedPlacement()) {
      return Fate.GONE;
    }
    ServerMember server = owners.get(pd.getMemberId());
    if (server == null) {
      boolean orphan = cluster.hasPlacementPlan()
          && !pd.getUp()
          && cluster.getServersList().stream()
              .filter(other -> other.getStoreId() != 0 && ServerMembers.isMember(other))
              .anyMatch(other -> ServerMembers.isAt(other, pd.getAddress()));
      return orphan ? Fate.GONE : Fate.STAYS;
    }
    StoreState state = stores.state(server.getStoreId());
    if (ServerMembers.isLeaving(server)) {
      return server.getRole() == Role.LEAVING ? Fate.REMOVED : Fate.GONE;
    } else if (!cluster.hasPlacementPlan() || isBeingReplaced(server)) {
      return Fate.STAYS;
    } else if (state == StoreState.DRAINING || state == StoreState.RETIRED) {
      return Fate.DRAINED;
    }
    return !pd.getUp() && stores.isLost(server.getStoreId()) ? Fate.LOST : Fate.STAYS;
  }

  /** A server with a new disk registers its store before itself, and should keep its vote. */
  private boolean isBeingReplaced(ServerMember server) {
    return stores.isGone(server.getStoreId())
        && stores.ids().stream()
            .anyMatch(other -> stores.isInService(other)
                && ServerMembers.isAt(server, stores.status(other).getStore().getPeerAddress()));
  }

  private boolean hasNewDisk(long store) {
    long member = ServerMembers.idOf(cluster, store);
    return cluster.getServersList().stream()
        .anyMatch(old -> old.getMemberId() == member
            && old.getRole() == Role.REPLACED
            && old.getPlacementId() != 0);
  }

  /** Returns the plan that must be recorded before an operator's new PD is promoted. */
  public PlacementPlan beforePromotion() {
    return plan.toBuilder()
        .setSize(Math.max(plan.getSize(), odd(voters.size() + 1)))
        .build();
  }

  /**
   * Returns the plan that must be recorded before an operator's removal of a PD. It names that PD,
   * or else the leader would choose a surplus voter by itself.
   */
  public PlacementPlan beforeRemoval(long id) {
    boolean shrinks = voters.size() <= plan.getSize()
        && voter(id).filter(pd -> fate(pd) != Fate.GONE).isPresent();
    return shrinks
        ? plan.toBuilder()
            .setSize(voters.size() - 1)
            .setSizeChosen(true)
            .setRemovedPlacement(id)
            .build()
        : plan;
  }

  /** Returns the members that leave the group now, without a successor. */
  public List<Long> removals() {
    boolean hasSuccessor = hasSuccessor();
    List<Long> leaving = cluster.getPlacementMembersList().stream()
        .filter(ServerMembers::isInGroup)
        .filter(pd -> switch (fate(pd)) {
          case STAYS -> false;
          case GONE -> true;
          case REMOVED -> !ServerMembers.isVoter(pd) || !isShort() || !hasSuccessor;
          case DRAINED, LOST -> !ServerMembers.isVoter(pd) || !isShort();
        })
        .map(MemberStatus::getMemberId)
        .toList();
    return leaving.isEmpty() ? surplus().map(MemberStatus::getMemberId).stream().toList() : leaving;
  }

  /** Returns the next voter to leave a group that is too large. A silent one goes first. */
  private Optional<MemberStatus> surplus() {
    if (!cluster.hasPlacementPlan() || hasSeparate || staying <= target) {
      return Optional.empty();
    }
    return voters.stream()
        .max(Comparator.comparing((MemberStatus pd) -> !pd.getUp())
            .thenComparingDouble(pd -> spread(voters.stream()
                .filter(other -> !other.equals(pd))
                .map(this::storeOf)
                .toList()))
            .thenComparing(pd -> pd.getRole() != MemberStatus.Role.LEADER)
            .thenComparingLong(this::storeOf));
  }

  /** Returns whether fewer voters stay than the group is meant to have. */
  private boolean isShort() {
    return staying < target;
  }

  /** Returns whether a server is invited, or could be. */
  public boolean hasSuccessor() {
    return cluster.hasPlacementPlan() && candidates().findAny().isPresent();
  }

  /**
   * Returns whether the PD of the store's server is in the group, and leaves it without waiting for
   * the retirement of the store.
   */
  public boolean handsOver(long store) {
    return placementOf(store)
        .filter(pd -> fate(pd) == Fate.REMOVED
            || fate(pd) == Fate.GONE
            || (fate(pd) != Fate.STAYS
                && (!ServerMembers.isVoter(pd) || !isShort() || hasSuccessor())))
        .isPresent();
  }

  /**
   * Returns whether the store's server has a voter that the group cannot do without, even when the
   * store is retired.
   */
  public boolean mustStay(long store) {
    return placementOf(store)
        .filter(ServerMembers::isVoter)
        .filter(pd ->
            fate(pd) == Fate.STAYS || (staying < (hasSeparate ? target : 1) && !hasSuccessor()))
        .filter(pd -> fate(pd) != Fate.REMOVED && fate(pd) != Fate.GONE)
        .isPresent();
  }

  /** Returns whether the PD of the store's server is in the group. */
  public boolean isInGroup(long store) {
    return placementOf(store).isPresent();
  }

  private Optional<MemberStatus> placementOf(long store) {
    return cluster.getPlacementMembersList().stream()
        .filter(pd -> ServerMembers.isInGroup(pd) && storeOf(pd) == store)
        .findFirst();
  }

  /**
   * Returns the plan with the invitation that should be open now.
   *
   * @param version of the table that will have this plan
   * @param overdue whether the invited server has had enough time, so that the next one has its
   *     turn
   */
  public PlacementPlan nextPlan(long version, boolean overdue) {
    int wanted = wantedSize();
    if (wanted > plan.getSize()) {
      return plan.toBuilder().setSize(wanted).build();
    }
    long store = invitee(overdue).map(ServerMember::getStoreId).orElse(0L);
    return store == plan.getInvitedStore()
        ? plan
        : plan.toBuilder()
            .setInvitedStore(store)
            .setInvitation(store == 0 ? 0 : version)
            .build();
  }

  /** Returns the size that gives a vote to the servers that have asked for one. */
  private int wantedSize() {
    int all = (int)
        Math.min(MAX_VOTERS, staying + candidates().filter(this::wantsVote).count());
    return !cluster.hasPlacementPlan() || all == staying ? 0 : hasSeparate ? all : odd(all);
  }

  /** In etcd, every server that lists itself votes. */
  private boolean wantsVote(ServerMember server) {
    return server.getAddsPlacement()
        || (!plan.getSizeChosen()
            && (server.getEntry() == ServerMember.Entry.LISTED
                || server.getEntry() == ServerMember.Entry.LISTED_EXISTING));
  }

  private Optional<ServerMember> invitee(boolean overdue) {
    if (!cluster.hasPlacementPlan()) {
      return Optional.empty();
    }
    long invited = plan.getInvitedStore();
    List<ServerMember> useful = candidates()
        .filter(server -> isShort() || displacedBy(server.getStoreId()).isPresent())
        .toList();
    boolean onlyWilling = hasSeparate && useful.stream().anyMatch(this::wantsVote);
    Stream<ServerMember> running = useful.stream()
        .filter(
            server -> stores.isRunning(server.getStoreId()) && (!onlyWilling || wantsVote(server)));
    Optional<ServerMember> current =
        useful.stream().filter(server -> server.getStoreId() == invited).findFirst();
    if (current.isPresent()) {
      return overdue
          ? running.min(Comparator.comparing((ServerMember next) -> next.getStoreId() <= invited)
              .thenComparingLong(ServerMember::getStoreId))
          : current;
    }
    // Its first heartbeat may be missing, and another server would take its vote meanwhile.
    Optional<ServerMember> renewed =
        useful.stream().filter(server -> hasNewDisk(server.getStoreId())).findFirst();
    return renewed.or(() -> running
        .map(server -> move(server.getStoreId(), displacedBy(server.getStoreId())))
        .max(Move.BEST)
        .flatMap(best -> useful.stream()
            .filter(server -> server.getStoreId() == best.store())
            .findFirst()));
  }

  /** Returns the stores whose servers are to vote while the group lacks a running voter. */
  Set<Long> awaitedStores() {
    int wanted = wantedSize();
    if (wanted > plan.getSize()) {
      return new PlacementVoters(cluster.toBuilder()
              .setPlacementPlan(plan.toBuilder().setSize(wanted))
              .build())
          .awaitedStores();
    }
    return isShort() && voters.stream().filter(MemberStatus::getUp).count() < target
        ? Stream.concat(
                invitee(/* overdue= */ false).stream(), candidates().filter(this::wantsVote))
            .map(ServerMember::getStoreId)
            .collect(Collectors.toSet())
        : Set.of();
  }

  /** Returns whether a server has yet to learn of its invitation, or of the removal of its PD. */
  boolean hasNewsFor(ServerMember server) {
    return server.getPlacementId() == 0
        ? server.getStoreId() != 0 && server.getStoreId() == plan.getInvitedStore()
        : placement(server)
            .filter(pd -> pd.getRole() == MemberStatus.Role.REMOVED)
            .isPresent();
  }

  /** Returns the store of the server whose offer has this PD, if its invitation is still open. */
  public Optional<Long> invitedStore(long placementId, long invitation) {
    return Optional.ofNullable(owners.get(placementId))
        .map(ServerMember::getStoreId)
        .filter(store -> invitation == plan.getInvitation() && store == plan.getInvitedStore())
        .filter(store -> invitee(/* overdue= */ false)
            .filter(server -> server.getStoreId() == store)
            .isPresent());
  }

  /** Returns the voter that leaves when the PD of this store's server is promoted. */
  public Optional<MemberStatus> displacedBy(long store) {
    List<MemberStatus> leaving =
        voters.stream().filter(pd -> fate(pd) != Fate.STAYS).toList();
    List<MemberStatus> silent = leaving.stream().filter(pd -> !pd.getUp()).toList();
    if (isShort()) {
      // A silent voter goes first: a further voter would raise the majority.
      return bestOf(store, !silent.isEmpty() || voters.size() < target ? silent : leaving)
          .flatMap(Move::displaced);
    }
    boolean healthy = leaving.isEmpty()
        && staying == target
        && voters.stream().allMatch(pd -> pd.getUp() && storeOf(pd) != 0);
    return healthy && cluster.getReplication().getLocationLabelsCount() > 0
        ? bestOf(store, voters)
            .filter(move ->
                move.spread() > spread(voters.stream().map(this::storeOf).toList()))
            .flatMap(Move::displaced)
        : Optional.empty();
  }

  /**
   * A promotion.
   *
   * @param spread of the voters afterwards
   * @param distance from the displaced voter. The nearest one keeps a PD in the preferred zone
   */
  private record Move(
      long store, Optional<MemberStatus> displaced, double spread, double distance) {
    static final Comparator<Move> BEST = Comparator.comparingDouble(Move::spread)
        .thenComparingDouble(move -> -move.distance())
        .thenComparing(move -> move.displaced()
            .filter(pd -> pd.getRole() == MemberStatus.Role.LEADER)
            .isEmpty())
        .thenComparingLong(Move::store);
  }

  private Optional<Move> bestOf(long store, List<MemberStatus> displaceable) {
    return displaceable.stream().map(pd -> move(store, Optional.of(pd))).max(Move.BEST);
  }

  private Move move(long store, Optional<MemberStatus> displaced) {
    List<Long> after = new ArrayList<>(List.of(store));
    voters.stream()
        .filter(pd -> fate(pd) == Fate.STAYS && !displaced.equals(Optional.of(pd)))
        .map(this::storeOf)
        .forEach(after::add);
    return new Move(
        store,
        displaced,
        spread(after),
        displaced.map(pd -> distance(store, storeOf(pd))).orElse(0.0));
  }

  private double spread(List<Long> all) {
    return all.stream()
        .mapToDouble(
            one -> all.stream().mapToDouble(other -> distance(one, other)).sum())
        .sum();
  }

  private double distance(long one, long other) {
    List<String> labels = cluster.getReplication().getLocationLabelsList();
    for (int level = 0; level < labels.size(); level++) {
      String label = labels.get(level);
      if (!stores
          .labels(one)
          .getOrDefault(label, "")
          .equals(stores.labels(other).getOrDefault(label, ""))) {
        return Math.pow(WIDER, labels.size() - 1 - level);
      }
    }
    return 0;
  }

  /** Returns the servers without a PD, and the invited one until it votes. */
  private Stream<ServerMember> candidates() {
    return available()
        .filter(server -> server.getPlacementId() == 0
            || (server.getStoreId() == plan.getInvitedStore()
                && voter(server.getPlacementId()).isEmpty()));
  }

  private Optional<MemberStatus> placement(ServerMember server) {
    return cluster.getPlacementMembersList().stream()
        .filter(pd -> pd.getMemberId() == server.getPlacementId())
        .findFirst();
  }

  /** A store that has not reported to a new leader yet is still UP, and so counts. */
  private Stream<ServerMember> available() {
    return cluster.getServersList().stream()
        .filter(server -> server.getRole() == Role.VOTER)
        .filter(server -> {
          long store = server.getStoreId();
          StoreStats stats = stores.status(store).getStats();
          return !stores.isGone(store)
              && stores.state(store) == StoreState.UP
              && !stats.getUnreachable()
              && !stats.getDiskStalled()
              && !stats.getOutOfSpace();
        });
  }

  private Optional<MemberStatus> voter(long id) {
    return voters.stream().filter(pd -> pd.getMemberId() == id).findFirst();
  }

  /** Returns 0 for a separate PD. */
  private long storeOf(MemberStatus pd) {
    return owners
        .getOrDefault(pd.getMemberId(), ServerMember.getDefaultInstance())
        .getStoreId();
  }

  /**
   * Returns the number of voters that the group should have. Unless an operator has decided
   * otherwise, servers are meant to have as many PDs as a region has replicas.
   */
  int intendedSize() {
    int size = cluster.hasPlacementPlan() ? plan.getSize() : voters.size();
    if (plan.getSizeChosen() || voters.stream().anyMatch(pd -> storeOf(pd) == 0)) {
      return size;
    }
    long servers = cluster.getServersList().stream()
        .filter(server -> server.getRole() == Role.VOTER && !stores.isGone(server.getStoreId()))
        .count();
    return Math.max(size, odd((int) Math.min(servers, cluster.getReplication().getMaxReplicas())));
  }
}
