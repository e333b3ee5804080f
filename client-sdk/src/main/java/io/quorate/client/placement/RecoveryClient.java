package io.quorate.client.placement;

import io.quorate.api.Api;
import io.quorate.model.StoreId;
import io.quorate.proto.RebuildRequest;
import io.quorate.proto.RebuildResponse;
import io.quorate.proto.RecoveryAdminGrpc;
import io.quorate.proto.RecoveryRequest;
import io.quorate.proto.RecoveryResponse;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests for recovery after a loss that the cluster cannot repair itself. Belongs to a
 * {@link PlacementClient} and is closed with it. Thread-safe.
 */
@Api
public final class RecoveryClient {
  private final AdminClient.LeaderCaller leaderCaller;

  RecoveryClient(AdminClient.LeaderCaller leaderCaller) {
    this.leaderCaller = leaderCaller;
  }

  /**
   * Returns the regions that lose their majority without the given stores. The first responses can
   * be incomplete until the remaining stores have reported.
   *
   * @param lost empty: all stores that do not respond
   */
  public CompletableFuture<RecoveryResponse> show(Collection<StoreId> lost) {
    return leaderCaller.request(
        RecoveryAdminGrpc.getShowRecoveryMethod(),
        envelope -> request(lost).setEnvelope(envelope).build(),
        RecoveryResponse::getError);
  }

  /**
   * Removes the stores permanently. Regions that lost their majority continue with the data of
   * their remaining replicas.
   */
  public CompletableFuture<RecoveryResponse> giveUp(Collection<StoreId> lost) {
    return leaderCaller.request(
        RecoveryAdminGrpc.getGiveUpStoresMethod(),
        envelope -> request(lost).setEnvelope(envelope).build(),
        RecoveryResponse::getError);
  }

  /**
   * Returns the progress of the rebuild of lost placement data, and ends the rebuild if requested.
   */
  public CompletableFuture<RebuildResponse> rebuild(RebuildRequest request) {
    return leaderCaller.request(
        RecoveryAdminGrpc.getRebuildPlacementMethod(),
        envelope -> request.toBuilder().setEnvelope(envelope).build(),
        RebuildResponse::getError);
  }

  private static RecoveryRequest.Builder request(Collection<StoreId> lost) {
    return RecoveryRequest.newBuilder()
        .addAllLostStores(lost.stream().map(StoreId::value).toList());
  }
}
