package io.quorate.store.relay;

import io.grpc.MethodDescriptor;
import io.quorate.client.relay.RelayProtocol;
import io.quorate.proto.AuthPlacementGrpc;
import io.quorate.proto.HistoryServiceGrpc;
import io.quorate.proto.LoadHistoryGrpc;
import io.quorate.proto.NamespaceAdminGrpc;
import io.quorate.proto.PeerStatusGrpc;
import io.quorate.proto.PlacementAdminGrpc;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.RaftTransportGrpc;
import io.quorate.proto.StoreServiceGrpc;
import io.quorate.proto.WatchServiceGrpc;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which methods a relay forwards. Pure. */
final class RelayRules {
  private static final Set<String> SERVICES_OF_CLIENTS = Set.of(
      StoreServiceGrpc.SERVICE_NAME,
      WatchServiceGrpc.SERVICE_NAME,
      HistoryServiceGrpc.SERVICE_NAME,
      LoadHistoryGrpc.SERVICE_NAME,
      NamespaceAdminGrpc.SERVICE_NAME,
      PlacementAdminGrpc.SERVICE_NAME);

  private static final Set<String> METHODS_OF_CLIENTS = Stream.of(
          RelayProtocol.PING,
          PlacementServiceGrpc.getMembersMethod(),
          PlacementServiceGrpc.getOracleMethod(),
          PlacementServiceGrpc.getLookupRegionsMethod(),
          PlacementServiceGrpc.getListStoresMethod(),
          AuthPlacementGrpc.getLogInMethod(),
          AuthPlacementGrpc.getAdministerMethod())
      .map(MethodDescriptor::getFullMethodName)
      .collect(Collectors.toUnmodifiableSet());

  private static final Set<String> SERVICES_OF_STORES = Set.of(
      StoreServiceGrpc.SERVICE_NAME, WatchServiceGrpc.SERVICE_NAME, PeerStatusGrpc.SERVICE_NAME);

  private RelayRules() {}

  /**
   * Returns whether a method is forwarded. The target sees the relay's certificate, so a client
   * must not reach the methods that PD opens to such certificates. No call passes two relays.
   *
   * @param trusted whether the caller is a process of the cluster
   */
  static boolean allows(String method, boolean trusted) {
    if (METHODS_OF_CLIENTS.contains(method) || SERVICES_OF_CLIENTS.contains(service(method))) {
      return true;
    }
    return trusted
        && service(method).startsWith("quorate.")
        && !service(method).equals(RelayProtocol.SERVICE);
  }

  /**
   * Returns whether a call is for a placement driver, which has its own connections and event loop.
   *
   * @param marked whether the caller has marked the call as one for PD
   */
  static boolean isForPlacement(String method, boolean marked) {
    return service(method).equals(RaftTransportGrpc.SERVICE_NAME)
        ? marked
        : !SERVICES_OF_STORES.contains(service(method));
  }

  private static String service(String method) {
    return method.substring(0, Math.max(0, method.lastIndexOf('/')));
  }
}
