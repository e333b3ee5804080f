package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.proto.GetRequest;
import io.quorate.proto.PutRequest;
import io.quorate.proto.Request;
import io.quorate.region.command.MergeState;
import io.quorate.region.command.MergeStep;
import io.quorate.region.serve.RegionHost;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three stores are lost for good; the third one goes on alone. */
class MajorityRecoveryIT {
  private static final RegionId LEFT = new RegionId(10);
  private static final RegionId RIGHT = new RegionId(11);
  private static final Bytes MIDDLE = Bytes.utf8("m");
  private static final RegionEpoch LEAST = new RegionEpoch(7, 1_001);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir
  Path directory;

  private static RegionDescriptor region(RegionId id, KeyRange range) {
    return new RegionDescriptor(
        id,
        range,
        RegionEpoch.FIRST,
        List.of(
            Peer.voter(1, id.value() * 10 + 1),
            Peer.voter(2, id.value() * 10 + 2),
            Peer.voter(3, id.value() * 10 + 3)));
  }

  private static Request.Builder put(String key, String value) {
    return Request.newBuilder()
        .setPut(PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value)));
  }

  private static String get(RegionCluster cluster, RegionId region, String key) {
    Request.Builder get =
        Request.newBuilder().setGet(GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)));
    return cluster.send(region, get).getGet().getKv().getValue().toStringUtf8();
  }

  private static RegionHost survivor(RegionCluster cluster, RegionId region) {
    return cluster.engine(3).region(region).orElseThrow();
  }

  /** As PD orders it, once a second until it is done. */
  private static void recover(RegionCluster cluster, RegionId region) {
    MajorityRecovery recovery = new MajorityRecovery(cluster.engine(3));
    long replica = region.value() * 10 + 3;
    await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).until(() -> {
      recovery.recover(region, replica, List.of(Peer.voter(3, replica)), RegionEpoch.FIRST, LEAST);
      return survivor(cluster, region).leading();
    });
  }

  @Test
  void bothSidesOfAMergeInProgressServeAgain() {
    try (RegionCluster cluster = new RegionCluster(directory)) {
      cluster.create(region(LEFT, KeyRange.of(Bytes.EMPTY, MIDDLE)), 3);
      cluster.create(region(RIGHT, KeyRange.of(MIDDLE, Bytes.EMPTY)), 3);
      cluster.send(LEFT, put("a", "1"));
      cluster.send(RIGHT, put("x", "1"));
      // The merge waits for it.
      cluster.stop(1);
      RegionHost left = cluster.leader(LEFT);
      MergeState begun = left.merge(
              new MergeStep.Prepare(RegionEpoch.FIRST, survivor(cluster, RIGHT).descriptor()))
          .join()
          .state();
      long generation = begun.pending().orElseThrow().generation();
      cluster
          .leader(RIGHT)
          .merge(new MergeStep.Freeze(RegionEpoch.FIRST, LEFT, generation))
          .join();
      await()
          .atMost(TIMEOUT)
          .until(() -> survivor(cluster, RIGHT).mergeState().isFrozenFor(LEFT, generation)
              // On a slow machine it may be over by now.
              || survivor(cluster, LEFT).mergeState().decision(generation).isPresent());
      cluster.stop(2);
      await()
          .atMost(TIMEOUT)
          .until(() ->
              !survivor(cluster, LEFT).leading() && !survivor(cluster, RIGHT).leading());

      recover(cluster, RIGHT);
      recover(cluster, LEFT);

      for (RegionId region : List.of(LEFT, RIGHT)) {
        String key = region.equals(LEFT) ? "a" : "x";
        assertThat(get(cluster, region, key)).isEqualTo("1");
        assertThat(cluster.send(region, put(key, "2")).hasPut()).isTrue();
        await()
            .atMost(TIMEOUT)
            .until(() -> !survivor(cluster, region).mergeState().isUnderWay());
        assertThat(survivor(cluster, region).descriptor())
            .isEqualTo(new RegionDescriptor(
                region,
                survivor(cluster, region).descriptor().range(),
                LEAST,
                List.of(Peer.voter(3, region.value() * 10 + 3))));
      }
      assertThat(survivor(cluster, LEFT).mergeState().decision(generation))
          .contains(new MergeState.Decision(generation, false));
    }
  }
}
