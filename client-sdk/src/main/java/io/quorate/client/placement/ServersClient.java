package io.quorate.client.placement;

import io.quorate.api.Internal;
import io.quorate.proto.ChangeServerRequest;
import io.quorate.proto.ChangeServerResponse;
import io.quorate.proto.DivergenceRequest;
import io.quorate.proto.DivergenceResponse;
import io.quorate.proto.MemberAdminGrpc;
import io.quorate.proto.ServerAdminGrpc;
import java.util.concurrent.CompletableFuture;

/**
 * Changes the servers of a cluster. Belongs to a {@link PlacementClient} and is closed with it.
 * Thread-safe.
 *
 * @hidden
 */
@Internal
public final class ServersClient {
  private final AdminClient.LeaderCaller leaderCaller;

  ServersClient(AdminClient.LeaderCaller leaderCaller) {
    this.leaderCaller = leaderCaller;
  }

  /** Starts a change, or returns its progress. */
  public CompletableFuture<ChangeServerResponse> change(ChangeServerRequest.Builder change) {
    ChangeServerRequest request = change.build();
    return leaderCaller.request(
        ServerAdminGrpc.getChangeServerMethod(),
        envelope -> request.toBuilder().setEnvelope(envelope).build(),
        ChangeServerResponse::getError);
  }

  /** Reports that this client's store stays out, because it has another history. */
  public CompletableFuture<DivergenceResponse> reportDivergence(String peerAddress) {
    return leaderCaller.request(
        MemberAdminGrpc.getReportDivergenceMethod(),
        envelope -> DivergenceRequest.newBuilder()
            .setEnvelope(envelope)
            .setPeerAddress(peerAddress)
            .build(),
        DivergenceResponse::getError);
  }
}
