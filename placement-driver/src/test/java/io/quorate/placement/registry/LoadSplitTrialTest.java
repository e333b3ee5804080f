package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.Wire;
import io.quorate.proto.RegionHeartbeat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LoadSplitTrialTest {
  private static final long LATER = LoadSplitTrial.LENGTH_NANOS;

  private static RegionDescriptor region(long id, long version, String start, String end) {
    return new RegionDescriptor(
        new RegionId(id),
        KeyRange.of(Bytes.utf8(start), Bytes.utf8(end)),
        new RegionEpoch(version, 1),
        List.of(Peer.voter(1, id)));
  }

  private static RegionHeartbeat.Builder heartbeat(RegionDescriptor region, int requestsPerSecond) {
    return RegionHeartbeat.newBuilder()
        .setRegion(Wire.region(region))
        .setReadKeys(requestsPerSecond)
        .setIntervalMs(1_000);
  }

  private static RegionInfo receive(
      RegionHeartbeat.Builder heartbeat, @Nullable RegionInfo before, long nowNanos) {
    return RegionInfo.of(heartbeat.build(), before, nowNanos);
  }

  /**
   * A region with 1,000 requests per second is split. Returns whether the split counts as failed
   * afterwards.
   */
  private static boolean hasFailed(boolean byLoad, int left, int right, long nowNanos) {
    RegionInfo whole = receive(heartbeat(region(1, 1, "", ""), 1_000), null, 0);
    RegionDescriptor child = region(2, 2, "", "m");
    RegionDescriptor rest = region(1, 2, "m", "");
    RegionInfo parent = receive(
        heartbeat(rest, right).addBorn(Wire.region(child)).setSplitByLoad(byLoad), whole, 0);
    for (int i = 0; i < 20; i++) {
      parent = receive(heartbeat(rest, right), parent, i);
    }
    RegionInfo part = receive(heartbeat(child, left), null, 0);
    boolean failed = LoadSplitTrial.hasFailed(part, parent, nowNanos);
    assertThat(LoadSplitTrial.hasFailed(parent, part, nowNanos)).isEqualTo(failed);
    return failed;
  }

  @Test
  void splitThatLoweredTheThroughputHasFailed() {
    assertThat(hasFailed(true, 400, 450, LATER)).isTrue();
    assertThat(hasFailed(true, 150, 150, LATER)).isTrue();
  }

  @Test
  void splitThatRaisedTheThroughputStays() {
    assertThat(hasFailed(true, 700, 700, LATER)).isFalse();
  }

  @Test
  void splitUnderAConstantLoadStays() {
    assertThat(hasFailed(true, 500, 500, LATER)).isFalse();
    assertThat(hasFailed(true, 450, 470, LATER)).isFalse();
  }

  @Test
  void nothingIsDecidedTooEarlyOrTooLateOrFromAnotherLoad() {
    assertThat(hasFailed(true, 400, 400, LATER - 1)).isFalse();
    assertThat(hasFailed(true, 400, 400, LoadSplitTrial.VALID_NANOS + 1)).isFalse();
    assertThat(hasFailed(true, 100, 100, LATER)).isFalse();
  }

  @Test
  void otherSplitsAreNoTrials() {
    assertThat(hasFailed(false, 400, 400, LATER)).isFalse();
  }
}
