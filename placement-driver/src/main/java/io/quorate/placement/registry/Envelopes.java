package io.quorate.placement.registry;

import io.quorate.failure.Advice;
import io.quorate.model.ClusterEpochs;
import io.quorate.model.GivenUp;
import io.quorate.model.Protocol;
import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.Envelope;
import io.quorate.proto.PlacementError;
import java.util.Optional;

/**
 * Checks the cluster and the sender of a message before the rest of the message is read. Stateless.
 */
public final class Envelopes {
  private Envelopes() {}

  /** Returns why a message is rejected. For senders that know the cluster id. */
  public static Optional<PlacementError> refusal(Envelope envelope, ClusterImage image) {
    Optional<PlacementError> foreign = refusalOfNewcomer(envelope, image);
    if (foreign.isPresent()) {
      return foreign;
    }
    StoreDescriptor sender = image.stores().get(new StoreId(envelope.getFromStore()));
    if (sender != null && GivenUp.isGivenUp(sender)) {
      return error(
          PlacementError.Code.GIVEN_UP,
          "store " + sender.id()
              + " was removed permanently and its regions were recovered without it. "
              + Advice.NEW_DIRECTORY);
    }
    return envelope.getClusterId() == 0
        ? error(
            PlacementError.Code.WRONG_CLUSTER,
            "the request has no cluster id: call Members first to get it")
        : Optional.empty();
  }

  /**
   * Returns why a message is rejected. For senders that may not know the cluster id yet and send 0.
   */
  public static Optional<PlacementError> refusalOfNewcomer(Envelope envelope, ClusterImage image) {
    if (envelope.getProtocolVersion() > Protocol.VERSION) {
      return error(
          PlacementError.Code.INVALID,
          "the request uses protocol version " + envelope.getProtocolVersion()
              + ", this PD supports version " + Protocol.VERSION + ": upgrade PD first");
    }
    Optional<PlacementError> old = refusalOfOldRelease(envelope);
    if (old.isPresent()) {
      return old;
    }
    if (!image.isFounded()) {
      return error(
          PlacementError.Code.UNAVAILABLE,
          "the cluster has no id yet: the first PD leader is creating it; retry");
    }
    if (envelope.getClusterId() != 0 && envelope.getClusterId() != image.clusterId()) {
      return error(
          PlacementError.Code.WRONG_CLUSTER,
          "this PD belongs to cluster " + Long.toHexString(image.clusterId())
              + ", the request is for cluster " + Long.toHexString(envelope.getClusterId())
              + ": check --pd, or the data directory");
    }
    if (image.featureLevel() < Protocol.FEATURE_LEVEL_MIN) {
      return error(PlacementError.Code.UNAVAILABLE, "the cluster is being upgraded: retry");
    }
    if (ClusterEpochs.conflict(envelope.getEpoch(), image.epoch().identity())) {
      return error(
          PlacementError.Code.WRONG_CLUSTER,
          "the cluster was restored to a state before the last recovery that this process has seen, and uses its revisions again: restart the process");
    }
    return Optional.empty();
  }

  /**
   * Returns why a store is rejected: it has not joined, has retired, or joined with another
   * incarnation.
   */
  public static Optional<PlacementError> refusalOfStore(Envelope envelope, ClusterImage image) {
    StoreDescriptor known = image.stores().get(new StoreId(envelope.getFromStore()));
    if (known == null) {
      return unknownStore(
          /* retired= */ false,
          "store " + envelope.getFromStore()
              + " has not joined this cluster: check --pd, or join with a new --data-dir");
    }
    if (known.incarnation() != envelope.getFromIncarnation()) {
      return unknownStore(
          /* retired= */ false,
          "store " + known.id()
              + " joined with another incarnation: its data directory was replaced or copied. "
              + Advice.NEW_DIRECTORY);
    }
    if (known.state() == StoreDescriptor.State.RETIRED) {
      return unknownStore(
          /* retired= */ true,
          "store " + known.id() + " is retired, and can only join as a new store. "
              + Advice.NEW_DIRECTORY);
    }
    return Optional.empty();
  }

  /** Returns the refusal for a client, gateway or store of release 0.8 or older. */
  public static Optional<PlacementError> refusalOfOldRelease(Envelope envelope) {
    return envelope.getFeatureLevel() >= Protocol.FEATURE_LEVEL_MIN
        ? Optional.empty()
        : error(
            PlacementError.Code.INVALID,
            "this program uses Quorate 0.8 or older, and the cluster needs 0.9 or later: upgrade the program");
  }

  private static Optional<PlacementError> unknownStore(boolean retired, String message) {
    return error(PlacementError.Code.UNKNOWN_STORE, message)
        .map(error -> error.toBuilder().setRetired(retired).build());
  }

  private static Optional<PlacementError> error(PlacementError.Code code, String message) {
    return Optional.of(
        PlacementError.newBuilder().setCode(code).setMessage(message).build());
  }
}
