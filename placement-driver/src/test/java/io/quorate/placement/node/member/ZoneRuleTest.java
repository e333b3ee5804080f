package io.quorate.placement.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.StoreDescriptor;
import io.quorate.model.StoreId;
import io.quorate.model.Wire;
import io.quorate.proto.StoreStats;
import io.quorate.proto.StoreStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ZoneRuleTest {
  private static final Map<Long, String> MEMBERS =
      Map.of(1L, "h1:2380", 2L, "h2:2380", 3L, "h3:2380");

  private static StoreStatus.Builder store(String address, String zone) {
    return StoreStatus.newBuilder()
        .setStore(Wire.store(new StoreDescriptor(
            new StoreId(1), 1, "any:1", address, Map.of("zone", zone), StoreDescriptor.State.UP)))
        .setStats(StoreStats.newBuilder().setUptimeMs(60_000));
  }

  private static Set<Long> successors(long leader, StoreStatus.Builder... stores) {
    return new ZoneRule(
            "b", List.of(stores).stream().map(StoreStatus.Builder::build).toList())
        .successors(leader, MEMBERS);
  }

  @Test
  void theLeadershipMovesIntoTheZoneAndNotWithinIt() {
    StoreStatus.Builder[] servers = {
      store("h1:2380", "a"), store("h2:2380", "b"), store("h3:2380", "b")
    };
    assertThat(successors(1, servers)).containsOnly(2L, 3L);
    assertThat(successors(2, servers)).isEmpty();
  }

  @Test
  void aMemberWithoutAStoreHasTheZoneOfItsHost() {
    assertThat(successors(1, store("h2:9", "b"), store("h22:9", "a"))).containsOnly(2L);
    assertThat(successors(1, store("h2:9", "b"), store("h2:10", "a"))).isEmpty();
    assertThat(successors(1, store("h2:2380", "b"), store("h2:10", "a"))).containsOnly(2L);
  }

  @Test
  void aServerBehindAClosedPortIsLeftOut() {
    StoreStatus.Builder closedForPeers = store("h2:2380", "b");
    closedForPeers.getStatsBuilder().setUnreachable(true);
    assertThat(successors(1, closedForPeers)).isEmpty();

    StoreStatus.Builder reporter = store("h1:2380", "a");
    reporter.getStatsBuilder().addClosedClientAddresses("any:1");
    assertThat(successors(1, reporter, store("h2:2380", "b"))).isEmpty();
    assertThat(successors(1, reporter.setUnresponsive(true), store("h2:2380", "b")))
        .as("the report of a store that is down")
        .containsOnly(2L);
  }

  @Test
  void aServerThatHasFailedAsALeaderIsLeftOutForItsPause() {
    StoreStatus.Builder deposed = store("h2:2380", "b");
    deposed.getStatsBuilder().setRecentFailures(1);
    assertThat(successors(1, store("h1:2380", "a"), deposed)).isEmpty();
    deposed.getStatsBuilder().setRecentFailures(0.95f);
    assertThat(successors(1, store("h1:2380", "a"), deposed)).containsOnly(2L);
  }

  @Test
  void aServerThatIsSilentNewOrStoppingIsLeftOut() {
    assertThat(successors(1, store("h2:2380", "b").setSilenceMs(5_000))).isEmpty();
    assertThat(
            successors(1, store("h2:2380", "b").setStats(StoreStats.newBuilder().setUptimeMs(900))))
        .isEmpty();
    assertThat(successors(
            1,
            store("h2:2380", "b")
                .setStats(StoreStats.newBuilder().setUptimeMs(60_000).setStopping(true))))
        .isEmpty();
  }
}
