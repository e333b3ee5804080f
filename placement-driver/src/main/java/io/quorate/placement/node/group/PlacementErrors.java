package io.quorate.placement.node.group;

import io.quorate.concurrent.Futures;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.cluster.ProposalResult;
import io.quorate.proto.PlacementError;
import io.quorate.raft.LogException;

/** Creates the errors in PD's responses. Stateless. */
public final class PlacementErrors {
  private PlacementErrors() {}

  public static PlacementError of(PlacementError.Code code, String message) {
    return PlacementError.newBuilder().setCode(code).setMessage(message).build();
  }

  public static PlacementError notLeader(String leaderAddress) {
    String message = leaderAddress.isEmpty()
        ? "this PD is not the leader and knows no leader; retry"
        : "this PD is not the leader; send the request to " + leaderAddress;
    return of(PlacementError.Code.NOT_LEADER, message).toBuilder()
        .setLeaderAddress(leaderAddress)
        .build();
  }

  public static PlacementError notBootstrapped(ClusterImage image, int bootstrapStores) {
    return of(
        PlacementError.Code.NOT_BOOTSTRAPPED,
        "the cluster has no regions yet: " + Math.min(image.stores().size(), bootstrapStores)
            + " of " + bootstrapStores + " stores joined");
  }

  static PlacementError refused(ProposalResult.Refused refused) {
    PlacementError.Code code = switch (refused.reason()) {
      case STALE -> PlacementError.Code.STALE;
      case UNKNOWN_STORE -> PlacementError.Code.UNKNOWN_STORE;
      case INVALID -> PlacementError.Code.INVALID;
      case COMPACTED -> PlacementError.Code.COMPACTED;
      case FUTURE_REVISION -> PlacementError.Code.FUTURE_REVISION;
    };
    return of(code, refused.message());
  }

  /** Returns the error for a failed proposal. Callers may retry all requests to PD. */
  static PlacementError failed(Throwable failure, String leaderAddress) {
    Throwable cause = Futures.cause(failure);
    if (cause instanceof LogException refused) {
      return switch (refused.kind()) {
        case NOT_LEADER, STALE_TERM -> notLeader(leaderAddress);
        case BUSY -> of(PlacementError.Code.BUSY, "PD is busy; retry");
        case REFUSED, INDETERMINATE ->
          of(
              PlacementError.Code.UNAVAILABLE,
              "PD could not commit the change: " + refused.getMessage());
      };
    }
    return of(PlacementError.Code.UNAVAILABLE, "PD request failed: " + cause);
  }
}
