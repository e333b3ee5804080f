package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.StoreId;
import io.quorate.proto.OperatorStatus;
import io.quorate.region.serve.RegionHost;
import io.quorate.store.StoreConfig.RaftTimings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** PD counts a killed store as up for ten seconds, and may choose it as a leader meanwhile. */
class LeaderTransferIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** A leader steps down if this JVM, which other tests share, pauses for so long. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  @Test
  void leaderKeepsServingWhenPdOrdersATransferToAKilledStore() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder()
        .stores(3)
        .configureStores(
            config -> config.withRaft(new RaftTimings(ELECTION_TIMEOUT, Duration.ofMillis(200))))
        .start()) {
      RegionHost leader = await()
          .atMost(TIMEOUT)
          .until(() -> leader(cluster), Optional::isPresent)
          .orElseThrow();
      int killed = cluster.store(1).orElseThrow().ledRegions() == 0 ? 1 : 2;
      StoreId target = cluster.store(killed).orElseThrow().identity().store();
      cluster.killStore(killed);
      await()
          .atMost(TIMEOUT)
          .until(() -> leader.silenceOf(target).compareTo(ELECTION_TIMEOUT) >= 0);

      List<OperatorStatus> ordered = cluster
          .client()
          .placement()
          .admin()
          .transferLeader(leader.descriptor().id(), target)
          .join();

      assertThat(ordered).hasSize(1);
      await()
          .pollInterval(Duration.ofMillis(10))
          .during(Duration.ofSeconds(3))
          .atMost(TIMEOUT)
          .failFast(() -> !leader.leading())
          .until(leader::leading);
    }
  }

  private static Optional<RegionHost> leader(EmbeddedCluster cluster) {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(store -> cluster.store(store).orElseThrow())
        .flatMap(store -> Engines.of(store).led().stream())
        .findFirst();
  }
}
