package io.quorate.server;

import io.grpc.stub.StreamObserver;
import io.quorate.proto.DescribeServerRequest;
import io.quorate.proto.ServerDescription;
import io.quorate.proto.ServerDiscoveryGrpc;
import java.util.function.Supplier;

/** Describes this server to those that have no cluster yet. Thread-safe; never blocks. */
final class DiscoveryService extends ServerDiscoveryGrpc.ServerDiscoveryImplBase {
  private final ClusterSettings settings;
  private final Supplier<ServerIdentity> identity;
  private final String key;

  /** @param key the generated cluster key; empty if there is none */
  DiscoveryService(ClusterSettings settings, Supplier<ServerIdentity> identity, String key) {
    this.settings = settings;
    this.identity = identity;
    this.key = settings.sharesKey() ? key : "";
  }

  @Override
  public void describe(DescribeServerRequest request, StreamObserver<ServerDescription> out) {
    ServerIdentity now = identity.get();
    out.onNext(ServerDescription.newBuilder()
        .setStage(now.stage())
        .setIncarnation(now.incarnation())
        .setInitialCluster(
            settings.mayCreateCluster()
                ? settings.fingerprint()
                : "the settings to join an existing cluster")
        .addAllFounders(now.founders())
        .setClusterKey(key)
        .build());
    out.onCompleted();
  }
}
