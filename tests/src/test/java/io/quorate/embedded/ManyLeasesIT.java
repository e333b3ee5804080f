package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.QuorateClient;
import io.quorate.model.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManyLeasesIT {
  private static final int LEASES = 12_000;
  private static final int AT_ONCE = 1_000;

  @Test
  void aRegionWithManyLeasesIsSplitBetweenTheirIdsAndKeepsThemAll() {
    try (EmbeddedCluster cluster = EmbeddedCluster.builder().stores(1).start()) {
      QuorateClient client = cluster.client();
      List<Long> ids = new ArrayList<>();
      while (ids.size() < LEASES) {
        Stream.generate(() -> client.leases().grant(600)).limit(AT_ONCE).toList().stream()
            .map(grant -> grant.join().id())
            .forEach(ids::add);
      }
      await().atMost(Duration.ofSeconds(60)).until(() -> regions(client) >= 3);
      assertThat(client.leases().list().join().stream().sorted())
          .isEqualTo(ids.stream().sorted().toList());
    }
  }

  private static int regions(QuorateClient client) {
    return client.placement().lookup(KeyRange.ALL, 100).join().regions().size();
  }
}
