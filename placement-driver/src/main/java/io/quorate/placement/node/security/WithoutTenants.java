package io.quorate.placement.node.security;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import io.quorate.proto.ListStoresResponse;
import io.quorate.proto.NamespaceInfo;
import io.quorate.proto.StoreStatus;
import java.util.List;

/**
 * Removes the busiest users and all about other namespaces from a listing of stores, for a caller
 * that may not list users.
 */
final class WithoutTenants<Q, A> extends SimpleForwardingServerCall<Q, A> {
  WithoutTenants(ServerCall<Q, A> listing) {
    super(listing);
  }

  @Override
  @SuppressWarnings("unchecked") // The call is a listing of stores.
  public void sendMessage(A message) {
    ListStoresResponse.Builder listing = ((ListStoresResponse) message).toBuilder();
    for (StoreStatus.Builder store : listing.getStoresBuilderList()) {
      if (store.getStats().hasRequests()) {
        store.getStatsBuilder().getRequestsBuilder().clearTenants().clearMemory();
      }
    }
    List<NamespaceInfo> own = listing.getClosedNamespacesList().stream()
        .filter(info -> info.getId() == listing.getNamespace().getInfo().getId())
        .toList();
    listing.clearClosedNamespaces().addAllClosedNamespaces(own);
    listing.clearBlockingBarriers();
    super.sendMessage((A) listing.build());
  }
}
