package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.proto.ChangeNamespaceRequest;
import io.quorate.proto.ChangeNamespaceResponse;
import io.quorate.proto.ListNamespacesRequest;
import io.quorate.proto.ListNamespacesResponse;
import io.quorate.proto.NamespaceAdminGrpc;
import io.quorate.proto.NamespaceStatus;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests about namespaces to PD. Belongs to a {@link PlacementClient}. Thread-safe.
 *
 * @hidden
 */
@Internal
public final class NamespaceClient {
  private final AdminClient.LeaderCaller leaderCaller;

  NamespaceClient(AdminClient.LeaderCaller leaderCaller) {
    this.leaderCaller = leaderCaller;
  }

  /** Returns the namespace with the name; if that is empty, all that the caller may see. */
  public CompletableFuture<List<NamespaceStatus>> list(String name) {
    return leaderCaller
        .request(
            NamespaceAdminGrpc.getListNamespacesMethod(),
            envelope -> ListNamespacesRequest.newBuilder()
                .setEnvelope(envelope)
                .setName(name)
                .build(),
            ListNamespacesResponse::getError)
        .thenApply(ListNamespacesResponse::getNamespacesList);
  }

  public CompletableFuture<Void> change(ChangeNamespaceRequest.Builder change) {
    change.setNonce(new SecureRandom().nextLong() | 1);
    return leaderCaller
        .request(
            NamespaceAdminGrpc.getChangeNamespaceMethod(),
            envelope -> change.setEnvelope(envelope).build(),
            ChangeNamespaceResponse::getError)
        .thenAccept(done -> {});
  }
}
