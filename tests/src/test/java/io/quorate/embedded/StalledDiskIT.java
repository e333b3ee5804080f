package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.model.Bytes;
import io.quorate.raft.storage.StalledWrites;
import io.quorate.store.StoreNode;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A store whose writes hang gives up its regions, reports it, and recovers by itself. */
class StalledDiskIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Bytes KEY = Bytes.utf8("key");

  @Test
  void otherStoresServeUntilTheDiskRespondsAgain() throws Exception {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(3).start()) {
      put(cluster, "before");
      int number = await().atMost(TIMEOUT).until(() -> leader(cluster), leader -> leader > 0);
      StoreNode stalled = cluster.store(number).orElseThrow();

      StalledWrites hang = new StalledWrites(Engines.of(stalled).database());
      try (hang) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> put(cluster, "during"));

        await().atMost(TIMEOUT).untilAsserted(() -> {
          assertThat(stalled.trouble()).contains("disk", "stalled");
          assertThat(stalled.ledRegions()).isZero();
          assertThat(reportedAsStalled(cluster))
              .contains(stalled.identity().store().value());
          assertThat(cluster
                  .client()
                  .placement()
                  .admin()
                  .why(stalled.identity().store())
                  .join()
                  .toString())
              .contains("leaderships: none, because its disk is stalled");
        });
      }

      await()
          .atMost(TIMEOUT)
          .until(() -> stalled.trouble().isEmpty() && reportedAsStalled(cluster).isEmpty());
      // From now on each write needs the recovered store.
      cluster.stopStore(number % 3 + 1);
      await().atMost(TIMEOUT).ignoreExceptions().until(() -> put(cluster, "after"));
    }
  }

  private static boolean put(EmbeddedCluster cluster, String value) {
    cluster.client().blocking().put(KEY, Bytes.utf8(value));
    return true;
  }

  private static int leader(EmbeddedCluster cluster) {
    return IntStream.rangeClosed(1, 3)
        .filter(store -> cluster.store(store).orElseThrow().ledRegions() > 0)
        .findFirst()
        .orElse(0);
  }

  private static List<Long> reportedAsStalled(EmbeddedCluster cluster) {
    return cluster.client().placement().listStores().join().stream()
        .filter(store -> store.getStats().getDiskStalled())
        .map(store -> store.getStore().getStoreId())
        .toList();
  }
}
