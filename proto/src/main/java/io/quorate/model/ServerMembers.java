package io.quorate.model;

import io.quorate.api.Internal;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.MemberStatus;
import io.quorate.proto.ServerMember;
import io.quorate.proto.ServerMember.Role;
import io.quorate.proto.StoreDescriptor;
import io.quorate.proto.StoreState;
import io.quorate.proto.StoreStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the members of etcd's API. A member is a server that PD has recorded, or else a store.
 * Pure.
 *
 * @hidden
 */
@Internal
public final class ServerMembers {
  /**
   * Label of a store that runs in a server, with the server's name. Such a store also serves the
   * SDK on its peer port.
   */
  public static final String LABEL = "quorate-server";

  /** etcd's name of a member without {@code --name}. */
  public static final String DEFAULT_NAME = "default";

  private ServerMembers() {}

  /**
   * Same as {@link #of(ListStoresResponse, String)}, for callers that do not need the schemes of
   * the URLs.
   */
  public static List<ServerMember> of(ListStoresResponse cluster) {
    return of(cluster, "http");
  }

  /**
   * Returns the members, those with a store first.
   *
   * @param scheme of the URLs that PD has not recorded
   */
  public static List<ServerMember> of(ListStoresResponse cluster, String scheme) {
    Map<Long, ServerMember> recorded = new HashMap<>();
    cluster.getServersList().forEach(server -> recorded.put(server.getStoreId(), server));
    List<ServerMember> members = new ArrayList<>();
    for (StoreStatus status : cluster.getStoresList()) {
      StoreDescriptor store = status.getStore();
      boolean gone =
          store.getState() == StoreState.RETIRED || LostAddress.isLost(store.getPeerAddress());
      ServerMember server = recorded.get(store.getStoreId());
      if (server == null && !gone && !continuesMember(store, cluster)) {
        members.add(unrecorded(store, cluster.getPlacementMembersList(), scheme));
      } else if (server != null && isMember(withStore(server, store))) {
        members.add(server);
      }
    }
    cluster.getServersList().stream()
        .filter(server -> server.getStoreId() == 0)
        .forEach(members::add);
    return members;
  }

  /**
   * A server registers its new store before itself. Meanwhile that store is no second member at the
   * same address.
   */
  private static boolean continuesMember(StoreDescriptor store, ListStoresResponse cluster) {
    return store.containsLabels(LABEL)
        && cluster.getServersList().stream()
            .filter(server -> server.getRole() == Role.VOTER || server.getRole() == Role.LEARNER)
            .anyMatch(server -> isAt(server, store.getPeerAddress()));
  }

  /** Returns the name of a new server that joins without one: its host, or its whole address. */
  public static String nameByAddress(ServerMember server) {
    String address = server.getPeerUrls(0).replaceFirst("^\\w+://", "");
    return address.replaceFirst(":2380$", "").replaceAll("[\\[\\]]", "").replace(':', '-');
  }

  /** Returns whether a new directory has the name of a record. Older ones were named alike. */
  public static boolean hasNameOf(ServerMember record, ServerMember claim) {
    return record.getName().equals(claim.getName())
        || (record.getName().equals(DEFAULT_NAME) && claim.getName().equals(nameByAddress(claim)));
  }

  /** Returns whether one of the server's peer URLs has this host and port. */
  public static boolean isAt(ServerMember server, String peerAddress) {
    return server.getPeerUrlsList().stream().anyMatch(url -> url.endsWith("://" + peerAddress));
  }

  /**
   * Returns whether the record is that of a member. A server whose store was drained stays one
   * while it has a PD.
   */
  public static boolean isMember(ServerMember server) {
    return switch (server.getRole()) {
      case VOTER, LEARNER -> !server.getStoreRetired() || server.getPlacementId() != 0;
      case LEAVING -> true;
      case REPLACED, REMOVED, UNRECOGNIZED -> false;
    };
  }

  /** Returns the record with the state of its store, which servers cannot list before a leader. */
  public static ServerMember withStore(ServerMember server, StoreDescriptor store) {
    return server.toBuilder()
        .setStoreRetired(store.getState() == StoreState.RETIRED)
        .build();
  }

  private static ServerMember unrecorded(
      StoreDescriptor store, List<MemberStatus> placement, String scheme) {
    return ServerMember.newBuilder()
        .setMemberId(store.getStoreId())
        .setName(store.getLabelsOrDefault(LABEL, "store-" + store.getStoreId()))
        .addPeerUrls(scheme + "://" + store.getPeerAddress())
        .addClientUrls(scheme + "://" + store.getClientAddress())
        .setStoreId(store.getStoreId())
        .setPlacementId(placement.stream()
            .filter(
                member -> isInGroup(member) && member.getAddress().equals(store.getPeerAddress()))
            .mapToLong(MemberStatus::getMemberId)
            .max()
            .orElse(0))
        .build();
  }

  /** Returns the id of the member that has the store, or the id of the store if there is none. */
  public static long idOf(ListStoresResponse cluster, long store) {
    return cluster.getServersList().stream()
        .filter(server -> server.getStoreId() == store)
        .mapToLong(ServerMember::getMemberId)
        .findFirst()
        .orElse(store);
  }

  /** Returns whether the store and the PD of the server are being removed. */
  public static boolean isLeaving(ServerMember server) {
    return server.getRole() == Role.LEAVING || server.getRole() == Role.REPLACED;
  }

  /** Returns whether a PD member counts for the majority of its group. */
  public static boolean isVoter(MemberStatus member) {
    return member.getRole() == MemberStatus.Role.LEADER
        || member.getRole() == MemberStatus.Role.VOTER;
  }

  /** Returns whether a PD member is a voter or a learner. */
  public static boolean isInGroup(MemberStatus member) {
    return isVoter(member) || member.getRole() == MemberStatus.Role.LEARNER;
  }
}
