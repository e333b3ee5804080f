package io.quorate.placement.node.serve;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.placement.node.group.RebuildHost;
import io.quorate.placement.node.member.FeatureLevelHost;
import io.quorate.placement.node.member.HealthHost;
import io.quorate.placement.node.recovery.RecoveryHost;
import io.quorate.placement.registry.Envelopes;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.HeartbeatRequest;
import io.quorate.proto.HeartbeatResponse;
import io.quorate.proto.PlacementError;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Heartbeat stream of one store. gRPC calls it on one thread at a time; any thread may send
 * responses.
 */
final class HeartbeatStream extends GrpcSink<HeartbeatResponse>
    implements StreamObserver<HeartbeatRequest> {
  private final RegistryHost registry;
  private final RecoveryHost recovery;
  private final FeatureLevelHost levels;
  private final RebuildHost rebuild;
  private final Supplier<ClusterImage> image;
  private final HealthHost health;
  private volatile long store;
  private boolean stopping;

  HeartbeatStream(
      ServerCallStreamObserver<HeartbeatResponse> out,
      RegistryHost registry,
      RecoveryHost recovery,
      FeatureLevelHost levels,
      RebuildHost rebuild,
      Supplier<ClusterImage> image,
      HealthHost health) {
    super(out);
    this.registry = registry;
    this.recovery = recovery;
    this.levels = levels;
    this.rebuild = rebuild;
    this.image = image;
    this.health = health;
    readUnderBackPressure();
  }

  @Override
  public void onNext(HeartbeatRequest request) {
    if (rebuild.isCollecting()) {
      rebuild.adoptClusterId(request.getEnvelope());
    }
    ClusterImage now = image.get();
    Optional<PlacementError> refusal = Envelopes.refusal(request.getEnvelope(), now);
    if (refusal.isEmpty() && registry.isLeading()) {
      // Only the leader may reject a store as unknown: a follower may not have applied a recent
      // registration yet.
      refusal = Envelopes.refusalOfStore(request.getEnvelope(), now);
    }
    if (refusal.isPresent()) {
      levels.onRefusedHeartbeat(request.getEnvelope());
      send(HeartbeatResponse.newBuilder().setError(refusal.get()).build());
    } else {
      recovery.onHeartbeat(
          new StoreId(request.getEnvelope().getFromStore()), request.getReportsList());
      levels.onHeartbeat(request.getEnvelope());
      store = request.getEnvelope().getFromStore();
      registry.onHeartbeat(this, request);
      health.onHeartbeat(store);
      if (request.getStore().getStopping() && !stopping) {
        stopping = true;
        health.storeEnds();
      }
    }
    requestNext();
  }

  /**
   * Adds PD's wall clock to every response, so that a store can detect a wrong clock, the store's
   * health, and the counters for a rebuild.
   */
  @Override
  public synchronized void send(HeartbeatResponse response) {
    ClusterImage now = image.get();
    HeartbeatResponse.Builder complete = response.toBuilder();
    // A PD that is being rebuilt must not replace the counters that it needs.
    if (now.isBootstrapped()) {
      complete.setCounters(now.counters());
    }
    super.send(complete
        .setClockMs(System.currentTimeMillis())
        .setHealth(health.report(store))
        .setNamespacesVersion(now.namespaces().table().version())
        .build());
  }

  @Override
  protected void onGone() {
    registry.hangUp(this);
    health.storeEnds();
  }

  @Override
  public void onError(Throwable failure) {
    cancelled();
  }

  @Override
  public void onCompleted() {
    registry.hangUp(this);
    health.storeEnds();
    complete();
  }
}
