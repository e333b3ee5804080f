package io.quorate.placement.node.member;

import io.quorate.api.Internal;
import io.quorate.health.ClusterHealth;
import io.quorate.health.PlacementVoters;
import io.quorate.model.HostPort;
import io.quorate.model.ServerMembers;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.ChangeServerResponse.Refusal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides the changes of etcd's member API, with etcd's refusals
 * (server/etcdserver/api/membership/cluster.go). Pure.
 *
 * @param cluster as PD's leader lists it, with the recorded servers
 * @hidden
 */
@Internal
public record ServerChangeRule(ListStoresResponse cluster) {
  private static final int UNSTARTED_MAX = 16;
  private static final int URLS_MAX = 8;

  /** A removed server learns its removal from the table. */
  private static final int REMOVED_KEPT = 64;

  private static final Pattern URL = Pattern.compile("https?://([^/?#@\\s]{1,260}:[1-9]\\d*)");

  /**
   * The result of a request.
   *
   * @param servers must be recorded before the response is sent, unless they are unchanged
   */
  public record Decision(ChangeServerResponse response, List<ServerMember> servers) {}

  public Decision add(ServerMember wanted) {
    Optional<ServerMember> retried = find(wanted.getMemberId());
    if (retried.isPresent()) {
      return done(retried.get(), recorded());
    }
    boolean learner = wanted.getRole() == Role.LEARNER;
    Refusal refusal = urlRefusal(wanted);
    if (refusal != Refusal.NONE) {
      return refuse(refusal, "");
    } else if (members().stream().noneMatch(this::isServer)) {
      return refuseStore();
    } else if (learner && members().stream().anyMatch(other -> other.getRole() == Role.LEARNER)) {
      return refuse(Refusal.TOO_MANY_LEARNERS, "");
    } else if (members().stream().filter(other -> other.getStoreId() == 0).count()
        >= UNSTARTED_MAX) {
      return refuse(Refusal.NOT_ENOUGH_STARTED, "");
    }
    return put(ServerMember.newBuilder()
        .setMemberId(wanted.getMemberId())
        .addAllPeerUrls(wanted.getPeerUrlsList())
        .setRole(learner ? Role.LEARNER : Role.VOTER)
        .build());
  }

  public Decision update(ServerMember wanted) {
    return withServer(wanted.getMemberId(), member -> {
      Refusal refusal = urlRefusal(wanted);
      return refusal != Refusal.NONE
          ? refuse(refusal, "")
          : put(member.toBuilder()
              .clearPeerUrls()
              .addAllPeerUrls(wanted.getPeerUrlsList())
              .build());
    });
  }

  Decision promote(long id, ClusterHealth health) {
    return withServer(id, member -> {
      if (member.getRole() != Role.LEARNER) {
        return refuse(Refusal.NOT_LEARNER, "");
      }
      boolean hasCopies = health.isReliable(member.getStoreId())
          && health.missingReplicas(member.getStoreId()) == 0
          && (member.getPlacementId() == 0
              || placementOf(member).filter(MemberStatus::getUp).isPresent());
      return hasCopies
          ? put(member.toBuilder().setRole(Role.VOTER).build())
          : refuse(Refusal.LEARNER_NOT_READY, "");
    });
  }

  /**
   * A server that has started stays listed until no Raft group counts on it. A repeated request
   * then no longer finds it.
   */
  public Decision remove(long id, Supplier<ClusterHealth> health) {
    return withServer(id, member -> {
      if (member.getRole() == Role.LEAVING) {
        return pending(member, recorded());
      } else if (member.getStoreId() == 0) {
        return done(member, without(member));
      } else if (members().stream()
          .noneMatch(other -> other.getMemberId() != id
              && other.getRole() == Role.VOTER
              && other.getStoreId() != 0)) {
        return refuse(Refusal.NOT_ENOUGH_STARTED, "it is the only voter");
      }
      // The only voter of the PD group stays until its successor votes.
      boolean replaceable = cluster.getPlacementMembersList().stream()
                  .filter(ServerMembers::isVoter)
                  .count()
              == 1
          && new PlacementVoters(cluster).hasSuccessor();
      String unsafe = health
          .get()
          .majorities()
          .removalRefusal(replaceable ? member.toBuilder().clearPlacementId().build() : member);
      ServerMember leaving = member.toBuilder().setRole(Role.LEAVING).build();
      return unsafe.isEmpty() ? pending(leaving, with(leaving)) : refuse(Refusal.UNHEALTHY, unsafe);
    });
  }

