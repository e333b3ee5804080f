package io.quorate.placement.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.PeerRole;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.placement.cluster.ClusterImage;
import io.quorate.proto.RegionAvailability;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the availability of a region with three voters on the stores 1 to 3 (replicas 11 to 13)
 * and a learner on store 4.
 */
class AvailabilityRuleTest {
  private static final List<Peer> PEERS = List.of(
      new Peer(new StoreId(1), 11, PeerRole.VOTER),
      new Peer(new StoreId(2), 12, PeerRole.VOTER),
      new Peer(new StoreId(3), 13, PeerRole.VOTER),
      new Peer(new StoreId(4), 14, PeerRole.LEARNER));

  /**
   * Columns: stores that are up, the leader's store (0: none), whether its report is recent,
   * replicas that are down, full stores, expected result.
   */
  @ParameterizedTest
  @CsvSource({
    "1 2 3 4, 1, true,  '',       '',  AVAILABLE",
    "1 2 3 4, 0, true,  '',       '',  LEADERLESS",
    "1 2 3 4, 1, false, '',       '',  LEADERLESS",
    "2 3 4,   1, true,  '',       '',  LEADERLESS",
    "1 2 3 4, 1, true,  12,       '',  AVAILABLE",
    "1 2 3 4, 1, true,  '12 13',  '',  LEADERLESS",
    "1 2 3 4, 1, true,  '12 14',  '',  AVAILABLE",
    "1 2 3 4, 1, true,  '',       1,   READ_ONLY",
    "1 2 3 4, 1, true,  '',       3,   READ_ONLY",
    "1 2 3 4, 1, true,  '',       4,   READ_ONLY",
    "1 2 4,   1, true,  13,       3,   AVAILABLE",
    "1 2 3 4, 1, true,  '',       5,   AVAILABLE",
    "1 2 3 4, 1, false, '',       1,   LEADERLESS",
  })
  void oneRuleDecides(
      String up, long leader, boolean fresh, String down, String full, RegionAvailability verdict) {
    Set<Long> upStores = numbers(up);
    Set<Long> fullStores = numbers(full);
    AvailabilityRule rule = new AvailabilityRule(
        store -> upStores.contains(store.value()), store -> fullStores.contains(store.value()));
    Optional<Peer> led =
        PEERS.stream().filter(peer -> peer.store().value() == leader).findFirst();
    assertThat(rule.evaluate(PEERS, led, fresh, numbers(down))).isEqualTo(verdict);
  }

  private static Set<Long> numbers(String text) {
    return Arrays.stream(text.split(" "))
        .filter(number -> !number.isEmpty())
        .map(Long::valueOf)
        .collect(Collectors.toSet());
  }

  @Test
  void aLeaderCountsUntilItIsLostOrSilent() {
    HeartbeatTracker heartbeatTracker = new HeartbeatTracker(ClusterImage.EMPTY, 0, Long.MAX_VALUE);
    RegionId id = new RegionId(7);
    RegionInfo region = new RegionInfo(
        new RegionDescriptor(id, KeyRange.ALL, new RegionEpoch(1, 1), PEERS),
        Optional.of(PEERS.get(0)),
        1,
        0,
        0);
    assertThat(heartbeatTracker.isLeaderFresh(id, 0, 10)).isFalse();
    heartbeatTracker.onRegionReport(region, List.of(), 5);
    assertThat(heartbeatTracker.isLeaderFresh(id, 14, 10)).isTrue();
    assertThat(heartbeatTracker.isLeaderFresh(id, 15, 10)).isFalse();

    heartbeatTracker.lost(new StoreId(2), List.of(7L));
    assertThat(heartbeatTracker.isLeaderFresh(id, 6, 10))
        .as("another store never led it")
        .isTrue();
    heartbeatTracker.lost(new StoreId(1), List.of(7L, 8L));
    assertThat(heartbeatTracker.isLeaderFresh(id, 6, 10)).isFalse();
    assertThat(heartbeatTracker.region(id).orElseThrow().leader())
        .as("clients still ask there")
        .isPresent();
  }
}
