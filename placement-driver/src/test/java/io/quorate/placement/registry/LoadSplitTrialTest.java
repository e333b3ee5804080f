package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation") // A released class keeps working.
class LoadSplitTrialTest {
  private static final long LATER = LoadSplitTrial.LENGTH_NANOS;

  private static RegionInfo region(long id, int requests, @Nullable LoadSplitTrial trial) {
    return new RegionInfo(
        new RegionDescriptor(
            new RegionId(id), KeyRange.ALL, RegionEpoch.FIRST, List.of(Peer.voter(1, id))),
        Optional.empty(),
        1,
        0,
        0,
        RegionHealth.FINE,
        new RegionLoad(0, 0, 1, 0, requests, trial));
  }

  /**
   * A region with 1,000 requests per second is split. Returns whether the split counts as failed
   * afterwards.
   */
  private static boolean hasFailed(boolean byLoad, int left, int right, long nowNanos) {
    RegionInfo part = region(2, left, null);
    RegionInfo parent =
        region(1, right, byLoad ? new LoadSplitTrial(new RegionId(2), 1_000, 0) : null);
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
