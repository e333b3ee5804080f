package io.quorate.placement.node.member;

import io.quorate.api.Internal;
import io.quorate.failure.Advice;
import io.quorate.model.NotAdmitted;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Entry;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.ServerRun;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server may take part in the cluster. It is refused unless the cluster has a
 * record of it, expects it at its address, or it asks to join. Pure.
 *
 * <p>PD's leader applies {@link #refusal} before it registers a store or a server. A PD member
 * votes before any leader exists, so servers that start also apply {@link #contradiction} to the
 * tables of each other.
 *
 * @param records of the servers
 * @hidden
 */
@Internal
public record AdmissionRule(List<ServerMember> records) {
  /** Why a server is refused. */
  public enum Refusal {
    REMOVED(
        "the member has been permanently removed from the cluster. To add the machine again, run 'etcdctl member add'. "
            + Advice.NEW_DIRECTORY),
    REPLACED(
        "another data directory has replaced this one. Start the server with that directory. If regions have no leader without this one, start it at another peer URL. "
            + Advice.NEW_DIRECTORY),
    OLDER_COPY(
        "this data directory is a copy, and the member has run on since it was made. Start the server with its current directory. If most servers have only copies, stop all, and see 'quorate recover volumes'. "
            + Advice.NEW_DIRECTORY),
    LEFT_OUT("the cluster was restored from its other volumes without this one. "
        + Advice.NEW_DIRECTORY),
    OTHER_EPOCH(
        "this data directory belongs to another cluster epoch than the running servers: only one of them took part in a restore of the volumes. "
            + Advice.NEW_DIRECTORY),
    RUNNING_TWICE(
        "another process runs this member with a copy of its data directory. To add a server, run 'etcdctl member add', and give it a new --data-dir"),
    MIXED_DIRECTORY(
        "server/, store/ and the PD's directory do not belong to one member. Put the right ones together again. "
            + Advice.NEW_DIRECTORY),
    OTHER_CLUSTER(
        "the servers at the addresses of this member's cluster belong to another cluster. Check that the right disk is mounted"),
    OTHER_TOKEN(
        "--initial-cluster-token is not that of the cluster at these addresses. Correct --initial-cluster, or the token"),
    ADDRESS_TAKEN(
        "another member has this peer URL. Check --name and --initial-advertise-peer-urls, or run 'etcdctl member remove' first"),
    NOT_EXPECTED(
        "the cluster at these addresses does not expect this server. Run 'etcdctl member add' first, or use --join, and give it a new --data-dir");

    private final String message;

    Refusal(String message) {
      this.message = message;
    }

    /** Returns the cause and the solution in one line. */
    public String message() {
      return message;
    }

    public NotAdmitted notAdmitted() {
      return new NotAdmitted(this == REMOVED, message);
    }
  }

  public AdmissionRule {
    records = List.copyOf(records);
  }

  /**
   * Returns why the server must not start; empty if it is admitted.
   *
   * @param cluster as PD's leader lists it
   */
  public static Optional<Refusal> refusal(ListStoresResponse cluster, ServerMember claim) {
    AdmissionRule rule = new AdmissionRule(cluster.getServersList());
    Optional<ServerMember> own = rule.recordOf(claim);
    if (own.isPresent()) {
      return rule.contradiction(claim).or(() -> refusalOfMember(cluster, own.get(), claim));
    } else if (hasRegisteredStore(cluster, claim)) {
      // Its store was admitted a moment ago, or before PD had records of servers.
      return Optional.empty();
    } else if (claim.getStoreId() != 0 || claim.getGeneration() != 0) {
      return Optional.of(Refusal.NOT_EXPECTED);
    }
    return rule.refusalOfNewDirectory(cluster, claim);
  }

  /**
   * Returns the refusal of a server that has missed a restore of volumes, or has alone taken part
   * in one.
   *
   * @param leader {@link ServerMember#getRestoreEpoch} of PD's leader, if it has one
   */
  public static Optional<Refusal> refusalOfEpoch(OptionalLong leader, ServerMember claim) {
    long own = claim.getRestoreEpoch();
    return claim.hasRestoreEpoch() && leader.orElse(own) != own
        ? Optional.of(Refusal.OTHER_EPOCH)
        : Optional.empty();
  }

  /**
   * Returns why the records rule out a directory that has been a member. The records may be
   * outdated: no later ones admit it again.
   */
  public Optional<Refusal> contradiction(ServerMember claim) {
    return recordOf(claim).flatMap(own -> Optional.ofNullable(contradiction(own, claim)));
  }

  private @Nullable Refusal contradiction(ServerMember own, ServerMember claim) {
    if (hasEnded(own, claim)) {
      return hasSuccessor(own) ? Refusal.REPLACED : Refusal.REMOVED;
    } else if (differ(own.getIncarnation(), claim.getIncarnation())
        || active()
            .anyMatch(
                other -> !other.equals(own) && other.getIncarnation() == claim.getIncarnation())) {
      return Refusal.MIXED_DIRECTORY;
    }
    boolean current = claim.getGeneration() > own.getGeneration()
        || (claim.getGeneration() == own.getGeneration()
            && claim.getGenerationNonce() == own.getGenerationNonce());
    return current && !areForked(own, claim) ? null : Refusal.OLDER_COPY;
  }

  /**
   * Returns whether two claims or records come from different copies of one directory, which have
   * both run since they were copied. Runs that one of them no longer lists prove nothing.
   */
  public static boolean areForked(ServerMember one, ServerMember other) {
    if (one.getIncarnation() != other.getIncarnation()) {
      return false;
    }
    long generation = Math.min(one.getGeneration(), other.getGeneration());
    return differ(runAt(one, generation), runAt(other, generation));
  }

  private static long runAt(ServerMember server, long generation) {
    return server.getRunsList().stream()
        .filter(run -> run.getFirstGeneration() <= generation)
        .mapToLong(ServerRun::getNonce)
        .reduce(0, (earlier, later) -> later);
  }

  /** A leaving store may hold the only copy of some data, so it may run until that has moved. */
  private boolean hasEnded(ServerMember own, ServerMember claim) {
    return switch (own.getRole()) {
      case VOTER, LEARNER -> false;
      case LEAVING -> !hasStoreOf(own, claim);
      case REPLACED ->
        !hasStoreOf(own, claim)
            || active()
                .anyMatch(other -> ServerChangeRule.sharesAddress(other, claim)
                    || (other.getPlacementId() != 0
                        && other.getPlacementId() == claim.getPlacementId()));
      case REMOVED, UNRECOGNIZED -> true;
    };
  }

  private static Optional<Refusal> refusalOfMember(
      ListStoresResponse cluster, ServerMember own, ServerMember claim) {
    if (own.getPlacementId() == claim.getPlacementId()
        && differ(own.getPlacementIncarnation(), claim.getPlacementIncarnation())) {
      return Optional.of(Refusal.MIXED_DIRECTORY);
    }
    boolean taken = ServerMembers.of(cluster).stream()
        .filter(cluster.getServersList()::contains)
        .anyMatch(other -> other.getMemberId() != own.getMemberId()
            && ServerChangeRule.sharesAddress(other, claim));
    return taken ? Optional.of(Refusal.ADDRESS_TAKEN) : Optional.empty();
  }

  private Optional<Refusal> refusalOfNewDirectory(ListStoresResponse cluster, ServerMember claim) {
    Optional<ServerMember> expected = memberAt(claim)
        .or(() -> ServerMembers.of(cluster).stream()
            .filter(member -> isActive(member) && ServerChangeRule.sharesAddress(member, claim))
            .findFirst());
    boolean added = expected.filter(member -> member.getStoreId() == 0).isPresent();
    // As in etcd, the token means nothing to a server that starts with the variables of 'member
    // add'.
    if (!acceptsToken(claim) && !(added && claim.getEntry() == Entry.LISTED_EXISTING)) {
      return Optional.of(Refusal.OTHER_TOKEN);
    } else if (expected.isPresent()) {
      return added
              || claim.getEntry() == Entry.JOIN
              || ServerMembers.hasNameOf(expected.get(), claim)
          ? Optional.empty()
          : Optional.of(Refusal.ADDRESS_TAKEN);
    } else if (wasRemoved(claim)) {
      return Optional.of(Refusal.REMOVED);
    }
    boolean requestsJoin = claim.getEntry() == Entry.JOIN || claim.getEntry() == Entry.UNLISTED;
    return requestsJoin || isFounder(cluster, claim)
        ? Optional.empty()
        : Optional.of(Refusal.NOT_EXPECTED);
  }

  /** Returns whether the server names no token, or that of a member. */
  public boolean acceptsToken(ServerMember claim) {
    Set<Long> tokens = tokens().collect(Collectors.toSet());
    return claim.getToken() == 0 || tokens.isEmpty() || tokens.contains(claim.getToken());
  }

  Stream<Long> tokens() {
    return active().map(ServerMember::getToken).filter(token -> token != 0);
  }

  /**
   * A supervisor repeats the command line of a removed server, so only a changed one is a request
   * to join.
   */
  private boolean wasRemoved(ServerMember claim) {
    return records.stream()
        .filter(old ->
            !isActive(old) && !hasSuccessor(old) && ServerChangeRule.sharesAddress(old, claim))
        .anyMatch(old -> old.getRole() == Role.LEAVING
            || claim.getEntry() == Entry.LISTED
            || claim.getEntry() == Entry.LISTED_EXISTING
            || (ServerMembers.hasNameOf(old, claim)
                && (claim.getEntry() == Entry.UNLISTED || old.getEntry() == Entry.JOIN)));
  }

  /**
   * The PD group begins with all servers that have created the cluster, before any of them has a
   * store.
   */
  private boolean isFounder(ListStoresResponse cluster, ServerMember claim) {
    return cluster.getPlacementMembersList().stream()
        .filter(ServerMembers::isInGroup)
        .filter(
            pd -> records.stream().noneMatch(server -> server.getPlacementId() == pd.getMemberId()))
        .anyMatch(pd -> pd.getMemberId() == claim.getPlacementId()
            || ServerMembers.isAt(claim, pd.getAddress()));
  }

  private static boolean hasRegisteredStore(ListStoresResponse cluster, ServerMember claim) {
    return cluster.getStoresList().stream()
        .map(StoreStatus::getStore)
        .anyMatch(store -> store.getState() != StoreState.RETIRED
            && store.getIncarnation() == claim.getStoreIncarnation());
  }

  /** Returns the record of the server's store, or else of its directory. */
  Optional<ServerMember> recordOf(ServerMember claim) {
    return records.stream()
        .filter(server -> hasStoreOf(server, claim))
        .findFirst()
        .or(() -> records.stream()
            .filter(server ->
                server.getIncarnation() != 0 && server.getIncarnation() == claim.getIncarnation())
            .findFirst());
  }

  /** Returns the voter or learner that has the peer address of the server. */
  public Optional<ServerMember> memberAt(ServerMember claim) {
    return active()
        .filter(member -> ServerChangeRule.sharesAddress(member, claim))
        .reduce((first, last) -> last);
  }

  /** Returns whether a voter or a learner has this PD member. */
  public boolean hasPlacement(long id) {
    return id != 0 && active().anyMatch(member -> member.getPlacementId() == id);
  }

  /** A store writes its id after its registration, and older versions record no incarnation. */
  private static boolean hasStoreOf(ServerMember server, ServerMember claim) {
    return server.getStoreIncarnation() != 0
        ? server.getStoreIncarnation() == claim.getStoreIncarnation()
        : server.getStoreId() != 0 && server.getStoreId() == claim.getStoreId();
  }

  private boolean hasSuccessor(ServerMember old) {
    return active().anyMatch(member -> member.getMemberId() == old.getMemberId());
  }

  private Stream<ServerMember> active() {
    return records.stream().filter(AdmissionRule::isActive);
  }

  static boolean isActive(ServerMember server) {
    return server.getRole() == Role.VOTER || server.getRole() == Role.LEARNER;
  }

  private static boolean differ(long recorded, long claimed) {
    return recorded != 0 && claimed != 0 && recorded != claimed;
  }
}
