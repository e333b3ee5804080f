package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.client.placement.PlacementClient;
import io.quorate.model.Protocol;
import io.quorate.proto.Envelope;
import io.quorate.proto.JoinStoreRequest;
import io.quorate.proto.MembersRequest;
import io.quorate.proto.MembersResponse;
import io.quorate.proto.PlacementError;
import io.quorate.proto.PlacementServiceGrpc;
import io.quorate.proto.PlacementServiceGrpc.PlacementServiceBlockingStub;
import io.quorate.proto.StoreDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feature level of a cluster whose processes all run this build. */
class FeatureLevelIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static JoinStoreRequest join(long clusterId, int supported) {
    return JoinStoreRequest.newBuilder()
        .setEnvelope(Envelope.newBuilder()
            .setClusterId(clusterId)
            .setProtocolVersion(Protocol.VERSION)
            .setFeatureLevel(supported))
        .setStore(StoreDescriptor.newBuilder()
            .setIncarnation(4711)
            .setClientAddress("127.0.0.1:1")
            .setPeerAddress("127.0.0.1:2"))
        .build();
  }

  @Test
  void everyDirectoryRecordsTheLevel(@TempDir Path directory) throws IOException {
    try (EmbeddedCluster cluster =
            EmbeddedCluster.builder().stores(1).pds(3).dataDir(directory).start();
        Stream<Path> processes = Files.list(directory)) {
      List<Path> identities = processes
          .flatMap(data -> Stream.of(data.resolve("identity"), data.resolve("IDENTITY")))
          .filter(Files::exists)
          .toList();
      assertThat(identities).hasSize(4);
      String record = "format=2 (feature level " + Protocol.FEATURE_LEVEL_MAX + ")";
      for (Path identity : identities) {
        await().atMost(TIMEOUT).until(() -> Files.readAllLines(identity).contains(record));
      }
      cluster.stopStore(1);
      cluster.startStore(1);
      cluster.awaitReady(TIMEOUT);
    }
  }

  @Test
  void levelRisesToThatOfAllProcessesAndKeepsOlderStoresOut() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).pds(3).start()) {
      String[] members = cluster.pdAddresses().split(",", -1);
      for (String member : members) {
        ManagedChannel channel =
            NettyChannelBuilder.forTarget(member).usePlaintext().build();
        try {
          PlacementServiceBlockingStub pd = PlacementServiceGrpc.newBlockingStub(channel);
          await()
              .atMost(TIMEOUT)
              .until(() -> pd.members(MembersRequest.getDefaultInstance()).getFeatureLevel()
                  == Protocol.FEATURE_LEVEL_MAX);
          MembersResponse known = pd.members(MembersRequest.getDefaultInstance());
          PlacementError refusal = pd.joinStore(
                  join(known.getEnvelope().getClusterId(), Protocol.FEATURE_LEVEL_MIN))
              .getError();
          assertThat(refusal.getCode()).isEqualTo(PlacementError.Code.INVALID);
          assertThat(refusal.getMessage())
              .contains("the cluster has feature level " + Protocol.FEATURE_LEVEL_MAX
                  + ", this store supports 15");
          assertThat(pd.joinStore(
                      join(known.getEnvelope().getClusterId(), Protocol.FEATURE_LEVEL_MIN - 1))
                  .getError()
                  .getMessage())
              .contains("uses Quorate 0.8 or older");
        } finally {
          channel.shutdownNow();
        }
      }
      // No other placement driver may be stopped while one is missing.
      PlacementClient placement = cluster.client().placement();
      await().atMost(TIMEOUT).until(() -> placement.unavailableMembers().join().isEmpty());
      cluster.stopPd(2);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> placement.unavailableMembers().join().equals(List.of(2L)));
    }
  }
}
