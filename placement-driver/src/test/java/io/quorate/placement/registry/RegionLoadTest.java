package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.RegionHeartbeat;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegionLoadTest {
  private static final RegionDescriptor REGION = new RegionDescriptor(
      new RegionId(7), KeyRange.ALL, new RegionEpoch(1, 1), List.of(Peer.voter(1, 11)));

  private RegionInfo region = RegionInfo.silent(REGION, 0);

  private RegionLoad report(long term, long... bytesPerSecond) {
    for (long bytes : bytesPerSecond) {
      RegionHeartbeat heartbeat = RegionHeartbeat.newBuilder()
          .setRegion(Wire.region(REGION))
          .setTerm(term)
          .setIntervalMs(1_000)
          .setWrittenBytes(bytes)
          .build();
      region = RegionInfo.of(heartbeat, region, 0);
    }
    return region.load();
  }

  @Test
  void aBurstIsNotSustainedAlthoughItRaisesTheAverage() {
    RegionLoad load = report(2, 10, 10, 10, 9_000, 10);

    assertThat(load.bytes()).isGreaterThan(1_000);
    assertThat(load.isSustained(1_000, 3)).isFalse();
    assertThat(report(2, 1_000, 1_000, 1_000).isSustained(1_000, 3)).isTrue();
  }

  @Test
  void aNewLeaderKeepsTheAverageAndCountsItsOwnHeartbeats() {
    assertThat(report(2, 1_000, 1_000, 1_000, 1_000, 1_000, 1_000, 1_000).recentBytes())
        .hasSize(RegionLoad.RECENT);

    RegionLoad load = report(3, 1_000, 1_000);

    assertThat(load.bytes()).isEqualTo(1_000);
    assertThat(load.isSustained(1_000, 3)).isFalse();
  }

  @Test
  void theMeanOutlastsADipAndFollowsAChange() {
    for (int i = 0; i < 30; i++) {
      report(2, 1_000);
    }
    assertThat(report(2, 100, 100, 1_000).mean().bytes()).isBetween(930.0, 1_000.0);
    assertThat(report(2, 5_000, 5_000, 5_000).mean().bytes()).isEqualTo(5_000);
  }
}
