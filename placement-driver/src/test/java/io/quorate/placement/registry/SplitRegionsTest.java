package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.placement.cluster.ClusterImage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The map must contain a new region from the moment when its parent is reported with the smaller
 * range.
 */
class SplitRegionsTest {
  private static final Peer LEADER = Peer.voter(1, 11);

  private final HeartbeatTracker heartbeatTracker =
      new HeartbeatTracker(ClusterImage.EMPTY, 0, Long.MAX_VALUE);

  private static RegionDescriptor region(long id, long version, String start, String end) {
    return new RegionDescriptor(
        new RegionId(id),
        KeyRange.of(Bytes.utf8(start), Bytes.utf8(end)),
        new RegionEpoch(version, 1),
        List.of(LEADER));
  }

  private HeartbeatTracker.Verdict receive(RegionDescriptor region, RegionDescriptor... children) {
    return heartbeatTracker.onRegionReport(
        new RegionInfo(region, Optional.of(LEADER), 5, 0, 0), List.of(children), 7);
  }

  private List<RegionDescriptor> map() {
    return heartbeatTracker.regions().stream().map(RegionInfo::descriptor).toList();
  }

  private Optional<Peer> leader(RegionDescriptor region) {
    return heartbeatTracker.region(region.id()).flatMap(RegionInfo::leader);
  }

  @Test
  void itTakesItsPlaceWithItsParent() {
    receive(region(1, 1, "", ""));
    RegionDescriptor rest = region(1, 2, "m", "");
    RegionDescriptor child = region(2, 2, "", "m");
    assertThat(receive(rest, child))
        .isInstanceOfSatisfying(
            HeartbeatTracker.Verdict.Accepted.class,
            accepted -> assertThat(accepted.others())
                .extracting(RegionInfo::descriptor)
                .containsExactly(child));
    assertThat(map()).containsExactly(child, rest);
    assertThat(leader(child)).isEmpty();
    assertThat(receive(child)).isInstanceOf(HeartbeatTracker.Verdict.Accepted.class);
    assertThat(leader(child)).contains(LEADER);
    receive(rest, child);
    assertThat(leader(child)).as("its leader was heard").contains(LEADER);
  }

  @Test
  void parentWithoutCandidateWaitsForItsChild() {
    RegionDescriptor whole = region(1, 1, "", "");
    receive(whole);
    RegionDescriptor rest = region(1, 2, "m", "");
    assertThat(receive(rest)).isInstanceOf(HeartbeatTracker.Verdict.Waits.class);
    assertThat(map()).containsExactly(whole);
    assertThat(receive(whole))
        .as("it is known to be over")
        .isInstanceOf(HeartbeatTracker.Verdict.Refused.class);
    RegionDescriptor child = region(2, 2, "", "m");
    assertThat(receive(child))
        .isInstanceOfSatisfying(
            HeartbeatTracker.Verdict.Accepted.class,
            accepted -> assertThat(accepted.others())
                .extracting(RegionInfo::descriptor)
                .containsExactly(rest));
    assertThat(map()).containsExactly(child, rest);
  }

  @Test
  void itDoesNotWaitForEver() {
    HeartbeatTracker impatient = new HeartbeatTracker(ClusterImage.EMPTY, 0, 10);
    RegionDescriptor rest = region(1, 2, "m", "");
    RegionInfo whole = new RegionInfo(region(1, 1, "", ""), Optional.of(LEADER), 5, 0, 0);
    RegionInfo cut = new RegionInfo(rest, Optional.of(LEADER), 5, 0, 0);
    impatient.onRegionReport(whole, List.of(), 0);
    assertThat(impatient.onRegionReport(cut, List.of(), 100))
        .isInstanceOf(HeartbeatTracker.Verdict.Waits.class);
    assertThat(impatient.onRegionReport(cut, List.of(), 109))
        .isInstanceOf(HeartbeatTracker.Verdict.Waits.class);
    assertThat(impatient.onRegionReport(cut, List.of(), 110))
        .isInstanceOf(HeartbeatTracker.Verdict.Accepted.class);
    assertThat(impatient.regions()).containsExactly(cut);
  }

  @Test
  void knownRangeStateNeverRegresses() {
    RegionDescriptor rest = region(1, 2, "m", "");
    receive(rest);
    RegionDescriptor left = region(3, 3, "", "d");
    RegionDescriptor right = region(2, 3, "d", "m");
    receive(left);
    receive(right);
    receive(rest, region(2, 2, "", "m"), region(4, 9, "c", "e"));
    assertThat(map()).containsExactly(left, right, rest);
  }
}
