package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.placement.AdminClient;
import io.quorate.client.placement.Located;
import io.quorate.model.Bytes;
import io.quorate.model.KeyRange;
import io.quorate.model.Peer;
import io.quorate.model.RegionDescriptor;
import io.quorate.model.StoreId;
import io.quorate.region.split.SplitLimits;
import io.quorate.store.SplitConfig;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A move begins before the periodic check of the sizes has seen that its region is too large. */
class SplitBeforeMoveIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration NEVER = Duration.ofHours(1);
  private static final StoreId SOURCE = new StoreId(1);
  private static final StoreId TARGET = new StoreId(2);
  private static final SplitLimits LIMITS = new SplitLimits(4096, 1000, 1_000_000, 1L << 30);
  private static final Bytes VALUE = Bytes.utf8("v".repeat(1000));
  private static final int VERSIONS = 10;

  private final EmbeddedCluster cluster = EmbeddedCluster.builder()
      .stores(1)
      .replicas(1)
      .configureStores(store -> store.withSplit(new SplitConfig(
          LIMITS,
          NEVER,
          store.split().loadEvery(),
          store.split().maxVersions(),
          store.split().timeout())))
      .start();

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void regionSplitsBeforeItMoves() {
    for (int key = 0; key < VERSIONS; key++) {
      cluster.client().blocking().put(Bytes.utf8("key" + key), VALUE);
    }

    moveFirstRegion();

    assertThat(regions()).hasSizeGreaterThan(1);
  }

  @Test
  void indivisibleRegionMoves() {
    for (int version = 0; version < VERSIONS; version++) {
      cluster.client().blocking().put(Bytes.utf8("key"), VALUE);
    }

    moveFirstRegion();

    assertThat(regions()).hasSize(1);
  }

  /** Repeats the command, since a split may cancel the move. */
  private void moveFirstRegion() {
    AdminClient admin = cluster.client().placement().admin();
    admin.pauseScheduler("balance-region-scheduler", NEVER).join();
    cluster.startStore(2);
    Awaitility.await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
      RegionDescriptor first = regions().get(0).region();
      if (first.peers().stream().map(Peer::store).toList().equals(List.of(TARGET))) {
        return true;
      }
      admin.movePeer(first.id(), SOURCE, TARGET).join();
      return false;
    });
  }

  private List<Located> regions() {
    return cluster
        .client()
        .placement()
        .lookup(KeyRange.prefix(Bytes.utf8("key")), 0)
        .join()
        .regions();
  }
}
