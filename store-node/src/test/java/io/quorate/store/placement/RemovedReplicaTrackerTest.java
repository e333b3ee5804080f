package io.quorate.store.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.RegionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks that each removed replica is reported to PD once, for any number of removed replicas. */
class RemovedReplicaTrackerTest {
  private final RemovedReplicaTracker removedReplicaTracker = new RemovedReplicaTracker();

  private static List<RegionId> regions(long from, long to) {
    return LongStream.rangeClosed(from, to).mapToObj(RegionId::new).toList();
  }

  @Test
  void onlyReportedReplicasAreReportedAsRemoved() {
    removedReplicaTracker.markAllReported(regions(1, 3));
    removedReplicaTracker.markReported(new RegionId(9));
    assertThat(removedReplicaTracker.next(Set.copyOf(regions(1, 9)), 10)).isEmpty();
    assertThat(removedReplicaTracker.next(Set.of(new RegionId(1)), 10))
        .containsExactly(new RegionId(2), new RegionId(3), new RegionId(9));
    assertThat(removedReplicaTracker.next(Set.of(new RegionId(1)), 10)).isEmpty();
  }

  @Test
  void heartbeatIsLimitedAndLaterOnesReportTheRest() {
    removedReplicaTracker.markAllReported(regions(1, 10));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).isEqualTo(regions(1, 4));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).isEqualTo(regions(5, 8));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).isEqualTo(regions(9, 10));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).isEmpty();
  }

  @Test
  void readdedReplicaIsReported() {
    removedReplicaTracker.markAllReported(regions(1, 1));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).isEqualTo(regions(1, 1));
    removedReplicaTracker.markReported(new RegionId(1));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).isEqualTo(regions(1, 1));
  }

  @Test
  void newStreamDoesNotReportEarlierRemovals() {
    removedReplicaTracker.markAllReported(regions(1, 5));
    removedReplicaTracker.markAllReported(regions(4, 5));
    assertThat(removedReplicaTracker.next(Set.of(), 10)).isEqualTo(regions(4, 5));
  }

  @Test
  void aNewReplicaIsReportedOnceAlsoIfItNeverLeads() {
    RegionId region = new RegionId(1);
    removedReplicaTracker.markAllReported(List.of());
    assertThat(removedReplicaTracker.added(Map.of(region, 13L), 4)).isEqualTo(Map.of(region, 13L));
    assertThat(removedReplicaTracker.added(Map.of(region, 13L), 4)).isEmpty();
    assertThat(removedReplicaTracker.added(Map.of(region, 20L), 4)).isEqualTo(Map.of(region, 20L));
    assertThat(removedReplicaTracker.next(Set.of(), 4)).containsExactly(region);
  }
}
