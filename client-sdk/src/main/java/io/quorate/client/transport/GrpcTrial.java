package io.quorate.client.transport;

import io.grpc.CallOptions;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.api.Internal;
import io.quorate.model.HostNames;
import io.quorate.proto.PlacementServiceGrpc;

/**
 * Tries whether the application's jars of gRPC fit together. Stateless.
 *
 * @hidden
 */
@Internal
public final class GrpcTrial {
  private GrpcTrial() {}

  /**
   * Creates a channel and a call as the client does. The call is not started, so nothing connects.
   *
   * @throws LinkageError if one jar lacks what another one needs
   */
  public static void run() {
    ManagedChannel channel = NettyChannelBuilder.forTarget(
            HostNames.target("localhost:1"), InsecureChannelCredentials.create())
        .directExecutor()
        .build();
    try {
      var _ = PlacementServiceGrpc.newStub(channel)
          .getChannel()
          .newCall(PlacementServiceGrpc.getMembersMethod(), CallOptions.DEFAULT);
    } finally {
      channel.shutdownNow();
    }
  }
}
