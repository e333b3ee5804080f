package io.quorate.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.RegionEpoch;
import io.quorate.model.RegionId;
import io.quorate.model.StoreId;
import io.quorate.region.membership.ReplicaHealth;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class IsolationRuleTest {
  private static final Duration LONG = Duration.ofSeconds(5);
  private static final Duration SHORT = Duration.ofSeconds(1);
  private static final StoreId SELF = new StoreId(1);
  private static final IsolationRule RULE = new IsolationRule(Duration.ofSeconds(4));

  private static RegionDescriptor region(long id) {
    return new RegionDescriptor(
        new RegionId(id),
        KeyRange.ALL,
        RegionEpoch.FIRST,
        List.of(Peer.voter(1, 11), Peer.voter(2, 12), Peer.voter(3, 13)));
  }

  private static Optional<Long> successor(
      Duration own, Map<StoreId, Duration> others, ReplicaHealth health) {
    return RULE.successor(region(7), health, SELF, own, others)
        .map(peer -> peer.store().value());
  }

  @Test
  void storeConnectedToPdTakesOver() {
    Map<StoreId, Duration> others = Map.of(new StoreId(2), LONG, new StoreId(3), SHORT);
    assertThat(successor(LONG, others, ReplicaHealth.GOOD)).contains(3L);
  }

  @Test
  void leadershipStaysWhilePdIsReachable() {
    Map<StoreId, Duration> others = Map.of(new StoreId(2), SHORT, new StoreId(3), SHORT);
    assertThat(successor(SHORT, others, ReplicaHealth.GOOD)).isEmpty();
  }

  @Test
  void leadershipStaysWithoutResponsesFromOtherStores() {
    assertThat(successor(LONG, Map.of(), ReplicaHealth.GOOD)).isEmpty();
  }

  @Test
  void aReplicaThatIsBehindOrDownDoesNotTakeOver() {
    Map<StoreId, Duration> others = Map.of(new StoreId(2), SHORT, new StoreId(3), SHORT);
    assertThat(successor(LONG, others, new ReplicaHealth(List.of(12L), List.of(13L))))
        .isEmpty();
    assertThat(successor(LONG, others, new ReplicaHealth(List.of(12L), List.of())))
        .contains(3L);
  }

  @Test
  void aShortTimeoutStillAllowsForMissedHeartbeats() {
    Duration interval = Duration.ofSeconds(1);
    assertThat(IsolationRule.of(Duration.ofMillis(500), interval).isolatedAfter())
        .isEqualTo(Duration.ofSeconds(4));
    assertThat(IsolationRule.of(Duration.ofSeconds(30), interval).isolatedAfter())
        .isEqualTo(Duration.ofSeconds(30));
  }

  /**
   * All stores lose PD at the same time. Their last responses differ by up to one heartbeat
   * interval.
   */
  @Test
  void leadershipStaysWhenPdIsDownForAll() {
    Random random = new Random(5);
    for (int run = 0; run < 1_000; run++) {
      long since = random.nextLong(4_000, 60_000);
      Map<StoreId, Duration> others = new HashMap<>();
      others.put(new StoreId(2), Duration.ofMillis(since - random.nextLong(1_000)));
      others.put(new StoreId(3), Duration.ofMillis(since - random.nextLong(1_000)));
      assertThat(successor(Duration.ofMillis(since), others, ReplicaHealth.GOOD))
          .isEmpty();
    }
  }
}
