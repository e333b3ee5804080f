package io.quorate.placement.node.serve;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.RegionsChanged;

/**
 * Stream of one watcher of the region map. gRPC calls it on one thread at a time; any thread may
 * send messages.
 */
final class WatchStream extends GrpcSink<RegionsChanged> {
  private final RegistryHost registry;
  private final NamespaceView view;

  WatchStream(
      ServerCallStreamObserver<RegionsChanged> out, RegistryHost registry, NamespaceView view) {
    super(out);
    this.registry = registry;
    this.view = view;
  }

  @Override
  public synchronized void send(RegionsChanged changes) {
    RegionsChanged own = changes.toBuilder()
        .clearRegions()
        .addAllRegions(view.visible(changes.getRegionsList()))
        .build();
    if (!own.equals(RegionsChanged.getDefaultInstance())) {
      super.send(own);
    }
  }

  @Override
  protected void onReady() {
    registry.onReady(this);
  }

  @Override
  protected void onGone() {
    registry.unwatch(this);
  }
}
