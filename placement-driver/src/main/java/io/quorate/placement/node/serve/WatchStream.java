package io.quorate.placement.node.serve;

import io.grpc.stub.ServerCallStreamObserver;
import io.quorate.placement.registry.RegistryHost;
import io.quorate.proto.RegionsChanged;

/** Stream of one watcher of the region map. gRPC calls it on one thread at a time; any thread may send messages. */
final class WatchStream extends GrpcSink<RegionsChanged> {
  private final RegistryHost registry;

  WatchStream(ServerCallStreamObserver<RegionsChanged> out, RegistryHost registry) {
    super(out);
    this.registry = registry;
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