  Decision moveLeader(long id) {
    return find(id)
        .filter(member -> member.getRole() == Role.VOTER)
        .flatMap(member -> placementOf(member)
            .filter(pd -> ServerMembers.isVoter(pd) && pd.getUp())
            .map(pd -> pd.getRole() == MemberStatus.Role.LEADER
                ? done(member, recorded())
                : pending(member, recorded())))
        .orElseGet(() -> refuse(Refusal.BAD_TRANSFEREE, ""));
  }

  /**
   * Records a running server that {@link AdmissionRule} admits. A new store continues the member
   * that has its directory or its peer address, or else is a new member with the store's id.
   *
   * @param started whether the server has just started, so that its peer URL replaces an updated
   *     one
   */
  public Decision register(ServerMember self, boolean started) {
    return AdmissionRule.refusal(cluster, self)
        // A running server keeps its address after an update of its URLs.
        .filter(cause -> started || cause != AdmissionRule.Refusal.ADDRESS_TAKEN)
        .map(this::notAdmitted)
        .orElseGet(() -> recordAdmitted(self, started));
  }

  /** The part of {@link #register} that follows the admission. */
  public Decision recordAdmitted(ServerMember self, boolean started) {
    Optional<ServerMember> known = recorded().stream()
        .filter(server -> server.getStoreId() == self.getStoreId())
        .findFirst();
    if (known.isEmpty()) {
      return registerNewStore(self);
    }
    ServerMember before = known.get();
    if (before.getRole() == Role.REPLACED || before.getRole() == Role.REMOVED) {
      return done(before, recorded());
    }
    ServerMember.Builder now = self.toBuilder()
        .setMemberId(before.getMemberId())
        .setRole(before.getRole())
        .setStoreRetired(before.getStoreRetired());
    if (before.getToken() != 0) {
      // As in etcd, the token of a later start means nothing.
      now.setToken(before.getToken());
    }
    if (!started) {
      now.clearPeerUrls().addAllPeerUrls(before.getPeerUrlsList());
    }
    return put(now.build());
  }

  /**
   * Like {@link #register}, for a server that runs. It may have run through a restore of the
   * others.
   *
   * @param restoreEpoch that of the leader
   */
  public Decision refresh(ServerMember self, OptionalLong restoreEpoch) {
    return AdmissionRule.refusalOfEpoch(restoreEpoch, self)
        .map(this::notAdmitted)
        .orElseGet(() -> register(self, /* started= */ false));
  }

  private Decision notAdmitted(AdmissionRule.Refusal cause) {
    return new Decision(cause.notAdmitted().toResponse(), recorded());
  }

  private Decision registerNewStore(ServerMember claim) {
    AdmissionRule admission = new AdmissionRule(recorded());
    ServerMember self = claim.toBuilder()
        .setToken(admission.tokens().findFirst().orElse(claim.getToken()))
        .build();
    List<ServerMember> listed = members();
    Optional<ServerMember> found = admission
        .recordOf(self)
        .or(() -> recorded().stream()
            .filter(server -> AdmissionRule.isActive(server) && sharesAddress(server, self))
            .max(Comparator.comparing(listed::contains)));
    if (found.isEmpty()) {
      return put(
          self.toBuilder().setMemberId(self.getStoreId()).setRole(Role.VOTER).build());
    }
    ServerMember before = found.get();
    List<ServerMember> next = without(before);
    if (before.getStoreId() != 0) {
      boolean samePlacement = before.getPlacementId() == self.getPlacementId();
      next.add(before.toBuilder()
          .setRole(Role.REPLACED)
          .setPlacementId(samePlacement ? 0 : before.getPlacementId())
          .setIncarnation(
              before.getIncarnation() == self.getIncarnation() ? 0 : before.getIncarnation())
          .build());
    }
    ServerMember now = self.toBuilder()
        .setMemberId(before.getMemberId())
        .setRole(before.getRole())
        .build();
    next.add(now);
    return done(now, next);
  }

  /**
   * Returns the table in which the leaving servers that have no store and no PD any more are
   * removed, and the drained ones are marked.
   */
  public List<ServerMember> withFinishedRemovals() {
    List<ServerMember> next = new ArrayList<>(recorded());
    for (ServerMember server : recorded()) {
      if (ServerMembers.isLeaving(server)
          && placementOf(server).isEmpty()
          && storeOf(server)
              .filter(store -> store.getState() != StoreState.RETIRED)
              .isEmpty()) {
        next.remove(server);
        next.add(server.toBuilder().setRole(Role.REMOVED).build());
      } else if (AdmissionRule.isActive(server)) {
        storeOf(server)
            .map(store -> withoutLostVote(ServerMembers.withStore(server, store), store))
            .ifPresent(marked -> next.set(next.indexOf(server), marked));
      }
    }
    List<ServerMember> removed =
        next.stream().filter(server -> server.getRole() == Role.REMOVED).toList();
    next.removeAll(removed.subList(0, Math.max(0, removed.size() - REMOVED_KEPT)));
    return next;
  }

