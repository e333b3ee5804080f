package io.quorate.server;

import io.grpc.stub.StreamObserver;
import io.quorate.placement.node.PlacementNode;
import io.quorate.proto.DescribeServerRequest;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDiscoveryGrpc;
import io.quorate.proto.ServerTable;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Supplier;

/** Describes this server to those that start. Thread-safe; never blocks. */
final class DiscoveryService extends ServerDiscoveryGrpc.ServerDiscoveryImplBase {
  private final ClusterSettings settings;
  private final ServerDirectory directory;
  private final Registration registration;
  private final RestoredVolume volume;
  private final Supplier<Optional<PlacementNode>> placement;
  private final String key;
  private final long process = new SecureRandom().nextLong();

  /** @param key the generated cluster key; empty if there is none */
  DiscoveryService(
      ClusterSettings settings,
      ServerDirectory directory,
      Registration registration,
      RestoredVolume volume,
      Supplier<Optional<PlacementNode>> placement,
      String key) {
    this.settings = settings;
    this.directory = directory;
    this.volume = volume;
    this.registration = registration;
    this.placement = placement;
    this.key = settings.sharesKey() ? key : "";
  }

  @Override
  public void describe(DescribeServerRequest request, StreamObserver<ServerDescription> out) {
    out.onNext(description());
    out.onCompleted();
  }

  ServerDescription description() {
    ServerIdentity now = directory.identity();
    ServerDescription.Builder description = ServerDescription.newBuilder()
        .setStage(now.stage())
        .setIncarnation(now.incarnation())
        .setInitialCluster(
            settings.mayCreateCluster()
                ? settings.fingerprint()
                : "the settings to join an existing cluster")
        .addAllFounders(now.founders())
        .setClusterKey(key)
        .setTable(directory.membership().getTable())
        .setClusterId(registration.clusterId())
        .setProcess(process);
    placement.get().ifPresent(node -> {
      ServerTable applied = node.image().servers();
      if (applied.getVersion() > description.getTable().getVersion()) {
        description.setTable(applied);
      }
      description.setLeading(node.isLeading()).putAllRunningPlacement(node.runningMembers());
    });
    // After the table, which must not be ahead of the claim.
    return description.setClaim(registration.claim()).setRestore(volume.state()).build();
  }
}