  /** A lost or drained server may never report that it has stopped its PD. */
  private ServerMember withoutLostVote(ServerMember server, StoreDescriptor store) {
    return (server.getStoreRetired() || store.getState() == StoreState.DOWN)
            && placementOf(server).isEmpty()
        ? server.toBuilder().clearPlacementId().clearPlacementIncarnation().build()
        : server;
  }

  /** Returns why the PD group cannot have this size; empty if it can. */
  String resizeRefusal(int size) {
    if (!cluster.hasPlacementPlan()) {
      return "only a cluster of servers keeps the size of its PD group: use 'quorate pd add'";
    } else if (size < 1 || size > PlacementVoters.MAX_VOTERS || size % 2 == 0) {
      return "the size of the PD group must be 1, 3, 5 or 7, not " + size;
    }
    return "";
  }

  /** Returns the server's PD member, if it is in the group. */
  Optional<MemberStatus> placementOf(ServerMember server) {
    return cluster.getPlacementMembersList().stream()
        .filter(pd -> pd.getMemberId() == server.getPlacementId() && ServerMembers.isInGroup(pd))
        .findFirst();
  }

  private Optional<StoreDescriptor> storeOf(ServerMember server) {
    return cluster.getStoresList().stream()
        .map(StoreStatus::getStore)
        .filter(store -> store.getStoreId() == server.getStoreId())
        .findFirst();
  }

  private boolean isServer(ServerMember member) {
    return storeOf(member)
        .map(store -> store.containsLabels(ServerMembers.LABEL))
        .orElse(true);
  }

  private Decision withServer(long id, Function<ServerMember, Decision> change) {
    return find(id)
        .map(member -> isServer(member) ? change.apply(member) : refuseStore())
        .orElseGet(() -> refuse(Refusal.NOT_FOUND, ""));
  }

  private Refusal urlRefusal(ServerMember wanted) {
    int count = wanted.getPeerUrlsCount();
    if (count == 0 || count > URLS_MAX || addresses(wanted).size() < count) {
      return Refusal.INVALID_URLS;
    }
    return members().stream()
            .anyMatch(other ->
                other.getMemberId() != wanted.getMemberId() && sharesAddress(other, wanted))
        ? Refusal.URL_EXISTS
        : Refusal.NONE;
  }

  static boolean sharesAddress(ServerMember one, ServerMember other) {
    return !Collections.disjoint(addresses(one), addresses(other));
  }

  /** Omits invalid URLs. */
  private static List<HostPort> addresses(ServerMember member) {
    return member.getPeerUrlsList().stream()
        .flatMap(url -> address(url).stream())
        .toList();
  }

  private static Optional<HostPort> address(String url) {
    Matcher parts = URL.matcher(url);
    try {
      return parts.matches() ? Optional.of(HostPort.parse(parts.group(1))) : Optional.empty();
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }

  private List<ServerMember> recorded() {
    return cluster.getServersList();
  }

  private List<ServerMember> members() {
    return ServerMembers.of(cluster);
  }

  private Optional<ServerMember> find(long id) {
    return members().stream().filter(member -> member.getMemberId() == id).findFirst();
  }

  private static boolean isSameEntry(ServerMember one, ServerMember other) {
    return one.getMemberId() == other.getMemberId() && one.getStoreId() == other.getStoreId();
  }

  private List<ServerMember> without(ServerMember member) {
    List<ServerMember> next = new ArrayList<>(recorded());
    next.removeIf(server -> isSameEntry(server, member));
    return next;
  }

  private List<ServerMember> with(ServerMember member) {
    List<ServerMember> next = new ArrayList<>(recorded());
    next.replaceAll(server -> isSameEntry(server, member) ? member : server);
    if (!next.contains(member)) {
      next.add(member);
    }
    return next;
  }

  private Decision put(ServerMember member) {
    return done(member, with(member));
  }

  private static Decision done(ServerMember member, List<ServerMember> servers) {
    return new Decision(
        ChangeServerResponse.newBuilder().setMember(member).setDone(true).build(), servers);
  }

  private static Decision pending(ServerMember member, List<ServerMember> servers) {
    return new Decision(ChangeServerResponse.newBuilder().setMember(member).build(), servers);
  }

  private Decision refuseStore() {
    return refuse(
        Refusal.UNSUPPORTED,
        "members are stores; start a store with --pd to add one, use 'quorate store drain' to remove one");
  }

  Decision accept() {
    return new Decision(ChangeServerResponse.newBuilder().setDone(true).build(), recorded());
  }

  Decision refuse(Refusal refusal, String reason) {
    return new Decision(
        ChangeServerResponse.newBuilder().setRefusal(refusal).setReason(reason).build(),
        recorded());
  }
}
